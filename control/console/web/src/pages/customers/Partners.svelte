<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { download } from '../../app/download.svelte';
	import { csv } from '../../app/files';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { spaces } from '../../catalog/spaces.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import Orphaned from '../../parts/Orphaned.svelte';
	import { orphanWords } from '../../parts/orphanWords';
	import State from '../../parts/State.svelte';
	import Tabs from '../../parts/Tabs.svelte';
	import { common } from '../../text/common';
	import { escapeControls, sentences } from '../../text/format';
	import { follow } from '../../subjects/clicks/stats';
	import Connect from '../../subjects/results/Connect.svelte';
	import { all, money } from '../../text/money';
	import { resultsWords } from '../../subjects/results/words';
	import { downloadLines } from './lines';
	import PartnerForm from './PartnerForm.svelte';
	import PartnerLink from './PartnerLink.svelte';
	import { partnerNoticeWords } from '../../text/partnerNoticeWords';
	import { partnerWords as w } from './partnerWords';
	import Statement from './Statement.svelte';
	import { customersWords } from './words';

	/** What partners are owed for a month: all of them, or order by order the one whose name is in the address. */
	let { name = '' }: { name?: string } = $props();

	const path = $derived({ name });
	const query = $derived(route.query.get('month') ? { month: route.query.get('month') ?? '' } : {});
	let owed: Schemas['OwedBody'][] | undefined = $state.raw();
	/** The names of the partners whose pages are paused. */
	let orphans: string[] = $state.raw([]);
	let partner: Schemas['PartnerBody'] | undefined = $state.raw();
	let statement: Schemas['StatementBody'] | undefined = $state.raw();
	/** The current month's, which knows of all orders that wait for a decision. */
	let latest: Schemas['StatementBody'] | undefined = $state.raw();
	const waitsIn = $derived(session.may('judge-commission') && latest?.undecided_from);
	let editing = $state(false);
	let connecting = $state(false);
	let linking = $state(false);
	/** What cannot be undone, and is asked about first. */
	let asking: 'pay' | 'remove' | undefined = $state();
	let error: unknown = $state.raw();
	/** Why the last change was not made. */
	let refused: unknown = $state.raw();

	async function readOrphans() {
		const found: string[] = [];
		let cursor = '';
		do {
			const { data } = await settle(api.GET('/v1/partners', { params: { query: cursor ? { cursor } : {} } }));
			if (!data) {
				return;
			}
			found.push(...(data.partners ?? []).filter((one) => one.orphaned).map((one) => one.name));
			cursor = data.next_cursor ?? '';
		} while (cursor);
		orphans = found;
	}

	async function read() {
		if (!name) {
			const answer = await settle(api.GET('/v1/commissions', { params: { query } }));
			[owed, error] = [answer.data?.partners ?? owed, answer.error];
			await readOrphans();
			return;
		}
		const of = (query: { month?: string }) =>
			settle(api.GET('/v1/partners/{name}/statement', { params: { path, query } }));
		const [one, two, current] = await Promise.all([
			settle(api.GET('/v1/partners/{name}', { params: { path } })),
			of(query),
			query.month ? of({}) : undefined,
		]);
		[partner, statement, latest, error] = [one.data, two.data, (current ?? two).data, one.error ?? two.error];
	}
	$effect(() => follow(() => void read()));
	spaces.load();

	async function change(asked: Promise<{ error?: unknown }>) {
		refused = (await settle(asked)).error;
		await read();
	}
	/** Decides whether orders count, or takes that back. */
	async function judge(orders: string[], counts?: boolean) {
		refused = undefined;
		for (const order of orders) {
			refused ??= (
				await settle(
					api.POST('/v1/partners/{name}/orders/{order}', {
						params: { path: { name, order } },
						body: counts === undefined ? {} : { counts },
					}),
				)
			).error;
		}
		await read();
		if (counts !== undefined && !refused) {
			toasts.show(w().judged(orders.length, counts), () => judge(orders));
		}
	}
	async function pay() {
		asking = undefined;
		await change(
			api.POST('/v1/partners/{name}/payments', {
				params: { path },
				body: { month: statement?.month ?? '', as_of: statement?.as_of ?? '', due: statement?.due ?? [] },
			}),
		);
	}
	async function remove() {
		asking = undefined;
		refused = (await settle(api.DELETE('/v1/partners/{name}', { params: { path } }))).error;
		if (!refused) {
			route.go('/customers/partners');
		}
	}
	const due = $derived(
		(statement?.due ?? [])
			.filter((v) => v.amount > 0)
			.map((v) => money(v, true))
			.join(' + '),
	);
	/** A row for each currency; the orders are in the first. */
	const rows = (p: Schemas['OwedBody']) => {
		const sums = [p.due, p.held, p.paid].map(
			(values) => new Map((values ?? []).map((v) => [v.currency, v.amount])),
		);
		const currencies = [...new Set(sums.flatMap((of) => [...of.keys()]))];
		return (currencies.length ? currencies : ['']).map((currency, i) => [
			p.partner,
			p.title,
			p.month,
			i ? '' : p.orders,
			...sums.map((of) => of.get(currency) ?? ''),
			p.payout ?? '',
			currency,
		]);
	};
	const table = () => download(csv([w().columns, ...(owed ?? []).flatMap(rows)]), `${owed?.[0]?.month}.csv`);
	async function lineTable() {
		const of = statement && name ? [statement] : (owed ?? []);
		refused = await downloadLines(of).catch((error: unknown) => error);
	}
</script>

<header>
	<h1>{name ? escapeControls(partner?.title || name) : customersWords().title}</h1>
	<span>
		{#if !name && owed?.length}<input
				type="month"
				aria-label={w().month}
				value={owed[0]?.month}
				onchange={(event) => route.set({ month: event.currentTarget.value })}
			/><Button icon="download" onclick={table}>{w().table}</Button>{/if}
		{#if name ? statement : owed?.length}<Button icon="download" onclick={lineTable}>{w().lineTable}</Button>{/if}
		{#if name && partner}<CopyButton text={partner.url} name={w().page} />{/if}
		{#if session.may('put-partner')}
			{#if name}<Button onclick={() => (editing = true)}>{w().edit}</Button><Button
					icon="trash"
					label={w().remove}
					onclick={() => (asking = 'remove')}
				/>{:else}<Button kind="main" icon="plus" onclick={() => (editing = true)}>{w().add}</Button>{/if}
		{/if}
	</span>
</header>
<Tabs label={customersWords().title} tabs={Object.entries(customersWords().tabs)} current="/customers/partners" />
{#if refused ?? error}<Note kind="bad">{errorMessage(refused ?? error)}</Note>{/if}
{#if name && partner?.orphaned}<Orphaned kind="partner" {name} onadopted={read} />{/if}
{#if name && statement && partner}
	<div>
		<section>
			{#if waitsIn && waitsIn !== statement.month}<Note title={w().waitingAll(latest?.undecided ?? 0)}>
					<a href="/customers/partners/{name}?month={waitsIn}">{partnerNoticeWords().review}</a>
				</Note>{/if}
			<Statement
				of={statement}
				choose={(month) => route.set({ month })}
				judge={session.may('judge-commission') ? judge : undefined}
			/>
		</section>
		<aside>
			{#if due && session.may('pay-partner')}
				<Button kind="main" onclick={() => (asking = 'pay')}>{w().pay(due)}</Button>
				<p class="second soft">{w().paidHow}</p>
			{/if}
			{#each statement.links ?? [] as l (l.url)}<p>
					<a href={l.url}>{l.url.replace(/^https?:\/\//, '')}</a><br /><span class="second soft">
						{w().clicks(l.clicks, statement.links?.length === 1 ? statement.orders : undefined)}
					</span>
				</p>{/each}
			{#if partner.space}<p class="second soft">{w().onlyIn(spaces.title(partner.space))}</p>{/if}
			{#if session.may('create-link')}<Button icon="plus" onclick={() => (linking = true)}>
					{w().addLink}
				</Button>{/if}
			<p class="second soft">{w().unconfirmed}</p>
			<Button onclick={() => (connecting = true)}>{resultsWords().connect}</Button>
		</aside>
	</div>
{:else if owed?.length && !name}
	<ul>
		{#each owed as p (p.partner)}
			<li>
				<a href="/customers/partners/{p.partner}?month={p.month}">
					<strong>{escapeControls(p.title)}</strong><span class="soft">{w().orders(p.orders)}</span><span>
						{w().states.payable}
						{all(p.due, true)}
					</span><span class="soft">{w().held} {all(p.held, true)}</span><span class="soft">
						{w().states.paid}
						{all(p.paid, true)}
					</span>
				</a>
				{#if orphans.includes(p.partner)}<p><State kind="paused">{orphanWords().state}</State></p>{/if}
				{#if p.undecided}<a class="undecided" href="/customers/partners/{p.partner}?month={p.undecided_from}">
						{partnerNoticeWords().waiting(p.undecided)}
					</a>{/if}
			</li>
		{/each}
	</ul>
	<p class="second soft">{w().why}</p>
{:else if owed && !name}<Empty title={w().none}>{sentences(w().noneText, w().why)}</Empty>{:else if !error}<Loading
	/>{/if}
{#if asking}
	<Dialog
		open
		title={asking === 'pay' ? w().pay(due) : `${w().remove}: ${name}`}
		onclose={() => (asking = undefined)}
	>
		<p>{asking === 'pay' ? w().paidHow : w().removeHow}</p>
		{#snippet actions()}<Button kind="bare" onclick={() => (asking = undefined)}>{common().cancel}</Button><Button
				kind="final"
				onclick={asking === 'pay' ? pay : remove}
			>
				{asking === 'pay' ? w().save : w().remove}
			</Button>{/snippet}
	</Dialog>
{/if}
{#if connecting}<Connect
		links={[]}
		domain={partner?.domain}
		currency={statement?.lines?.[0]?.currency}
		done={() => (connecting = false)}
	/>{/if}
{#if linking && partner}<PartnerLink
		{partner}
		done={() => {
			linking = false;
			void read();
		}}
	/>{/if}
{#if editing}<PartnerForm
		partner={name ? partner : undefined}
		done={(made) => {
			editing = false;
			if (made && !name) route.go(`/customers/partners/${made}`);
			else void read();
		}}
	/>{/if}

<style>
	header,
	header span {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem;
	}
	header {
		justify-content: space-between;
	}
	input {
		height: var(--control);
		padding-inline: 0.5rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	div,
	li a {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 9rem), 1fr));
		gap: 0.25rem 1rem;
	}
	div {
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 20rem), 1fr));
		gap: 1.5rem 3rem;
	}
	li {
		border-bottom: 1px solid var(--line);
	}
	li a {
		padding-block: 0.875rem;
		color: inherit;
		text-decoration: none;
	}
	li .undecided {
		display: block;
		padding-block: 0.625rem;
		color: var(--warn);
		text-decoration: underline;
	}
	aside > :global(*) {
		margin-bottom: 0.75rem;
	}
</style>
