<script lang="ts">
	import { tick, untrack } from 'svelte';
	import { api, onceKey, type Link, type Schemas } from '../../api/client';
	import { fieldError, errorMessage, hasError } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { network } from '../../app/network.svelte';
	import { withoutScheme, catalog, onlyHere } from '../../catalog/catalog.svelte';
	import { session } from '../../app/session.svelte';
	import { describe, joins, meaningOf } from '../../catalog/meaning';
	import Tiles, { popularApps } from '../../catalog/Tiles.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Fold from '../../parts/Fold.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls, listed, sentences } from '../../text/format';
	import { saveFile } from '../../subjects/link/file';
	import { linksWords } from '../../subjects/link/listWords';
	import { complete, flaw, type Row } from '../../subjects/link/address';
	import Elsewhere from './Elsewhere.svelte';
	import type { Form } from './form.svelte';
	import { keepRows } from './intake.svelte';
	import KeptChoices from './KeptChoices.svelte';
	import { manyWords as w } from './manyWords';
	import More from './More.svelte';
	import { moreWords } from '../../subjects/link/moreWords';
	import { noticeWords } from '../../subjects/qr/noticeWords';
	import { newWords as n } from './words';

	/** A table of links that are created in one step. */
	let { rows, form, onend }: { rows: Row[]; form: Form; onend: () => void } = $props();

	/** The API's limit per request. */
	const batchLimit = 10_000;
	/** The most valid rows that are rendered, and the most invalid ones. */
	const maxRendered = 200;

	interface Entry extends Row {
		refused?: string;
	}
	let left: Entry[] = $state(untrack(() => rows));
	let made: Link[] = $state.raw([]);
	let busy = $state(false);
	let shared: HTMLFormElement | undefined = $state();
	let error: unknown = $state.raw();

	// Rows that are on their way may become links, and must not come back as if they had not.
	$effect(() => keepRows(busy ? [] : $state.snapshot(left)));

	const wrong = (row: Entry): string | undefined => {
		const found = flaw(row.url);
		return row.refused ?? (found && (found.mark ? w().mark(found.mark, found.after) : w().notURL));
	};
	const ready = $derived(left.filter((row) => !wrong(row)));
	/** A row that is corrected stays in its place. */
	const shown = $derived.by(() => {
		const all = left;
		return untrack(() => {
			let [right, bad] = [0, 0];
			return all.filter((row) => (wrong(row) ? ++bad : ++right) <= maxRendered);
		});
	});

	function body(row: Entry): Schemas['NewLink'] {
		const link: Schemas['NewLink'] = form.body(row.url);
		if (row.slug) {
			link.slug = row.slug;
		}
		if (row.title) {
			link.title = row.title;
		}
		if (row.channel) {
			link.title = row.channel;
			link.utm = { ...link.utm, source: row.channel };
		}
		return link;
	}

	/** Marks rows as the server answers them, and returns their links. */
	function mark(sent: Entry[], results: Schemas['BatchResult'][]) {
		const refused = new Map(
			results.flatMap((r) =>
				r.problem ? [[sent[r.row], fieldError(r.problem, 'slug') ?? errorMessage(r.problem)] as const] : [],
			),
		);
		left = left.map((row) => (refused.has(row) ? { ...row, refused: refused.get(row) ?? '' } : row));
		return results.flatMap((r) => (r.link ? [r.link] : []));
	}
	/** What would be refused is known before anything is created. */
	async function look() {
		const sent = ready.slice(0, batchLimit);
		const { data } = sent.length
			? await settle(
					api.POST('/v1/links/batch', {
						headers: { 'Suodi-Dry-Run': 'true' },
						body: { links: sent.map(body) as never[] },
					}),
				)
			: {};
		mark(
			sent,
			(data?.results ?? []).filter((r) => hasError(r.problem, 'url') || hasError(r.problem, 'slug')),
		); // the rest may still change
	}
	void look();

	async function create() {
		await network.load(() => import('./MoreFields.svelte')).catch(() => undefined); // what they show can be invalid; an upgraded server lacks them
		await tick();
		if (!shared?.reportValidity()) {
			return;
		}
		busy = true;
		do {
			await send(ready.slice(0, batchLimit));
		} while (!error && ready.length);
		busy = false;
		if (!left.length) {
			form.next('', '');
			scrollTo(0, 0); // the button was below the list; what is left to correct is there, too
		}
	}

	async function send(sent: Entry[]) {
		const result = await settle(
			api.POST('/v1/links/batch', {
				headers: { 'Idempotency-Key': onceKey() },
				body: { links: sent.map(body) as never[] },
			}),
		);
		error = result.error;
		if (!result.data) {
			return;
		}
		const results = result.data.results ?? [];
		const gone = new Set(results.flatMap((r) => (r.problem ? [] : [sent[r.row]])));
		made = [...made, ...mark(sent, results)];
		left = left.filter((row) => !gone.has(row));
	}
</script>

{#snippet more(n: number)}
	{#if n > 0}<p class="second">{w().andMore(n)}</p>{/if}
{/snippet}

<section>
	<h1>
		{left[0]?.channel
			? w().channels(left.length)
			: left.length
				? w().title(left.length, ready.length)
				: w().made(made.length)}
	</h1>
	{#if made.length}
		<div class="made">
			{#if left.length}<p class="soft">{w().made(made.length)}</p>{/if}
			<CopyButton
				text={made.map((l) => l.short_url).join('\n')}
				name={w().copyAll}
				kind={left.length ? 'tool' : 'main'}
			/>
			{#each ['sheets', 'codes'] as const as file (file)}<Button
					icon="download"
					onclick={() => saveFile(file, made)}
				>
					{linksWords().file[file]}
				</Button>{/each}
			{#if !left.length}<Button onclick={onend}>{w().another}</Button>{/if}
		</div>
		{#if onlyHere(made[0]?.short_url ?? '')}<Note>{noticeWords().localOnly}</Note>{/if}
		<ul>
			{#each made.slice(0, maxRendered) as link (link.id)}
				<li>
					<div>
						<strong>{escapeControls(withoutScheme(link.short_url))}</strong><span class="second clip">
							{escapeControls(link.title || link.url)}
						</span>
					</div>
					<CopyButton text={link.short_url} kind="bare" alone />
				</li>
			{/each}
		</ul>
		{@render more(made.length - maxRendered)}
	{:else}
		<p class="soft">{sentences(w().nothingYet, left.some((row) => row.title) && w().beside)}</p>
		{#if left.every((row) => row.url === left[0]?.url)}<p class="soft posters">{w().posters}</p>{/if}
	{/if}
	{#if left.length}
		<ul>
			{#each shown as row, i (i)}
				{@const problem = wrong(row)}
				{@const meaning = meaningOf(complete(row.url))}
				<li>
					<div>
						<label>
							/<input
								aria-label={w().ending}
								bind:value={row.slug}
								placeholder={w().auto}
								oninput={() => delete row.refused}
							/>
						</label>
						<input
							class="url"
							aria-label={w().url}
							bind:value={row.url}
							oninput={() => delete row.refused}
						/>
						{#if row.title || row.channel}<span class="second">{row.title || row.channel}</span>{/if}
						{#if problem}<span class="bad">{problem}</span>
						{:else if joins(meaning) && session.may('create-live-code')}<Note title={describe(meaning)}>
								{n().groupHow}
								<a
									class="way"
									target="_blank"
									href="/groups?{new URLSearchParams({ new: complete(row.url) })}"
								>
									{n().makeLive}
								</a>
							</Note>{/if}
					</div>
					<span class={problem ? 'bad' : 'way'}><Icon name={problem ? 'warning' : 'check'} /></span>
				</li>
			{/each}
		</ul>
		{@render more(left.length - shown.length)}
		<KeptChoices {form} />
		<form class="folds" bind:this={shared} onsubmit={(event) => event.preventDefault()}>
			<Fold title={n().guard} summary={listed(form.more.guard.map((id) => catalog.name(id)))}>
				<Tiles label={n().guard} bind:chosen={form.more.guard} all={catalog.apps} first={popularApps()} />
			</Fold>
			<Fold title={moreWords().more} summary={form.more.tags.join(', ')}>
				<More {form} /><Elsewhere {form} wrong={() => undefined} />
			</Fold>
		</form>
		{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
		<footer data-foot>
			<Button kind="main" large {busy} disabled={!ready.length} onclick={create}>
				{w().create(ready.length)}
			</Button>
			<Button kind="bare" large onclick={onend}>{common().cancel}</Button>
			{#if ready.length < left.length}<p class="second">{w().stays(left.length - ready.length)}</p>{/if}
		</footer>
	{/if}
</section>

<style>
	.made {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.75rem;
		margin-block: 0.75rem;
	}
	.posters {
		margin-top: 0.5rem;
	}
	ul {
		margin-block: 1rem;
		border-top: 1px solid var(--line);
	}
	li {
		display: flex;
		align-items: center;
		gap: 1rem;
		padding-block: 0.625rem;
		border-bottom: 1px solid var(--line);
	}
	li div {
		flex: 1;
		display: grid;
		min-width: 0;
	}
	label {
		display: flex;
		color: var(--soft);
	}
	label input {
		color: var(--ink);
		font-weight: 650;
	}
	input {
		width: 100%;
		min-width: 0;
		padding: 0;
		border: 0;
		background: none;
		text-overflow: ellipsis;
	}
	input::placeholder {
		color: var(--soft);
		font-weight: 400;
		opacity: 1;
	}
	input:focus-visible {
		outline-offset: 3px;
	}
	.url {
		color: var(--soft);
		font: var(--second);
	}
	.folds {
		margin-block: 1rem;
	}
	.folds > :global(.fold + .fold) {
		margin-top: -1px;
	}
	.bad {
		font: var(--second);
	}
	footer {
		position: sticky;
		bottom: 0;
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.75rem;
		padding-block: 0.75rem;
		background: var(--paper);
	}
	@media (max-width: 719px) {
		section {
			padding-bottom: 4rem;
		}
		footer {
			position: fixed;
			z-index: 3;
			inset: auto 0 0;
			display: grid;
			grid-template-columns: minmax(0, 1fr) auto;
			gap: 0.5rem;
			padding: 0.75rem var(--margin) max(0.75rem, env(safe-area-inset-bottom));
			border-top: 1px solid var(--line);
			background: var(--paper);
		}
		footer p {
			grid-column: 1 / -1;
			text-align: center;
		}
		input {
			min-height: 1.75rem;
			font-size: 1rem;
		}
	}
</style>
