<script lang="ts">
	import { tick } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { common } from '../../text/common';
	import { toField } from '../../text/local';
	import { quote } from '../../text/quote';
	import Live from '../clicks/Live.svelte';
	import { follow } from '../clicks/stats';
	import Connect from './Connect.svelte';
	import Export from './Export.svelte';
	import Judgement from './Judgement.svelte';
	import Mistyped from './Mistyped.svelte';
	import Share from './Share.svelte';
	import { resultsWords as w } from './words';

	/** How a campaign, a link or everything did. Days and filter are in the address. */
	interface Props {
		of: { saved?: string; link?: string[]; tag?: string; space?: string };
		marks?: { at: string; text: string }[];
		/** Called once the figures are there, for what can wait for them. */
		onread?: (results?: Schemas['Results']) => void;
		/** Called after a link was changed from here. */
		onchange?: () => void;
		/** Opens the choice of who gets the report. */
		onrecipients?: (() => void) | undefined;
	}
	let { of, marks = [], onread, onchange, onrecipients }: Props = $props();

	const properties = $derived([
		'os',
		'platform',
		'browser',
		'device',
		'country',
		'region',
		'language',
		'referrer',
		'source',
		'campaign',
		'route',
		'hour',
		'weekday',
		...(of.saved ? ['link'] : []),
	]);
	let results: Schemas['Results'] | undefined = $state.raw();
	let hints: Schemas['ClickHint'][] = $state.raw([]);
	let error: unknown = $state.raw();
	/** Counts the changes that were made from here, after each of which the figures are read again. */
	let changes = $state(0);
	let dialog: 'share' | 'report' | 'connect' | undefined = $state();

	/** These are the results of everything. */
	const whole = $derived(!Object.keys(of).length);
	const ago = (days: number) => toField(new Date(Date.now() - days * 86_400_000)).slice(0, 10);
	const days = $derived(route.query.get('days') ?? '');
	const from = $derived(route.query.get('from') ?? ago(27));
	const to = $derived(route.query.get('to') ?? ago(0));
	const period = $derived(
		days === 'dates'
			? { from, to }
			: days === 'yesterday'
				? { from: ago(1), to: ago(1) }
				: Number(days)
					? { days: Number(days) }
					: {},
	);
	const filter = $derived(
		Object.fromEntries(
			properties.map((by) => [by, route.query.getAll(by)]).filter(([, values]) => values?.length),
		) as Record<string, string[]>,
	);
	const [domain, slug] = $derived.by(() => {
		const name = of.link?.length === 1 ? (of.link[0] ?? '') : '';
		return [name.slice(0, name.indexOf('/')), name.slice(name.indexOf('/') + 1)];
	});
	const subject = $derived(
		of.saved ? ['--saved', of.saved] : of.tag ? ['--tag', of.tag] : domain ? [`${domain}/${slug}`] : [],
	);
	const command = $derived(
		[
			'suodi stats',
			...[
				...subject,
				...Object.entries(period).flatMap(([name, value]) => [`--${name}`, String(value)]),
				...Object.entries(filter).flatMap(([by, values]) => values.flatMap((v) => ['--where', `${by}=${v}`])),
			].map(quote),
		].join(' '),
	);

	/** Each filter is a step in the browser's history, so that Back takes off the last one. */
	function choose(by: string, value: string) {
		const values = filter[by] ?? [];
		route.push({ [by]: values.includes(value) ? values.filter((v) => v !== value) : [...values, value] });
	}

	function showAll() {
		route.push(Object.fromEntries(properties.map((by) => [by, ''])));
	}

	async function chooseRecipients() {
		dialog = undefined;
		await tick(); // A dialog that opens before the report has closed would close with it.
		onrecipients?.();
	}

	function changed() {
		changes++;
		onchange?.();
	}

	$effect(() => {
		if (days === 'now') {
			onread?.();
			return;
		}
		void changes;
		const query = { ...of, ...period, ...filter };
		let current = true;
		const end = follow(async () => {
			if (session.expired) {
				return;
			}
			const { data, error: failed } = await settle(api.GET('/v1/results', { params: { query } }));
			if (current && !(data && results && Date.parse(data.as_of) < Date.parse(results.as_of))) {
				[results, error] = [data ?? results, failed];
			}
			onread?.(results);
		});
		return () => {
			current = false;
			end();
		};
	});
	/** Orders have just become the campaign's goal. The page where it was made is still there for a moment. */
	$effect(() => {
		if (of.saved && route.query.has('connect')) {
			route.set({ connect: '' });
			dialog = 'connect';
		}
	});
	/** Why there are no figures yet. What else operators can mend is on the page of the servers. */
	$effect(() => {
		if (session.may('list-fleet') && whole) {
			void settle(api.GET('/v1/stats/totals', { params: { query: { ...of, days: 7 } } })).then(
				({ data }) => (hints = (data?.hints ?? []).filter((h) => h.kind === 'not_finalized')),
			);
		}
	});
</script>

<div class="bar">
	<Segments
		label={w().range}
		bind:value={() => days, (to) => route.set({ days: to, from: '', to: '' })}
		options={[
			...(of.saved || of.tag || of.space ? [] : [['now', w().live] as [string, string]]),
			...w().ranges,
			['', of.saved ? w().whole : w().month],
			['dates', w().dates],
		]}
	/>
	{#if days === 'dates'}
		<span>
			<input
				type="date"
				aria-label={w().from}
				value={from}
				max={to}
				onchange={(e) => route.set({ from: e.currentTarget.value })}
			/>
			–
			<input
				type="date"
				aria-label={w().to}
				value={to}
				min={from}
				max={ago(0)}
				onchange={(e) => route.set({ to: e.currentTarget.value })}
			/>
		</span>
	{/if}
	{#if results && days !== 'now'}
		<span class="tools">
			<Export
				{results}
				subject={slug || of.saved || of.tag || of.space || ''}
				command={session.may('put-domain') ? command : ''}
			/>
			<Button icon="copy" onclick={() => (dialog = 'report')}>{w().report}</Button>
			{#if (subject.length || of.space) && session.may('create-share')}<Button
					kind={of.saved ? 'main' : 'tool'}
					icon="share"
					onclick={() => (dialog = 'share')}
				>
					{w().share}
				</Button>{/if}
		</span>
	{/if}
</div>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if days === 'now'}
	<Live scope={domain ? { domain, slug } : {}} />
{:else if results}
	<div class="hints">
		{#each hints as hint (hint.kind)}<Note title={w().hints[hint.kind]?.[0] ?? ''}>
				{w().hints[hint.kind]?.[1] ?? hint.detail}
			</Note>{/each}
	</div>
	{#if session.may('update-link') && results.links}<Mistyped links={results.links} {whole} />{/if}
	<Judgement
		{results}
		{filter}
		{choose}
		{marks}
		onchange={changed}
		onshowall={showAll}
		connect={!of.link && session.may('edit-links') ? () => (dialog = 'connect') : undefined}
	/>
{:else if !error}<Loading />{/if}

{#if dialog === 'share'}<Share
		of={of.saved
			? { campaign: of.saved }
			: domain
				? { link: `${domain}/${slug}` }
				: of.tag
					? { tag: of.tag }
					: { space: of.space ?? '' }}
		done={() => (dialog = undefined)}
	/>{/if}
{#if dialog === 'connect'}<Connect
		links={whole ? undefined : (results?.links ?? [])}
		currency={results?.now.values?.[0]?.currency}
		done={() => (dialog = undefined)}
	/>{/if}
<Dialog open={dialog === 'report'} title={w().report} onclose={() => (dialog = undefined)}>
	<p class="soft">{w().reportHelp}</p>
	<pre>{results?.report}</pre>
	{#if onrecipients}
		<div><Button onclick={chooseRecipients}>{w().weekly}</Button></div>
	{/if}
	{#snippet actions()}
		<Button kind="bare" onclick={() => (dialog = undefined)}>{common().close}</Button>
		<Button
			onclick={() => {
				dialog = undefined;
				setTimeout(print, 100);
			}}
		>
			{w().print}
		</Button>
		<CopyButton kind="main" text={results?.report ?? ''} name={w().copyReport} />
	{/snippet}
</Dialog>

<style>
	.bar {
		margin-bottom: 0.75rem;
	}
	.bar,
	.tools {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 0.75rem;
	}
	.tools {
		margin-left: auto;
	}
	input {
		height: var(--control);
		padding-inline: 0.5rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	pre {
		overflow: auto;
		max-height: 24rem;
		margin: 0;
		padding: 1rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		font: var(--text);
		white-space: pre-wrap;
	}
	@media (max-width: 719px) {
		.bar > :global([role='radiogroup']) {
			width: 100%;
			flex-wrap: nowrap;
			overflow-x: auto;
		}
		.bar > :global([role='radiogroup'] label) {
			flex: 1 0 auto;
		}
	}
	@media (max-width: 389px) {
		.tools :global(svg:not(.road)) {
			display: none;
		}
	}
	@media print {
		.hints,
		.bar {
			display: none;
		}
	}
</style>
