<script lang="ts">
	import { untrack } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage, fieldError, onlyAt } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { ifMatch, isTaken } from '../../api/version';
	import { toWrong } from '../../app/focus';
	import { spaces } from '../../catalog/spaces.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import Choice from '../../parts/Choice.svelte';
	import { itemWords } from '../../text/itemWords';
	import { idOf, usual } from './ids';
	import { partnerWords as w } from './partnerWords';
	import Reading from './Reading.svelte';

	/** A partner's terms; a new one gets a link as well. */
	let { partner, done }: { partner?: Schemas['PartnerBody']; done: (name?: string) => void } = $props();

	const old = untrack(() => partner);
	/** What is saved, although perhaps without its link. */
	let stored = $state.raw(old);
	let fields = $state({
		title: old?.title ?? '',
		share: String(old?.share ?? 10),
		window: String(old?.window ?? 30),
		hold: String(old?.hold ?? 14),
		customer: old?.customer ?? '',
		payout: old?.payout ?? '',
	});
	let reading = $state(usual());
	let paused = $state(old?.paused ?? false);
	let name = $state(old?.name ?? '');
	const short = $derived(name.trim().toLowerCase());
	const fits = $derived(/^[a-z][a-z0-9_-]*$/.test(short));
	let url = $state('');
	let space = $state(old?.space ?? '');
	let error: unknown = $state.raw();
	let tried = $state(false);

	spaces.load();

	async function save() {
		tried = true;
		if (!fits) {
			void toWrong();
			return;
		}
		const { title, customer, payout } = fields;
		const path = { name: short };
		const own =
			customer === (old?.customer ?? '')
				? customer
				: customer.trim() &&
					(await idOf(customer, stored?.domain ?? '', reading).catch(
						(thrown: unknown) => void (error = thrown),
					));
		if (own === undefined) {
			void toWrong();
			return;
		}
		const saved = await settle(
			api.PUT('/v1/partners/{name}', {
				params: { path, header: ifMatch(stored) },
				body: {
					title,
					customer: own,
					payout,
					paused,
					share: Number(fields.share),
					window: Number(fields.window),
					hold: Number(fields.hold),
					...(stored?.domain ? { domain: stored.domain } : {}),
					...(space ? { space } : {}),
				},
			}),
		);
		error = saved.error;
		stored = saved.data ?? stored;
		if (saved.data && url.trim()) {
			error = (
				await settle(
					api.POST('/v1/links', {
						body: {
							url: url.trim(),
							slug: saved.data.name,
							title,
							domain: saved.data.domain,
							space: saved.data.space,
							tags: [saved.data.tag],
							click_parameter: 'sclid',
						},
					}),
				)
			).error;
		}
		if (!error) {
			done(path.name);
		} else {
			void toWrong();
		}
	}
</script>

<Dialog open title={old ? w().edit : w().add} onclose={() => done()}>
	<!-- A partner's phone number and account are not stored in the browser. -->
	<Draft
		name="partner {old?.name ?? ''}"
		bind:values={
			() => ({ title: fields.title, share: fields.share, window: fields.window, hold: fields.hold }),
			(draft) => Object.assign(fields, draft)
		}
	/>
	<Field label={w().name} bind:value={fields.title} required />
	{#if !old}
		<Field
			label={w().ending}
			bind:value={name}
			required
			placeholder="li"
			error={(short || tried) && !fits
				? w().endingHelp
				: isTaken(error, stored)
					? itemWords().taken(short)
					: undefined}
		/>
		<Field label={w().leads} bind:value={url} type="url" placeholder="https://" />
	{/if}
	{#if !stored && spaces.all.length}
		<Choice label={w().space} options={[['', w().anySpace], ...spaces.options]} bind:value={space} />
	{/if}
	<div>
		<Field label={w().share} type="number" bind:value={fields.share} error={fieldError(error, 'share')} /><Field
			label={w().window}
			type="number"
			bind:value={fields.window}
			error={fieldError(error, 'window')}
		/><Field label={w().hold} type="number" bind:value={fields.hold} error={fieldError(error, 'hold')} />
	</div>
	<Field label={w().customer} bind:value={fields.customer} optional />
	{#if fields.customer !== (old?.customer ?? '')}<Reading of={[fields.customer]} bind:value={reading} />{/if}
	<Field label={w().payout} bind:value={fields.payout} optional />
	{#if old}<label><input type="checkbox" bind:checked={paused} /> {w().paused}</label>{/if}
	<p class="second soft">{w().why}</p>
	{#if error && !isTaken(error, stored) && !onlyAt(error, ['share', 'window', 'hold'])}<Note kind="bad">
			{errorMessage(error)}
		</Note>{/if}
	{#snippet actions()}<Button kind="bare" onclick={() => done()}>{common().close}</Button><Button
			kind="main"
			onclick={save}
		>
			{w().save}
		</Button>{/snippet}
</Dialog>

<style>
	div {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(10rem, 1fr));
		align-items: end;
		gap: 0.75rem;
	}
</style>
