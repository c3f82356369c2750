<script lang="ts">
	import { onMount } from 'svelte';
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toasts } from '../../app/toast.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls, listed, number } from '../../text/format';
	import FormDialog from '../../parts/FormDialog.svelte';
	import { kitWords as w } from './words';

	/** Deletes what a template has created, after saying what that is and how often it was visited. */
	let { use, onclose, onchange }: { use: Schemas['KitUseBody']; onclose: () => void; onchange: () => Promise<void> } =
		$props();

	let campaigns: Schemas['CampaignBody'][] = $state.raw([]);
	onMount(async () => {
		const { data } = await settle(api.GET('/v1/campaigns'));
		campaigns = (data?.campaigns ?? []).filter((c) => use.campaigns?.includes(c.name));
	});

	const visits = (l: Schemas['LinkBody']) => (l.clicks ? l.clicks.people + l.clicks.before : 0);
	const links = $derived((use.links ?? []).filter((l) => l.revision === use.revision));
	const kept = $derived((use.links ?? []).filter((l) => l.revision !== use.revision));
	const all = $derived(links.reduce((n, l) => n + visits(l), 0));

	async function remove() {
		const { data, error } = await settle(
			api.DELETE('/v1/kit-uses/{name}', {
				params: { path: { name: use.id }, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		if (data) {
			const gone = <T,>(list: T[], name: (one: T) => string) =>
				list.filter((one) => !data.left?.includes(name(one)));
			const [deleted, ended] = [gone(links, (l) => `${l.domain}/${l.slug}`), gone(campaigns, (c) => c.name)];
			const text = data.left?.length ? w().left(listed(data.left)) : w().undone;
			toasts.show(text, all ? () => restore(deleted, ended) : undefined); // links that nobody has visited may not be in the trash
			await onchange();
		}
		return error;
	}

	async function restore(deleted: typeof links, ended: typeof campaigns) {
		const header = () => ({ 'Idempotency-Key': onceKey() });
		const answers = await Promise.all([
			...deleted.map(({ domain, slug }) =>
				settle(
					api.POST('/v1/links/{domain}/{slug}/restore', {
						params: { path: { domain, slug }, header: header() },
					}),
				),
			),
			...ended.map(({ name, ...fields }) =>
				settle(api.PUT('/v1/campaigns/{name}', { params: { path: { name }, header: header() }, body: fields })),
			),
		]);
		const wrong = answers.find((answer) => answer.error)?.error;
		toasts.show(wrong ? common().failed(errorMessage(wrong)) : w().restored);
	}
</script>

<FormDialog
	title={w().removeOf(escapeControls(use.kit.title))}
	how={all ? w().inUse(number(all)) : w().unused}
	verb={w().remove}
	done={remove}
	{onclose}
>
	<ul>
		{#each links as l (l.short_url)}<li>
				<strong>{escapeControls(l.title || l.slug)}</strong><br /><span class="second">
					{l.slug} · {w().visits(number(visits(l)))}
				</span>
			</li>{/each}
		{#each campaigns as c (c.name)}<li>
				<strong>{escapeControls(c.title || c.name)}</strong><br /><span class="second">{w().campaign}</span>
			</li>{/each}
	</ul>
	{#if kept.length}<Note>{w().kept(listed(kept.map((l) => escapeControls(l.title || l.slug))))}</Note>{/if}
</FormDialog>

<style>
	li {
		padding-block: 0.5rem;
		border-top: 1px solid var(--line);
	}
</style>
