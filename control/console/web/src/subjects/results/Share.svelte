<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import { onlyHere } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Orphaned from '../../parts/Orphaned.svelte';
	import { common } from '../../text/common';
	import { day, escapeControls, lastDay } from '../../text/format';
	import { resultsWords as w } from './words';

	/** Makes and ends pages that show results to people who do not sign in. */
	let { of, done }: { of: { campaign?: string; link?: string; tag?: string; space?: string }; done: () => void } =
		$props();

	let until = $state('');
	let password = $state('');
	let hide = $state(false);
	let made = $state('');
	/** What was made has a password. */
	let lock = $state(false);
	let shares: Schemas['ShareBody'][] = $state.raw([]);
	let error: unknown = $state.raw();

	async function list() {
		const answer = await settle(api.GET('/v1/shares'));
		shares = (answer.data?.shares ?? []).filter(
			(s) => s.campaign === of.campaign && s.link === of.link && s.tag === of.tag && s.space === of.space,
		);
	}
	async function make() {
		const answer = await settle(
			api.POST('/v1/shares', {
				body: {
					...of,
					...(until ? { until } : {}),
					...(password ? { password } : {}),
					...(hide ? { hide_values: true } : {}),
				},
			}),
		);
		error = answer.error;
		if (answer.data) {
			[until, password, hide, made, lock] = ['', '', false, answer.data.url, answer.data.has_password];
		}
		await list();
	}
	async function end(name: string) {
		error = (await settle(api.DELETE('/v1/shares/{name}', { params: { path: { name } } }))).error;
		await list();
	}
	void list();
</script>

<Dialog open title={w().share} onclose={done}>
	<p class="soft">{w().shareHelp}</p>
	{#if shares.some((s) => onlyHere(s.url))}<Note title={w().local}>
			{w().localAsk}
			{#if session.may('put-domain')}<a href="/manual/people" target="_blank">{w().localManual}</a>{/if}
		</Note>{/if}
	{#each shares as s (s.name)}
		<div class="made">
			<span class="clip">{escapeControls(s.url)}</span><CopyButton text={s.url} alone />
			<span class="second">
				{w().sharedBy(escapeControls(s.updated_by_name ?? ''), day(s.created_at))}{s.has_password
					? ` · ${w().locked}`
					: ''}{s.hide_values ? ` · ${w().unpriced}` : ''}{s.ended && !s.orphaned
					? ` · ${w().over}`
					: s.until
						? ` · ${w().ends(lastDay(s.until))}`
						: ''}
			</span><Button kind="bare" onclick={() => end(s.name)}>{w().revoke}</Button>
			{#if s.orphaned}<Orphaned kind="share" name={s.name} onadopted={list} />{/if}
		</div>
	{/each}
	<Field label={w().until} type="date" bind:value={until} optional />
	<Field label={w().sharePassword} bind:value={password} optional />
	<label><input type="checkbox" bind:checked={hide} /> {w().hideValues}</label>
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#snippet actions()}<Button kind="bare" onclick={done}>{common().close}</Button><Button
			kind={made ? 'tool' : 'main'}
			onclick={make}
		>
			{shares.length ? w().makeAnother : w().makeLink}
		</Button>{#if made}<CopyButton
				text={made}
				kind="main"
				name={lock ? w().copyLocked : w().copyLink}
			/>{/if}{/snippet}
</Dialog>

<style>
	.made {
		display: grid;
		grid-template-columns: minmax(0, 1fr) auto;
		align-items: center;
		padding-bottom: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
</style>
