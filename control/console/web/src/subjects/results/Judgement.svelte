<script lang="ts">
	import { tick } from 'svelte';
	import type { Schemas } from '../../api/client';
	import { linkPath } from '../../app/route.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Glyph from '../../catalog/Glyph.svelte';
	import Button from '../../parts/Button.svelte';
	import Icon from '../../parts/Icon.svelte';
	import { change, day, escapeControls, labelled, moment, number, percent, sentences } from '../../text/format';
	import Chart from '../clicks/Chart.svelte';
	import Sparkline from '../../parts/Sparkline.svelte';
	import Goal from './Goal.svelte';
	import { hidesVisitors, listsOf, restOf, sizeOf, unplacedIn, type Figure } from './lists';
	import { all, money } from '../../text/money';
	import { valueName } from './names';
	import Steps from './Steps.svelte';
	import { resultsWords as w } from './words';

	/** How a campaign, a link or everything did: the answer, what brought people, who they were, when they came, and
	 * what to do next. Clients see the same without a way to the links. */
	interface Props {
		results: Schemas['Results'];
		/** Chosen values by property; clicking a row changes them. */
		filter?: Record<string, string[]>;
		choose?: ((by: string, value: string) => void) | undefined;
		shared?: boolean;
		/** Opens what helps a shop to report orders. */
		connect?: (() => void) | undefined;
		/** What happened to a link. */
		marks?: { at: string; text: string }[];
	}
	let { results: r, filter = {}, choose, shared = false, connect, marks = [] }: Props = $props();

	const goal = $derived(r.goal);
	const filtered = $derived(Object.values(filter).some((values) => values.length));
	const sells = $derived(r.now.orders + r.before.orders > 0 || goal?.of === 'orders');
	/** Who shares results can hide the value of orders. */
	const priced = $derived(!shared || !!r.now.values?.length);
	const than = $derived(r.compared || w().daysBefore(r.days?.length ?? 0));
	/** Undefined also where the periods are too different to compare: nobody says 2,720%. */
	const growth = (now: number, before: number) => (now < 10 * before ? change(now, before) : undefined);
	const answer = $derived.by(() => {
		if (goal) {
			return goal.reached >= goal.target
				? w().reached(goal)
				: goal.over
					? w().missed(goal)
					: goal.on
						? w().course(goal)
						: w().short(goal, r.ends);
		}
		const more = growth(r.now.people, r.before.people);
		return r.now.people
			? w().clicks(r.now.people) + (more ? (more > 0 ? w().more : w().fewer)(percent(Math.abs(more)), than) : '')
			: w().nothing;
	});
	const own = $derived(!filtered || !goal ? undefined : goal.of === 'orders' ? r.now.orders : r.now.people);

	const rows = 50;
	let shown = $state(rows);
	let open: string | undefined = $state();
	const links = $derived(r.links ?? []);
	const rest = $derived(restOf(r));
	const currency = $derived(r.now.values?.[0]?.currency);
	/** Of a single link, what brought people are the pages and apps that they came from. */
	const one = $derived(!r.name && links.length < 2 && !rest.people && !rest.orders);
	/** What the links are sorted by; at first, what the answer is about. Phones have space only for this figure. */
	let by: Figure | undefined = $state();
	const main = $derived(sells ? (by ?? (goal?.of === 'orders' ? 'orders' : 'people')) : 'people');
	const sorted = $derived(
		links.map((l, i) => ({ l, i, size: sizeOf(l, main, currency) })).sort((x, y) => y.size - x.size),
	);
	const most = $derived(Math.max(0, ...sorted.map((s) => s.size)) || 1);
	/** Sums by kind, to tell posters from channels. */
	const kinds = $derived(
		(['poster', 'link', 'group'] as const)
			.map((kind) => {
				const of = links.filter((l) => l.kind === kind);
				return {
					kind,
					n: of.length,
					people: of.reduce((n, l) => n + l.people, 0),
					orders: of.reduce((n, l) => n + l.orders, 0),
				};
			})
			.filter((k) => k.n),
	);
	const icons = { link: 'open', poster: 'code', group: 'people' } as const;

	const first = ['os', 'platform', 'country', 'region', 'source', 'referrer', 'weekday'];
	const none = '-';
	let showBots = $state(false);
	async function toggleBots() {
		showBots = !showBots;
		await tick();
		document.getElementById('bots')?.scrollIntoView({ block: 'center' });
	}
	let showAll = $state(false);
	const telling = $derived(
		listsOf(r, filtered).filter(
			(b) =>
				(b.by !== 'bot' || showBots) &&
				b.values?.some((v) => v.value !== none || b.by === 'platform') &&
				(b.by !== 'country' || (b.values?.length ?? 0) > 1),
		),
	);
	const breakdowns = $derived(
		telling.filter((b) => showAll || first.includes(b.by) || b.by === 'bot' || filter[b.by]?.length),
	);
	/** What the tables show of each value. */
	let chosen: Figure = $state('people');
	const measure = $derived(sells ? chosen : 'people');
	const unplaced = $derived(unplacedIn(r));
	const measured = (v: Partial<Schemas['Portion']> & { people: number }) => {
		const [value, orders] = [v.values?.length === 1 ? v.values[0] : undefined, v.orders ?? 0];
		return measure === 'people'
			? number(v.people)
			: !orders
				? '–'
				: measure === 'orders'
					? number(orders)
					: measure === 'value'
						? all(v.values)
						: measure === 'delay'
							? v.minutes_to_order === undefined
								? '–'
								: w().minutes(v.minutes_to_order)
							: !v.people
								? '–'
								: measure === 'rate'
									? ((100 * orders) / v.people).toFixed(1)
									: value
										? money({ ...value, amount: value.amount / v.people }, true)
										: '–';
	};
	let wide: string[] = $state([]);

	const point = (d: Schemas['Day']) => ({ at: `${d.day}T10:00:00Z`, people: d.people, bots: d.bots });
	const series = $derived({
		step: 'day',
		from: r.from,
		to: r.to,
		time_zone: r.time_zone,
		points: (r.days ?? []).map(point),
		before: (r.days_before ?? []).map(point),
	});
	const busiest = $derived(Math.max(1, ...(r.hours ?? []), ...(r.before.people ? (r.hours_before ?? []) : [])));
	const best = $derived(Math.max(1, ...(r.hours ?? [])));
	// svelte-ignore state_referenced_locally
	if (!shared) {
		catalog.load();
	}
</script>

{#snippet figure(title: string, n: number, before = 0, unconfirmed = 0)}
	{@const more = growth(n, before)}
	<div>
		<dt>{title}</dt>
		<dd>{number(n)}</dd>
		<dd class="second">
			{#if more}<b class:up={more > 0}>{more > 0 ? '+' : ''}{percent(more)}</b>{' · '}{/if}{before
				? labelled(than, number(before))
				: ''}
		</dd>
		{#if unconfirmed}<dd class="second">
				{#if connect}<button type="button" onclick={connect}>
						{w().unconfirmed(unconfirmed)}
					</button>{:else}{w().unconfirmed(unconfirmed)}{/if}
			</dd>{/if}
	</div>
{/snippet}
{#snippet column(of: Figure, text: string, desk = false)}
	<th class={{ desk }} aria-sort={main === of ? 'descending' : undefined}>
		{#if sells}<button
				type="button"
				onclick={() => (by = main !== of ? of : of === 'people' ? 'orders' : 'people')}
			>
				{text}{main === of ? ' ↓' : ''}
			</button>{:else}{text}{/if}
	</th>
{/snippet}

<section class="answer">
	<h2>{answer}</h2>
	{#if goal}<p class="soft">
			{sentences(
				w().soFar(goal),
				!goal.on && !!goal.early && !r.starts && w().tooEarly,
				!goal.on && !!goal.daily && w().needs(goal.daily, goal.of),
			)}
		</p>
		<Goal {goal} part={own} />{/if}
	{#if r.starts}<p class="soft">{w().untilStart(day(r.starts))}</p>{/if}
	{#if r.steps?.length && !shared}<a class="way" href="#next" target="_self">{w().things(r.steps.length)}</a>{/if}
</section>

<dl class="keys">
	{#if sells}
		{@render figure(w().orders, r.now.orders, r.before.orders, r.now.unconfirmed)}
		{#if priced}<div>
				<dt>{w().value}</dt>
				<dd>{all(r.now.values)}</dd>
				<dd class="second">{r.before.values?.length ? labelled(than, all(r.before.values)) : ''}</dd>
			</div>{/if}
		{#if r.now.values?.length === 1 && r.now.values[0] && r.now.people && (r.name || one)}<!-- of everything, many orders came from no click -->
			<div>
				<dt>{w().perClick}</dt>
				<dd>{money({ ...r.now.values[0], amount: r.now.values[0].amount / r.now.people }, true)}</dd>
			</div>{/if}
	{/if}
	{@render figure(w().people, r.now.people, r.before.people)}
	{#if r.now.visitors && hidesVisitors(r)}
		{#if !shared}<div>
				<dt>{r.days?.length === 1 ? w().visitors : w().average}</dt>
				<dd class="soft">{number(r.now.visitors)}</dd>
				<dd class="second">{w().hints.visitors_hidden?.[0]}</dd>
			</div>{/if}
	{:else if r.now.visitors || !r.now.people}{@render figure(
			r.days?.length === 1 ? w().visitors : w().average,
			r.now.visitors ?? 0,
			r.before.visitors,
		)}{/if}
	{#if connect && (sells || !goal)}<div>
			<dt>{w().shop}</dt>
			<dd class="second"><button type="button" onclick={connect}>{w().connect}</button></dd>
		</div>{/if}
	{#if r.imported_clicks}<div>
			<dt>{w().imported}</dt>
			<dd class="soft">{number(r.imported_clicks)}</dd>
			<dd class="second">{w().importedHelp}</dd>
		</div>{/if}
	{#if r.minutes_to_order !== undefined}<div>
			<dt>{w().delay}</dt>
			<dd>{w().minutes(r.minutes_to_order)}</dd>
			<dd class="second">{w().half}</dd>
		</div>{/if}
	{#if !shared}<div class="end">
			<dt>{w().bots}</dt>
			<dd class="soft">{number(r.now.bots)}</dd>
			{#if r.now.bots}<dd class="second">
					<button type="button" class="touch" aria-pressed={showBots} onclick={toggleBots}>
						{w().whichBots}
					</button>
				</dd>{/if}
		</div>{/if}
</dl>

<div class="columns" class:one>
	<div>
		{#if !one}<section class="brought">
				<table class={sells ? (main === 'people' ? 'clicked' : 'sold') : undefined}>
					<thead>
						<tr>
							<th>{w().brought}</th>{#if sells}{@render column(
									'orders',
									w().orders,
								)}{#if priced}{@render column('value', w().value, true)}{/if}{/if}{@render column(
								'people',
								w().people,
							)}{#if sells}{@render column('rate', w().rate, true)}{/if}
						</tr>
					</thead>
					<tbody>
						{#each sorted.slice(0, shown) as { l, i, size } (`${l.domain}/${l.slug}/${i}`)}
							{@const key = shared ? String(i) : `${l.domain}/${l.slug}`}
							<tr class:soft={!l.people && !l.orders}>
								<th>
									<i class="bar" style:width="{(100 * size) / most}%"></i>
									<button
										type="button"
										disabled={shared && !l.orders}
										aria-expanded={shared && !l.orders ? undefined : open === key}
										onclick={() => (open = open === key ? undefined : key)}
									>
										<Icon name={icons[l.kind]} size={16} /><span class="clip">
											{escapeControls(l.title) || w().untitled(i + 1)}
										</span>{#if l.state !== 'live'}<small class={{ bad: l.state === 'broken' }}>
												{l.opens ? w().opens(day(l.opens)) : w().states[l.state]}
											</small>{/if}{#if l.unconfirmed}<small class="desk">
												{w().unconfirmed(l.unconfirmed)}
											</small>{/if}
									</button>
								</th>
								{#if sells}<td><b>{number(l.orders)}</b></td>{#if priced}<td class="desk">
											{all(l.values)}
										</td>{/if}{/if}
								<td>{number(l.people)}</td>
								{#if sells}<td class="desk">
										{l.orders && l.people ? ((100 * l.orders) / l.people).toFixed(1) : '–'}
									</td>{/if}
							</tr>
							{#if open === key}
								<tr class="open">
									<td colspan="5">
										<div>
											{#if l.days && l.days.length > 1}<Sparkline values={l.days} />{/if}
											{#if sells}<span class="second phone">
													{main === 'people' ? w().orders : w().people}<br />{number(
														main === 'people' ? l.orders : l.people,
													)}
												</span>{/if}
											{#if l.values?.length}<span class="second">
													{w().value}<br />{all(l.values)}
												</span>{/if}
											{#if l.minutes_to_order !== undefined}<span class="second">
													{w().delay}<br />{w().minutes(l.minutes_to_order)}
												</span>{/if}
											{#if l.values?.length === 1 && l.values[0] && l.people}<span class="second">
													{w().perClick}<br />{money(
														{ ...l.values[0], amount: l.values[0].amount / l.people },
														true,
													)}
												</span>{/if}
											{#if !shared}<span class="clip">
													{escapeControls(key)}
												</span>{#if r.name}<Button
														kind="bare"
														onclick={() => choose?.('link', key)}
													>
														{filter.link ? w().everybody : w().onlyThis}
													</Button>{:else}<Button
														kind="bare"
														href="/results?{new URLSearchParams({ link: key })}"
													>
														{w().onlyThis}
													</Button>{/if}<Button href={linkPath(l.domain, l.slug)}>
													{w().openLink}
												</Button>{/if}
										</div>
									</td>
								</tr>
							{/if}
						{/each}
						{#if rest.people}<tr class="soft">
								<th class="rest">{w().otherLinks}</th>{#if sells}<td>–</td>{#if priced}<td class="desk">
											–
										</td>{/if}{/if}<td>{number(rest.people)}</td>{#if sells}<td class="desk">
										–
									</td>{/if}
							</tr>{/if}
						{#if rest.orders}<tr class="soft">
								<th class="rest">{w().noLink}</th><td>{number(rest.orders)}</td>{#if priced}<td
										class="desk"
									>
										–
									</td>{/if}<td>–</td><td class="desk">–</td>
							</tr>{/if}
					</tbody>
					{#if kinds.length > 1}<tfoot>
							{#each kinds as k (k.kind)}<tr>
									<th>{w().kinds[k.kind]} ({number(k.n)})</th>{#if sells}<td>
											{number(k.orders)}
										</td>{#if priced}<td class="desk"></td>{/if}{/if}<td>
										{number(k.people)}
									</td>{#if sells}<td class="desk">
											{k.people ? ((100 * k.orders) / k.people).toFixed(1) : '–'}
										</td>{/if}
								</tr>{/each}
						</tfoot>{/if}
				</table>
				{#if links.length > shown}<Button kind="bare" onclick={() => (shown += 200)}>
						{w().moreRows(links.length - shown)}
					</Button>{/if}
			</section>{/if}

		{#if series.points.length > 1}<section class="ran">
				<h2>{w().ran}</h2>
				<Chart {series} compare={r.before.people > 0} bots={!shared} {marks} />
			</section>{/if}

		{#if r.now.people}<section class="hours">
				<h2>{w().hours}</h2>
				<ol>
					{#each r.hours ?? [] as n, hour (hour)}<li title="{hour}:00 – {number(n)}">
							<button
								type="button"
								disabled={!choose}
								aria-label="{hour}:00 – {number(n)}"
								aria-pressed={choose ? (filter.hour?.includes(String(hour)) ?? false) : undefined}
								onclick={() => choose?.('hour', String(hour))}
							>
								<i
									class:best={filter.hour ? filter.hour.includes(String(hour)) : n === best}
									style:height="{Math.max(1, (100 * n) / busiest)}%"
								></i>
							</button>{#if r.before.people}<s
									style:bottom="{(100 * (r.hours_before?.[hour] ?? 0)) / busiest}%"
								></s>{/if}
						</li>{/each}
				</ol>
				<p class="hint"><span>0:00</span><span>12:00</span><span>24:00</span></p>
			</section>{/if}

		{#if !shared && (r.steps?.length || (r.name && links.length))}<Steps
				steps={r.steps ?? []}
				none={!goal || goal.over
					? w().idle
					: goal.reached >= goal.target
						? w().higher
						: goal.on || !goal.expected
							? w().idle
							: w().behind}
			/>{/if}
	</div>
	<div>
		{#if breakdowns.length}<section class="who">
				<h2>
					{w().who}{#if sells}<select aria-label={w().show} bind:value={chosen}>
							{#each w().measures.filter(([of]) => priced || (of !== 'value' && of !== 'perClick')) as [of, text] (of)}<option
									value={of}
								>
									{text}
								</option>{/each}
						</select>{/if}
				</h2>
				{#if measure !== 'people' && unplaced > 0}<p class="second soft">
						{w().unplaced(unplaced, measure === 'orders' || measure === 'rate')}
					</p>{/if}
				{#each breakdowns as b (b.of)}
					{@const size = (v: Schemas['Portion']) => sizeOf(v, measure, currency)}
					{@const values = (b.values ?? [])
						.filter((v) => v.people || measure !== 'people')
						.sort((x, y) => size(y) - size(x))}
					{@const few =
						wide.includes(b.of) || b.of === 'weekday' ? values.length : b.of === 'source' ? 15 : 5}
					{@const sum = values.reduce((n, v) => n + v.people, b.other)}
					{@const more = values.slice(few).reduce((n, v) => n + v.people, b.other)}
					<div class={b.by} id={b.by === 'bot' ? 'bots' : undefined}>
						<h3>{w().by[b.of]}</h3>
						<ul>
							{#each values.slice(0, few) as v (v.value)}
								<li class:chosen={filter[b.by]?.includes(v.value)}>
									<i
										class="bar"
										style:width="{(100 * size(v)) / ((values[0] && size(values[0])) || 1)}%"
									></i>
									<button
										type="button"
										disabled={!choose || b.by === 'bot'}
										aria-pressed={choose ? (filter[b.by]?.includes(v.value) ?? false) : undefined}
										onclick={() => choose?.(b.by, v.value)}
									>
										{#if filter[b.by]?.includes(v.value)}<Icon
												name="check"
												size={16}
											/>{/if}{#if b.by === 'os' || b.by === 'platform'}<Glyph
												id={v.value}
												size={16}
											/>{/if}<span class="clip">
											{v.name ? escapeControls(v.name) : valueName(b.by, v.value)}
										</span>
									</button>
									<b>{measured(v)}</b>{#if measure === 'people'}<span class="soft">
											{percent(v.people / sum)}
										</span>{/if}
								</li>
							{/each}
							{#if more}<li>
									<button
										type="button"
										disabled={few >= values.length}
										onclick={() => (wide = [...wide, b.of])}
									>
										{#if few < values.length}<u>{w().moreRows(values.length - few)}</u>{:else}{w()
												.others}{/if}
									</button>{#if measure === 'people'}<b>{number(more)}</b><span class="soft">
											{percent(more / sum)}
										</span>{/if}
								</li>{/if}
						</ul>
					</div>
				{/each}
				{#if !showAll && breakdowns.length < telling.length}<Button
						kind="bare"
						onclick={() => (showAll = true)}
					>
						{w().properties}
					</Button>{/if}
			</section>{/if}

		{#if !shared}
			{#each r.trials ?? [] as t (t.domain + t.slug)}
				<section class="trial">
					<h2>{w().trial(escapeControls(t.title))}</h2>
					{#each t.targets ?? [] as one (one.letter)}
						<p>
							<b>{one.letter}</b><span>{w().of(one.orders, one.clicks)}</span><strong>
								{one.clicks ? `${((100 * one.orders) / one.clicks).toFixed(1)}%` : '–'}
							</strong>
						</p>
					{/each}
					<p><strong>{t.winner ? w().sure(t.winner, t.sure) : w().early(t.missing)}</strong></p>
				</section>
			{/each}
		{/if}
	</div>
</div>
<p class="hint">{w().asOf(moment(r.as_of))}</p>

<style>
	.answer {
		margin-block: 1.75rem;
	}
	.answer h2 {
		padding: 0;
		border: 0;
		font: var(--first);
		text-wrap: balance;
		word-break: keep-all;
	}
	.answer p {
		margin-block: 0.125rem 0.75rem;
	}
	.keys {
		display: flex;
		flex-wrap: wrap;
		gap: 1rem 2rem;
		padding-block: 1rem;
		border-block: 1px solid var(--line);
	}
	.keys dd:not(.second) {
		font: var(--key);
	}
	.keys > div {
		max-width: 10.5rem;
	}
	.keys .end {
		margin-left: auto;
	}
	.keys button {
		min-height: 1.5rem;
		padding: 0;
		border: 0;
		background: none;
		text-align: start;
		text-decoration: underline;
	}
	.up {
		color: var(--accent);
	}
	.columns,
	.columns > div {
		display: grid;
		align-content: start;
		grid-template-columns: minmax(0, 1fr);
		gap: 2.25rem 3rem;
	}
	.columns {
		grid-template-columns: minmax(0, 1fr) 25rem;
		margin-block: 1.75rem;
	}
	.one {
		grid-template-columns: minmax(0, 1fr);
	}
	.one .who {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 20rem), 1fr));
		gap: 0.5rem 3rem;
	}
	.one .who h2,
	.who > :global(button) {
		grid-column: 1 / -1;
	}
	.who > :global(button) {
		justify-self: start;
	}
	table {
		width: 100%;
		border-collapse: collapse;
	}
	thead th,
	section > h2 {
		padding-bottom: 0.5rem;
		border-bottom: 1px solid var(--line);
		font: var(--section);
	}
	thead th:not(:first-child) {
		font: var(--second);
	}
	thead th button {
		display: inline-block;
		height: 1.5rem;
		padding: 0 0 0 0.5rem;
		font: inherit;
		white-space: nowrap;
	}
	thead [aria-sort] button {
		font-weight: 600;
	}
	th {
		position: relative;
		font-weight: 400;
		text-align: start;
	}
	td,
	th:not(:first-child) {
		width: 6rem;
		text-align: end;
	}
	tbody th {
		max-width: 0;
	}
	tfoot th,
	tfoot td {
		padding-block: 0.25rem;
		border-top: 1px solid var(--line);
		font: var(--second);
	}
	tfoot th {
		padding-inline: 0.5rem;
	}
	.bar {
		position: absolute;
		inset: 2px auto 2px 0;
		max-width: 100%;
		border-radius: var(--radius-tag);
		background: var(--tint);
	}
	th button,
	li button {
		position: relative;
		display: flex;
		flex: 1;
		align-items: center;
		gap: 0.5rem;
		min-width: 0;
		max-width: 100%;
		height: 2rem;
		padding-inline: 0.5rem;
		border: 0;
		background: none;
	}
	.rest {
		height: 2rem;
		padding-inline: 0.5rem;
	}
	small {
		white-space: nowrap;
		font: var(--hint);
	}
	.open td {
		text-align: start;
	}
	.open div {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
		min-height: 4.5rem;
		padding: 0.5rem 1rem;
		border-inline-start: 3px solid var(--accent);
	}
	h3 {
		padding-block: 0.75rem 0.375rem;
		border-bottom: 1px solid var(--line);
		font-size: 0.8125rem;
	}
	.who li {
		position: relative;
		display: flex;
		align-items: center;
		gap: 0.75rem;
	}
	.who li b,
	.who li > span {
		position: relative;
		min-width: 2.75rem;
		text-align: end;
	}
	.who:has(.chosen) li:not(.chosen) .bar {
		background: var(--sunk);
	}
	.hours ol {
		display: flex;
		align-items: flex-end;
		gap: 3px;
		height: 9rem;
		margin-top: 1rem;
	}
	.hours li {
		position: relative;
		flex: 1;
		display: flex;
		align-items: flex-end;
		height: 100%;
	}
	.hours button {
		align-items: flex-end;
		height: 100%;
		padding: 0;
	}
	.who h2 {
		display: flex;
		justify-content: space-between;
	}
	select {
		max-width: 10rem;
		border: 0;
		background: none;
		font: var(--second);
	}
	.hours i {
		flex: 1;
		border-radius: 2px 2px 0 0;
		background: color-mix(in srgb, var(--accent) 35%, var(--paper));
	}
	.hours s {
		position: absolute;
		inset-inline: -1px;
		border-top: 2px solid var(--quiet);
	}
	.hours .best {
		background: var(--accent);
	}
	.hours p {
		display: flex;
		justify-content: space-between;
	}
	.trial span {
		flex: 1;
	}
	.trial p {
		display: flex;
		gap: 0.75rem;
		padding-block: 0.5rem;
	}
	@media (min-width: 720px) {
		.phone {
			display: none;
		}
	}
	@media (max-width: 1023px) {
		.columns {
			grid-template-columns: minmax(0, 1fr);
		}
	}
	@media (max-width: 719px) {
		.answer h2 {
			font: 650 1.75rem/2.125rem var(--family);
		}
		.keys {
			gap: 1rem 1.5rem;
		}
		.keys dd:not(.second) {
			font: var(--page);
		}
		.keys .end {
			margin-left: 0;
		}
		.desk {
			display: none;
		}
		td,
		th:not(:first-child) {
			width: 4.5rem;
		}
		th button,
		li button,
		.rest {
			height: 2.5rem;
		}
	}
	@media screen and (max-width: 719px) {
		.clicked tr > :nth-child(2),
		.sold tr > :nth-last-child(2) {
			display: none;
		}
	}
	@media print {
		:global(html) {
			font-size: 11.5px;
		}
		.columns {
			grid-template-columns: minmax(0, 1.7fr) minmax(0, 1fr);
			gap: 1rem 1.5rem;
			margin-block: 0.75rem;
		}
		.hours,
		.trial,
		select,
		th small:not(.bad),
		.answer a,
		.keys .end,
		.who > :global(button),
		.weekday {
			display: none;
		}
		.bar {
			print-color-adjust: exact;
		}
		th button,
		li button {
			height: 1.375rem;
		}
	}
</style>
