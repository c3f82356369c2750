<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { download } from '../../app/download.svelte';
	import { csv } from '../../app/files';
	import Lazy from '../../app/Lazy.svelte';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import Tabs from '../../parts/Tabs.svelte';
	import { day, escapeControls, listed, number, percent, sentences } from '../../text/format';
	import { called, titled } from './ids';
	import { recallInvitation } from './invitation';
	import { all } from './list';
	import Names from './Names.svelte';
	import { customersWords as w, type Tier } from './words';

	/** Who comes again: the customers of a domain in tiers, and what to do for each. */
	let tiers: Schemas['TiersBody'] | undefined = $state.raw();
	let moved: Record<string, Schemas['CustomerBody'][]> = $state.raw({});
	/** Some of the customers, to see whether their names are known. */
	let some: Schemas['CustomerBody'][] = $state.raw([]);
	let domain = $state('');
	let error: unknown = $state.raw();
	let dialog: 'import' | 'settings' | 'links' | undefined = $state();
	let tier: Tier | undefined = $state();
	/** In percent; 0 and 100 mean exactly that. */
	const known = $derived(
		tiers?.known_visits
			? Math.min(
					tiers.known_visits < tiers.visits ? 99 : 100,
					Math.max(1, Math.round((100 * tiers.known_visits) / tiers.visits)),
				)
			: 0,
	);
	const value = $derived((tiers?.tiers ?? []).reduce((sum, t) => sum + t.value, 0) || 1);

	async function read() {
		const query = domain ? { domain } : {};
		const list = async (moved?: 'risen' | 'leaving') =>
			(
				await settle(
					api.GET('/v1/customers', {
						params: { query: { ...query, ...(moved ? { moved } : {}), limit: 5 } },
					}),
				)
			).data?.customers ?? [];
		const [answer, risen, leaving, any] = await Promise.all([
			settle(api.GET('/v1/customers/tiers', { params: { query } })),
			list('risen'),
			list('leaving'),
			list(),
		]);
		[tiers, error, moved, some] = [
			answer.data ?? tiers,
			answer.error,
			{ risen, leaving },
			[...risen, ...leaving, ...any],
		];
		domain ||= tiers?.domain ?? '';
		if (domain && route.query.has('invite')) {
			// back from making a group for it
			route.set({ invite: '' });
			invite(recallInvitation().tier);
		}
		if (tiers?.customers && session.me && !session.me.has_customers) {
			session.me = { ...session.me, has_customers: true };
		}
	}
	$effect(() => void read());

	async function save(name: string, query: Parameters<typeof all>[0]) {
		const rows = (await all({ domain, ...query })).map((c) => [
			called(c.customer),
			w().names[c.tier] ?? '',
			w().names[c.before] ?? '',
			c.orders,
			c.value,
			c.brought,
			c.last,
			(c.likes ?? []).join(' '),
		]);
		download(csv([w().headers, ...rows]), `${name}.csv`);
	}
	let person: Schemas['CustomerBody'] | undefined = $state.raw();
	let invites = $state(false);
	const open = (which: typeof dialog, of?: Tier, whom?: typeof person) =>
		([dialog, tier, person, invites] = [which, of, whom, false]);
	function invite(of: Tier) {
		open('links', of);
		invites = true;
	}
	let dropped: File | undefined = $state.raw();
	/** Takes a table that is dropped anywhere on the page, which browsers would open instead. */
	function drop(event: DragEvent) {
		const [file] = event.dataTransfer?.files ?? [];
		if (file && !dialog && session.may('import-conversions')) {
			event.preventDefault();
			dropped = file;
			open('import');
		}
	}
	const close = () => {
		dialog = dropped = undefined;
		void read();
	};
</script>

<svelte:window ondragover={(event) => dialog || event.preventDefault()} ondrop={drop} />
<header>
	<h1>{w().title}</h1>
	{#if tiers?.domains?.some((d) => d !== domain)}<Segments
			label={w().title}
			bind:value={domain}
			options={[...new Set([domain, ...tiers.domains])].map((d) => [d, d])}
		/>{/if}
	{#if session.may('create-customer-links')}<span>
			<Button onclick={() => open('links')}>{w().links}</Button>
			{#if session.may('import-conversions')}<Button icon="plus" onclick={() => open('import')}>
					{w().import}
				</Button>{/if}
		</span>{/if}
</header>
<Tabs label={w().title} tabs={Object.entries(w().tabs)} current="/customers" />
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if !tiers}
	{#if !error}<Loading />{/if}
{:else if !tiers.customers}
	<Empty title={w().none}>{w().noneText}</Empty>
{:else}
	<p class="answer">{w().anonymous(100 - known)}</p>
	<div class="dots" aria-hidden="true">
		<i style:width="{known}%" style:background-size="{100 / (known || 1)}% 100%"></i>
	</div>
	<p class="second">
		<strong>{w().known(known, tiers.customers)}</strong><br /><span class="soft">
			{sentences(w().visits, w().guess)}
		</span>
	</p>
	<details class="second"><summary>{w().how}</summary>{w().howText}</details>

	<div class="names"><Names {domain} of={some.map((c) => c.customer)} /></div>
	<header>
		<h2>{w().tiers}</h2>
		<span class="second soft">{w().of(tiers.currency)}</span>{#if session.may('put-tier-limits')}<Button
				kind="bare"
				onclick={() => open('settings')}
			>
				{w().limits}
			</Button>{/if}
	</header>
	<ul>
		{#each tiers.tiers ?? [] as t (t.tier)}
			{@const shares = [t.customers / tiers.customers, t.value / value] as const}
			<li>
				<div>
					<h3>{w().names[t.tier]}</h3>
					<span class="second soft">{w().means[t.tier]?.(tiers.limits.lost_after)}</span>
				</div>
				<div class="second">
					{w().people(t.customers, percent(shares[0]))}<i style:width={percent(shares[0])}></i><i
						class="value"
						style:width={percent(shares[1])}
					></i>{w().value(percent(shares[1]))}
				</div>
				<div class="second soft">↑ {w().came(t.came)}<br />↓ {w().went(t.went)}</div>
				<p class="second">{w().todo[t.tier]}</p>
				{#if t.customers}
					<div class="ways">
						{#if t.tier === 'potential'}<Button href="/groups/week">
								{w().verbs[t.tier]?.(0)}
							</Button>{:else}<Button
								kind={t.tier === 'key' ? 'main' : 'tool'}
								onclick={() => (t.tier === 'key' ? invite(t.tier) : open('links', t.tier))}
							>
								{w().verbs[t.tier]?.(t.customers)}
							</Button>{/if}
						{#if t.tier === 'high'}<Button kind="bare" onclick={() => invite(t.tier)}>
								{w().invite}
							</Button>{/if}
						<Button kind="bare" onclick={() => save(w().names[t.tier] ?? '', { tier: t.tier })}>
							{w().list}
						</Button>
					</div>
				{/if}
			</li>
		{/each}
	</ul>
	{#each ['risen', 'leaving'] as const as way (way)}
		<header>
			<h2>{w()[way]}</h2>
			<span class="second soft">{number(tiers[way])}</span>{#if tiers[way]}<Button
					kind="bare"
					onclick={() => save(w()[way], { moved: way })}
				>
					{w().list}
				</Button>{/if}
		</header>
		<ul>
			{#each moved[way] ?? [] as c (c.customer)}
				<li class="one">
					{#if session.may('create-customer-links')}<button
							class="clip"
							onclick={() => open('links', undefined, c)}
						>
							{escapeControls(titled(c.customer))}
						</button>{:else}<strong class="clip">{escapeControls(titled(c.customer))}</strong>{/if}<span>
						{w().names[way === 'risen' ? c.before : c.tier]} → {w().names[
							way === 'risen' ? c.tier : 'lost'
						]}
					</span><span class="soft">
						{c.brought ? w().brought(c.brought) : listed(c.likes ?? []) || w().bought(c.orders)}
					</span><span class="soft">{way === 'leaving' ? w().days(c.days_left) : day(c.last)}</span>
				</li>
			{:else}<li class="one soft">{w().nobody}</li>{/each}
		</ul>
	{/each}
{/if}
{#if dialog === 'import'}
	<Lazy within load={() => import('./Import.svelte')} {domain} file={dropped} done={close} />
{:else if dialog === 'links'}
	<Lazy
		within
		load={() => import('./Links.svelte')}
		{domain}
		{tier}
		{invites}
		{person}
		currency={tiers?.currency ?? ''}
		done={() => (dialog = undefined)}
	/>
{:else if dialog === 'settings' && tiers}
	<Lazy within load={() => import('./Limits.svelte')} {domain} limits={tiers.limits} done={close} />
{/if}

<style>
	.names > :global(*) {
		margin-block: 1rem;
	}
	header,
	header > span {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		justify-content: space-between;
		gap: 0.5rem;
	}
	h2 + span {
		margin-inline-end: auto;
	}
	.names + header {
		margin-top: 1.75rem;
	}
	header + ul {
		border-top: 1px solid var(--line);
		margin-block: 0.5rem 1.75rem;
	}
	.answer {
		font: var(--first);
	}
	.dots,
	.dots i {
		height: 0.75rem;
		margin-block: 0.75rem;
		background: radial-gradient(circle, var(--quiet) 25%, #0000 30%) 0 0/1% 100%;
	}
	.dots i {
		display: block;
		background-image: radial-gradient(circle, var(--accent) 45%, #0000 50%);
	}
	h2,
	h3 {
		font: var(--section);
	}
	li {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 11rem), 1fr));
		align-items: center;
		gap: 0.5rem 1.5rem;
		padding-block: 1rem;
		border-bottom: 1px solid var(--line);
	}
	.ways {
		display: flex;
		flex-wrap: wrap;
		gap: 0.25rem 1.25rem;
	}
	.ways > :global(.bare) {
		margin-inline-start: -0.625rem;
	}
	li i {
		display: block;
		height: 0.75rem;
		margin-block: 0.25rem;
		border-radius: 3px;
		background: var(--quiet);
	}
	li .value {
		background: var(--accent);
	}
	.one {
		grid-template-columns: repeat(auto-fit, minmax(8rem, 1fr));
		gap: 0 1rem;
		padding-block: 0.625rem;
	}
	.one button {
		padding: 0;
		border: 0;
		background: none;
		font-weight: 600;
		text-align: start;
		text-decoration: underline;
	}
	@media (min-width: 1024px) {
		li:not(.one) {
			grid-template-columns: 1.2fr 1fr 0.6fr 1.2fr 17rem;
		}
	}
	@media (max-width: 719px) {
		.one button {
			min-height: var(--control);
		}
		.one {
			grid-template-columns: minmax(0, 1fr) auto;
		}
		.one > :nth-child(even) {
			text-align: end;
		}
	}
</style>
