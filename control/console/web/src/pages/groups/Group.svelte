<script lang="ts">
	import { api, onceKey } from '../../api/client';
	import { settle } from '../../api/settle';
	import { copy } from '../../app/clipboard';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import State from '../../parts/State.svelte';
	import { common } from '../../text/common';
	import { moment } from '../../text/format';
	import FormDialog from '../../parts/FormDialog.svelte';
	import { accessOf, slotPath, takeBack, type LiveCode, type Slot } from '../../subjects/group/groups';
	import CopyDialog from './CopyDialog.svelte';
	import { groupWords as w } from '../../subjects/group/words';

	/** A group of a live code, in a row. */
	let {
		code,
		slot,
		onchange,
		onerror,
	}: { code: LiveCode; slot: Slot; onchange: () => Promise<void>; onerror: (error: unknown) => void } = $props();

	const kinds = {
		open: 'live',
		waiting: 'soon',
		paused: 'paused',
		ended: 'ended',
		blocked: 'broken',
		shown: 'ended',
		full: 'ended',
	} as const;

	let counting = $state(false);
	let members = $state('');
	let link = $state('');

	const access = $derived(accessOf(code));
	const places = $derived((slot.shown ?? 0) + (slot.left ?? 0));
	/** Open groups are shown to visitors one after the other. */
	const turn = $derived(
		slot.current
			? 'current'
			: slot.state !== 'open'
				? slot.state
				: code.slots?.find((s) => s.state === 'open' && !s.current && s.topic === slot.topic)?.id === slot.id
					? 'following'
					: 'reserve',
	);
	const last = $derived(
		slot.current &&
			!!slot.size &&
			!code.slots?.some((s) => s !== slot && s.state === 'open' && (!s.topic || s.topic === slot.topic)),
	);
	const expires = $derived(slot.due && slot.state === 'open' && !slot.crowded);
	const about = $derived(
		[
			slot.topic,
			slot.joined !== undefined ? w().joined(slot.joined) : slot.members ? w().members(slot.members) : '',
			slot.size
				? places
					? w().times(slot.shown ?? 0, places)
					: ''
				: slot.daily
					? w().today(slot.shown ?? 0, places)
					: w().anyNumber,
			last ? w().last : '',
			slot.ends && !expires ? w().until(moment(slot.ends)) : '',
		]
			.filter(Boolean)
			.join(' · '),
	);
	const path = $derived({ domain: code.domain, slug: code.slug, slot: slot.id ?? 0 });

	const change = (body: { paused?: boolean; members?: number }) =>
		settle(
			api.PATCH('/v1/live-codes/{domain}/{slug}/slots/{slot}', {
				params: { path, header: { 'Idempotency-Key': onceKey() } },
				body,
			}),
		);

	async function pause(paused: boolean) {
		const { data, error } = await change({ paused });
		onerror(error);
		if (data) {
			toasts.show(paused ? w().pausedNow(slot.name ?? '') : w().resumed(slot.name ?? ''), () => pause(!paused));
			await onchange();
		}
	}

	async function count() {
		const { data, error } = await change({ members: Number(members) });
		if (data) {
			toasts.show(w().counted);
			await onchange();
		}
		return error;
	}

	async function remove() {
		const { data, error, response } = (await settle(
			api.DELETE('/v1/live-codes/{domain}/{slug}/slots/{slot}', {
				params: { path, header: { 'Idempotency-Key': onceKey() } },
			}),
		)) as { data?: LiveCode; error?: unknown; response?: Response };
		onerror(error);
		if (data) {
			const made = response?.headers.get('ETag') ?? '';
			toasts.show(w().removed(slot.name ?? ''), async () => {
				const why = await takeBack(code, made);
				await onchange();
				onerror(why);
			});
			await onchange();
		}
	}

	async function send() {
		const { data, error } = await settle(
			api.POST('/v1/live-codes/{domain}/{slug}/slots/{slot}/link', { params: { path } }),
		);
		onerror(error);
		const url = data ? `${location.origin}/replace#${data.token}` : '';
		if (url && (await copy(url))) {
			toasts.show(w().sent);
		} else {
			link = url;
		}
	}
</script>

<li>
	<div>
		<strong>{slot.name}</strong>
		{#if access !== 'open'}<State kind={access === 'paused' ? 'paused' : 'ended'}>{w()[access]}</State>{:else}<State
				kind={slot.due && slot.state === 'open'
					? 'soon'
					: turn === 'reserve' || turn === 'following'
						? 'paused'
						: kinds[slot.state]}
			>
				{expires && slot.ends ? w().until(moment(slot.ends)) : w()[turn]}
			</State>{/if}<br /><span class="second">{about}</span>
	</div>
	{#if session.may('put-live-slot-code')}
		<div class="ways">
			<Button kind={slot.due ? 'second' : 'tool'} href={slotPath(code, slot)}>
				{slot.url ? w().replace : w().first}
			</Button>
			<Menu label={`${common().more}: ${slot.name}`}>
				{#snippet face()}<Icon name="more" />{/snippet}
				<button type="button" onclick={() => void send()}><Icon name="share" />{w().send}</button>
				{#if slot.size}<button type="button" onclick={() => ([counting, members] = [true, ''])}>
						<Icon name="people" />{w().count}
					</button>{/if}
				{#if slot.paused}<button type="button" onclick={() => void pause(false)}>
						<Icon name="next" />{w().resume}
					</button>
				{:else}<button type="button" onclick={() => void pause(true)}>
						<Icon name="pause" />{w().pause}
					</button>{/if}
				<button type="button" onclick={() => void remove()}><Icon name="trash" />{w().remove}</button>
			</Menu>
		</div>
	{/if}
</li>
{#if link}<CopyDialog title={w().staffLink} how={w().staffLinkHow} text={link} onclose={() => (link = '')} />{/if}
{#if counting}
	<FormDialog
		title={slot.name ?? ''}
		how={w().countHow}
		verb={common().save}
		done={count}
		onclose={() => (counting = false)}
	>
		<Field
			label={w().countNow}
			type="number"
			inputmode="numeric"
			min="0"
			required
			bind:value={() => members, (v) => (members = String(v ?? ''))}
		/>
	</FormDialog>
{/if}

<style>
	li {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		justify-content: space-between;
		gap: 0.5rem 1rem;
		padding-block: 0.625rem;
		border-bottom: 1px solid var(--line);
	}
	.ways {
		display: flex;
		gap: 0.25rem;
	}
</style>
