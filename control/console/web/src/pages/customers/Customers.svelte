<script lang="ts">
	// Who comes again: the customers of a domain in tiers, and what to do for each tier.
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
	import { number } from '../../text/format';
	import { copiedIn } from './greetings.svelte';
	import { called } from './ids';
	import { recallInvitation } from './invitation';
	import { all } from './list';
	import MovedRows from './MovedRows.svelte';
	import Names from './Names.svelte';
	import Recognition from './Recognition.svelte';
	import TierRow from './TierRow.svelte';
	import TitledList from './TitledList.svelte';
	import { customersWords as w, type Tier } from './words';

	type Customer = Schemas['CustomerBody'];
	type Query = Parameters<typeof all>[0];

	/** Whom personal links are made for, and whether they are invitations to a group. */
	interface Recipients {
		tier?: Tier;
		person?: Customer;
		invites?: boolean;
	}

	const movements = ['risen', 'leaving'] as const;

	let tiers: Schemas['TiersBody'] | undefined = $state.raw();
	let moved: Record<(typeof movements)[number], Customer[]> = $state.raw({ risen: [], leaving: [] });
	/** The ids of some customers, to see whether their names are known. */
	let sampleIDs: string[] = $state.raw([]);
	let domain = $state('');
	let error: unknown = $state.raw();
	let dialog: 'import' | 'limits' | 'links' | undefined = $state();
	let recipients: Recipients = $state.raw({});
	let droppedFile: File | undefined = $state.raw();

	const otherCurrencies = $derived(tiers?.other_currencies ?? []);

	$effect(() => void read());

	async function firstCustomers(query: Query): Promise<Customer[]> {
		const { data } = await settle(api.GET('/v1/customers', { params: { query: { ...query, limit: 5 } } }));
		return data?.customers ?? [];
	}

	async function read(): Promise<void> {
		const query = domain ? { domain } : {};
		const [answer, risen, leaving, others] = await Promise.all([
			settle(api.GET('/v1/customers/tiers', { params: { query } })),
			firstCustomers({ ...query, moved: 'risen' }),
			firstCustomers({ ...query, moved: 'leaving' }),
			firstCustomers(query),
		]);
		tiers = answer.data ?? tiers;
		error = answer.error;
		moved = { risen, leaving };
		sampleIDs = [...risen, ...leaving, ...others].map(({ customer }) => customer);
		domain ||= tiers?.domain ?? '';
		if (domain && route.query.has('invite')) {
			// The user is back from making a group for an invitation.
			route.set({ invite: '' });
			openLinks({ tier: recallInvitation().tier, invites: true });
		}
		if (tiers?.customers && session.me && !session.me.has_customers) {
			session.me = { ...session.me, has_customers: true };
		}
	}

	async function downloadList(name: string, query: Query): Promise<void> {
		const customers = await all({ domain, ...query });
		const rows = customers.map(({ customer, tier, before, orders, value, brought, last, likes }) => [
			called(customer),
			w().names[tier] ?? '',
			w().names[before] ?? '',
			orders,
			value,
			brought,
			last,
			(likes ?? []).join(' '),
		]);
		download(csv([w().headers(otherCurrencies.length ? (tiers?.currency ?? '') : ''), ...rows]), `${name}.csv`);
	}

	function openLinks(chosen: Recipients): void {
		recipients = chosen;
		dialog = 'links';
	}

	/** The tiers to which somebody has begun to write on this device. Only a dialog changes them. */
	const unfinished = $derived(
		(dialog ? [] : (tiers?.tiers ?? [])).filter(({ tier }) => copiedIn(domain, tier) !== undefined),
	);

	function closeAndRefresh(): void {
		dialog = undefined;
		droppedFile = undefined;
		void read();
	}

	/** Takes a table that is dropped anywhere on the page, which browsers would open instead. */
	function drop(event: DragEvent): void {
		const [file] = event.dataTransfer?.files ?? [];
		if (file && !dialog && session.may('import-conversions')) {
			event.preventDefault();
			droppedFile = file;
			dialog = 'import';
		}
	}
</script>

<svelte:window ondragover={(event) => dialog || event.preventDefault()} ondrop={drop} />
<header>
	<h1>{w().title}</h1>
	{#if tiers?.domains?.some((name) => name !== domain)}
		{@const domains = [...new Set([domain, ...tiers.domains])]}
		<Segments label={w().title} bind:value={domain} options={domains.map((name) => [name, name])} />
	{/if}
	{#if session.may('create-customer-links')}
		<span>
			<Button onclick={() => openLinks({})}>{w().links}</Button>
			{#if session.may('import-conversions')}
				<Button icon="plus" onclick={() => (dialog = 'import')}>{w().import}</Button>
			{/if}
		</span>
	{/if}
</header>
<Tabs label={w().title} tabs={Object.entries(w().tabs)} current="/customers" />
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if !tiers}
	{#if !error}<Loading />{/if}
{:else if !tiers.customers}
	<Empty title={w().none}>{w().noneText}</Empty>
{:else}
	{#each unfinished as { tier } (tier)}
		<Note title={w().unfinished(w().names[tier] ?? '', copiedIn(domain, tier) ?? 0)}>
			<Button onclick={() => openLinks({ tier, invites: tier === 'key' })}>{w().resume}</Button>
		</Note>
	{/each}
	<Recognition {tiers} />
	<div class="names"><Names {domain} of={sampleIDs} /></div>
	{#if otherCurrencies.length}<Note>{w().onlyIn(tiers.currency, otherCurrencies)}</Note>{/if}
	<TitledList title={w().tiers} remark={w().of(tiers.currency)}>
		{#snippet action()}
			{#if session.may('put-tier-limits')}
				<Button kind="bare" onclick={() => (dialog = 'limits')}>{w().limits}</Button>
			{/if}
		{/snippet}
		{#each tiers.tiers ?? [] as row (row.tier)}
			<TierRow
				{row}
				{tiers}
				oninvite={() => openLinks({ tier: row.tier, invites: true })}
				onlinks={() => openLinks({ tier: row.tier })}
				ondownload={() => downloadList(w().names[row.tier] ?? '', { tier: row.tier })}
			/>
		{/each}
	</TitledList>
	{#each movements as movement (movement)}
		{@const count = tiers[movement]}
		<TitledList title={w()[movement]} remark={number(count)}>
			{#snippet action()}
				{#if count}
					<Button kind="bare" onclick={() => downloadList(w()[movement], { moved: movement })}>
						{w().list}
					</Button>
				{/if}
			{/snippet}
			<MovedRows {movement} customers={moved[movement]} onlink={(person) => openLinks({ person })} />
		</TitledList>
	{/each}
{/if}
{#if dialog === 'import'}
	<Lazy
		within
		load={() => import('./Import.svelte')}
		{domain}
		currency={tiers?.currency ?? ''}
		file={droppedFile}
		done={closeAndRefresh}
	/>
{:else if dialog === 'links'}
	<Lazy
		within
		load={() => import('./Links.svelte')}
		{domain}
		tier={recipients.tier}
		invites={recipients.invites ?? false}
		person={recipients.person}
		currency={tiers?.currency ?? ''}
		done={() => (dialog = undefined)}
	/>
{:else if dialog === 'limits' && tiers}
	<Lazy within load={() => import('./Limits.svelte')} {domain} limits={tiers.limits} done={closeAndRefresh} />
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
	.names + :global(header) {
		margin-top: 1.75rem;
	}
</style>
