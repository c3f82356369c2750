<script lang="ts">
	import type { Link, Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import Lazy from '../../app/Lazy.svelte';
	import { linkPath } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import { common } from '../../text/common';
	import { editPath, slotPath } from '../group/groups';
	import { endSplit, readLink, trackOrders, undoChange, untracked } from './actions';
	import { stepWords as w } from './stepWords';

	/** Does what a step suggests, or leads to where it is done. Whoever may not do it gets no button. */
	interface Props {
		step: Schemas['Step'];
		links: Schemas['Place'][];
		verb: string;
		/** Called after a link was changed. */
		onchange: () => void;
	}
	let { step, links, verb, onchange }: Props = $props();

	const rights = {
		dead: 'update-link',
		full: 'put-live-slot-code',
		codeless: 'put-live-slot-code',
		expiring: 'put-live-slot-code',
		untracked: 'edit-links',
		refused: 'get-link',
		silent: 'list-links',
		unseen: 'link-qr',
		winner: 'update-link',
	} as const;

	/** The link whose QR code, poster or pages a dialog shows. */
	let shown: Link | undefined = $state.raw();
	let busy = $state(false);

	const path = $derived({ domain: step.domain, slug: step.slug ?? '' });
	const href = $derived.by(() => {
		if (step.left) {
			return editPath(path);
		}
		if (step.slot) {
			return slotPath(path, { id: step.slot });
		}
		if (step.kind === 'silent') {
			return `/links?${new URLSearchParams({ domain: step.domain })}`;
		}
		return step.kind === 'dead' ? `${linkPath(path.domain, path.slug)}?edit=1` : undefined;
	});

	function complain(error: unknown): void {
		if (error) {
			toasts.show(common().failed(errorMessage(error)));
		}
	}

	async function useWinner(link: Link): Promise<unknown> {
		const letter = step.target ?? '';
		const url = link.split?.targets?.[letter.charCodeAt(0) - 'A'.charCodeAt(0)]?.url;
		if (!url) {
			return { detail: w().splitGone };
		}
		const { data: changed, error } = await endSplit(link, url);
		if (changed) {
			const refresh = onchange; // The step, and so this button, is gone by the time of the undo.
			toasts.show(w().usedForAll(letter), async () => {
				complain((await undoChange(changed)).error);
				refresh();
			});
			refresh();
		}
		return error;
	}

	async function track(): Promise<unknown> {
		const error = await trackOrders(untracked(links));
		if (!error) {
			toasts.show(w().tracked);
		}
		onchange();
		return error;
	}

	async function act(): Promise<unknown> {
		if (step.kind === 'untracked') {
			return track();
		}
		const { data: link, error } = await readLink(path);
		if (link && step.kind === 'winner') {
			return useWinner(link);
		}
		shown = link;
		return error;
	}

	async function press(): Promise<void> {
		busy = true;
		complain(await act());
		busy = false;
	}

	const close = () => (shown = undefined);
</script>

{#if session.may(step.left ? 'update-link' : rights[step.kind])}
	{#if href}
		<Button kind={step.kind === 'dead' ? 'second' : 'tool'} {href}>{verb}</Button>
	{:else}
		<Button {busy} onclick={press}>{verb}</Button>
	{/if}
{/if}
{#if shown && step.kind === 'refused'}
	<Dialog open wide title={shown.title || shown.slug} onclose={close}>
		<Lazy load={() => import('../visitor/VisitorViews.svelte')} link={shown} />
		{#snippet actions()}<Button onclick={close}>{common().close}</Button>{/snippet}
	</Dialog>
{:else if shown && step.branch}
	<Lazy
		within
		load={() => import('../group/Poster.svelte')}
		code={{ ...shown, slots: shown.live?.slots ?? [], pass: shown.live?.pass ?? false }}
		first={step.branch}
		onclose={close}
	/>
{:else if shown}
	<Lazy within load={() => import('../qr/Code.svelte')} link={shown} onclose={close} />
{/if}
