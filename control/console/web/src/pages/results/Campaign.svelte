<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { ifMatch, isTaken } from '../../api/version';
	import Suggestions from '../../catalog/Suggestions.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { idOf } from '../../text/id';
	import Choice from '../../parts/Choice.svelte';
	import { another } from '../../subjects/link/address';
	import { resultsWords as w } from '../../subjects/results/words';

	/** Makes or changes a campaign. What the form does not ask for, such as links by name, stays. done
	 * learns whether orders have become the goal, which the shop must report. A new one is of a tag, if there is one. */
	let {
		campaign,
		of,
		campaigns,
		done,
	}: {
		campaign: Schemas['CampaignBody'] | undefined;
		of: string;
		campaigns: Schemas['CampaignBody'][];
		done: (name?: string, sells?: boolean) => void;
	} = $props();

	// svelte-ignore state_referenced_locally
	const old = campaign;
	let title = $state(old?.title ?? '');
	// svelte-ignore state_referenced_locally
	let tag = $state(old?.tag ?? of);
	let start = $state(old?.start ?? '');
	let end = $state(old?.end ?? '');
	let goal = $state(old?.goal ?? '');
	let target = $state(String(old?.target ?? ''));
	let compare = $state(old?.compare ?? '');
	let error: unknown = $state.raw();

	/** A name for the address: from the title if it has Latin letters. */
	const named = () => idOf(title) || `c${Date.now().toString(36)}`;

	/** What a link's tag can be: at most 64 bytes, which are 21 Chinese characters. */
	const tagOf = (text: string) =>
		new TextDecoder()
			.decode(new TextEncoder().encode(text.replace(/[,，;；]+/g, ' ').trim()).slice(0, 64))
			.replace(/\ufffd+$/, '')
			.trim();
	/** A new campaign has a tag, so that links can be added to it. */
	const ownTag = $derived(tagOf(title));

	async function save(event: SubmitEvent) {
		event.preventDefault();
		let name = old?.name ?? named();
		const kept = {
			...(old?.links ? { links: old.links } : {}),
			...(old?.space ? { space: old.space } : {}),
			...(old?.utm_campaign ? { utm_campaign: old.utm_campaign } : {}),
			...(old?.domain ? { domain: old.domain } : {}),
		};
		const set = { title, tag: tagOf(tag) || (old ? '' : ownTag), start, end, compare };
		const body = {
			...kept,
			...Object.fromEntries(Object.entries(set).filter(([, value]) => value)),
			...(goal ? { goal: goal as 'clicks', target: Number(target) || 0 } : {}),
		};
		do {
			error = (
				await settle(
					api.PUT('/v1/campaigns/{name}', { params: { path: { name }, header: ifMatch(old) }, body }),
				)
			).error;
		} while (isTaken(error, old) && (name = another(name))); // of VIP 春季 and VIP 秋季, only VIP remains
		if (!error) {
			done(name, goal === 'orders' && old?.goal !== goal);
		}
	}
	const id = $props.id();
</script>

<Dialog open title={old ? w().edit : w().create} onclose={() => done()}>
	<form {id} onsubmit={save}>
		<Draft
			name="campaign {old?.name ?? of}"
			bind:values={
				() => ({ title, tag, start, end, goal, target, compare }),
				(draft) => ({ title, tag, start, end, goal, target, compare } = draft)
			}
		/>
		<Field label={w().form.name} bind:value={title} required />
		<Field
			label={w().form.tag}
			bind:value={tag}
			list="{id}-tags"
			optional={!!old}
			placeholder={old ? '' : ownTag}
		/><Suggestions id="{id}-tags" of="tag" typed={tag} />
		<div>
			<Field label={w().form.start} type="date" bind:value={start} optional /><Field
				label={w().form.end}
				type="date"
				bind:value={end}
				optional
			/>
		</div>
		<div>
			<Choice
				label={w().form.goal}
				options={[['', w().form.none], ...Object.entries(w().form.goals)]}
				bind:value={goal}
			/>{#if goal}<Field label={w().form.target} type="number" min="1" bind:value={target} required />{/if}
		</div>
		{#if campaigns.length}<Choice
				label={w().form.compare}
				options={[
					['', w().before],
					...campaigns
						.filter((c) => c.name !== old?.name)
						.map((c): [string, string] => [c.name, c.title || c.name]),
				]}
				bind:value={compare}
			/>{/if}
		{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	</form>
	{#snippet actions()}<Button kind="bare" onclick={() => done()}>{common().cancel}</Button><Button
			kind="main"
			type="submit"
			form={id}
		>
			{common().save}
		</Button>{/snippet}
</Dialog>

<style>
	form {
		display: grid;
		gap: 1rem;
	}
	div {
		display: grid;
		grid-template-columns: 1fr 1fr;
		gap: 0.75rem;
	}
</style>
