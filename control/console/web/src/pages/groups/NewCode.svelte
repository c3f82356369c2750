<script lang="ts">
	import { api, onceKey } from '../../api/client';
	import { fieldError, errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { route } from '../../app/route.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { describe, meaningOf } from '../../catalog/meaning';
	import Draft from '../../parts/Draft.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { common } from '../../text/common';
	import DomainChoice from '../../catalog/DomainChoice.svelte';
	import { kindName, slotPath, type LiveCode, type Preset } from '../../subjects/group/groups';
	import Kind from './Kind.svelte';
	import Next from './Next.svelte';
	import { replaceWords } from '../../subjects/group/replaceWords';
	import { groupWords as w } from '../../subjects/group/words';

	/** Asks for the groups' app first, as the other fields depend on it. */
	let { codes, presets, ondone }: { codes: LiveCode[]; presets: Preset[]; ondone: () => void } = $props();

	/** The most members that can join a WeChat group by its code. */
	const size = 200;

	/** The group's code that the live code is made for, from the page's address, and when its picture was taken. */
	const given = route.query.get('new') ?? '';
	const made = Number(route.query.get('made')) || Date.now();
	const meaning = meaningOf(given);
	/** WeChat's codes work for seven days. */
	const ends =
		meaning.kind === 'group' && meaning.app === 'wechat'
			? { ends: new Date(made + 6.5 * 86_400_000).toISOString() }
			: {};

	let app = $state(meaning.kind === 'contact' ? 'staff' : !given || meaning.app === 'wechat' ? 'wechat' : 'wecom');
	let kind = $state(route.query.get('kind') ?? '');
	let title = $state('');
	/** Undefined: the suggested names. */
	let typed: string | undefined = $state();
	let daily = $state('30');
	let domain = $state('');
	let space = $state('');
	/** The slug of the next live code, on the same domain. */
	let next = $state('');
	let fallback = $state('');
	let slug = $state('');
	let busy = $state(false);
	let unsent: { saved: () => void } | undefined = $state.raw();
	let error: unknown = $state.raw();

	const names = $derived(
		typed ??
			(app === 'staff' ? '' : w().groupsFirst(title.trim().slice(0, 50) || (kind && kindName(kind, presets)))),
	);
	const how = $derived({ wechat: w().wechatHow, wecom: w().wecomHow, staff: w().staffHow }[app] ?? '');
	const limits = $derived(
		app === 'wechat' ? { size } : app === 'staff' && Number(daily) > 0 ? { daily: Number(daily) } : {},
	);

	async function create(event: SubmitEvent) {
		event.preventDefault();
		busy = true;
		const slots = names
			.split('\n')
			.map((name) => name.trim())
			.filter(Boolean)
			.map((name, i) => ({ name, ...limits, ...(given && i === 0 ? { url: given, ...ends } : {}) }));
		const body = {
			...(domain ? { domain } : {}),
			...(space ? { space } : {}),
			title,
			slots,
			fallback: { url: fallback.trim() },
			...(kind ? { kind } : {}),
			...(next ? { next } : {}),
			...(slug.trim() ? { slug: slug.trim() } : {}),
		};
		const { data, error: wrong } = await settle(
			api.POST('/v1/live-codes', { params: { header: { 'Idempotency-Key': onceKey() } }, body }),
		);
		busy = false;
		error = wrong;
		if (data) {
			const waits = data.slots?.find((slot) => !slot.url);
			unsent?.saved();
			toasts.show(w().created);
			if (waits) {
				route.go(slotPath(data, waits) + (route.query.has('invite') ? '?invite' : ''));
			} else {
				ondone();
			}
		}
	}
</script>

<form onsubmit={create}>
	<Draft
		bind:this={unsent}
		name="live code"
		bind:values={
			() => ({ title, typed, daily, fallback, slug }),
			(draft) => ({ title, typed, daily, fallback, slug } = draft)
		}
	/>
	{#if given}
		{@const taken = codes.flatMap((code) => code.slots ?? []).find((slot) => slot.url === given)}
		<Note title={describe(meaning)}>{taken ? replaceWords().used(taken.name ?? '') : w().given}</Note>
	{/if}
	<div>
		<p class="ask">{w().app}</p>
		<Segments
			label={w().app}
			bind:value={app}
			options={[
				['wechat', w().wechat],
				['wecom', w().wecom],
				['staff', w().staff],
			]}
		/>
		<p class="second">{how}</p>
	</div>
	<Kind {presets} bind:value={kind} />
	<Field label={w().name} bind:value={title} help={w().nameHow} maxlength={200} />
	<Field
		label={app === 'staff' ? w().staffNames : w().groups}
		bind:value={() => names, (value) => (typed = value)}
		lines
		required
		help={w().groupsHow}
	/>
	{#if app === 'staff'}<Field
			label={w().daily}
			type="number"
			min="1"
			bind:value={() => daily, (v) => (daily = String(v ?? ''))}
		/>{/if}
	<Field
		label={w().fallback}
		type="url"
		placeholder="https://"
		optional
		help={w().fallbackHow}
		bind:value={fallback}
		error={fieldError(error, 'url') ?? fieldError(error, 'fallback.url')}
	/>
	<DomainChoice bind:value={() => domain, (to) => ([domain, next] = [to, ''])} bind:space />
	{#if codes.some((c) => c.domain === domain)}<Next {codes} {domain} bind:value={next} />{/if}
	<Field label={w().slug} optional bind:value={slug} error={fieldError(error, 'slug')} />
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	<div class="ways">
		<Button kind="main" type="submit" {busy}>{w().create}</Button>
		<Button
			kind="bare"
			onclick={() => {
				unsent?.saved();
				ondone();
			}}
		>
			{common().cancel}
		</Button>
	</div>
</form>

<style>
	form {
		display: grid;
		gap: 1.25rem;
		max-width: 40rem;
		margin-block: 1.25rem 1.75rem;
	}
	.ask {
		margin-bottom: 0.375rem;
		font-weight: 600;
	}
	.ways {
		display: flex;
		gap: 0.5rem;
	}
</style>
