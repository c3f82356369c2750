<script lang="ts">
	import { onMount } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { download } from '../../app/download.svelte';
	import { linkPath } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { keepFresh } from '../../app/visible';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Note from '../../parts/Note.svelte';
	import { day, escapeControls } from '../../text/format';
	import { zoneName } from '../../text/zone';
	import Tabs from '../../subjects/group/Tabs.svelte';
	import Send from '../../subjects/week/Send.svelte';
	import { todayWords } from '../../subjects/week/todayWords';
	import Edit from './Edit.svelte';
	import { byName } from '../../subjects/group/groups';
	import { groupsOf, postIn, sameEntry, timeOf, type Shown, type Week } from '../../subjects/week/week';
	import { weekWords as w } from '../../subjects/week/words';

	let weeks: Week[] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let editing: Week | 'new' | undefined = $state.raw();
	/** An existing schedule was just changed. */
	let changed = $state(false);
	let sending: { week: Week; entry: Shown } | undefined = $state.raw();

	async function read() {
		const { data, error: wrong } = await settle(api.GET('/v1/weeks'));
		weeks = data?.weeks ?? weeks;
		error = wrong;
		sending = sending && sameEntry(weeks ?? [], sending);
	}
	onMount(() => keepFresh(() => void read()));

	/** Groups where entries are posted, each with a link of its own. */
	let groups: Schemas['CareBody'][] = $state.raw([]);
	function firstTheirs(week: Week) {
		const of = groupsOf(week, groups);
		return [...of.groups, ...of.others];
	}
	if (session.may('list-care')) {
		void settle(api.GET('/v1/care')).then(({ data }) => (groups = byName(data?.groups ?? [])));
	}

	const today = (week: Week) => (week.entries ?? []).filter((e) => e.today);
	/** The days or date, and hours, in the domain's time zone. */
	const when = (e: Shown) =>
		`${e.date ? day(e.date) : (e.days ?? []).map((d) => w().days[d]).join(' ')} ${timeOf(e)}`;

	async function calendar(week: Week) {
		const { data, error: wrong } = await settle(
			api.GET('/v1/weeks/{domain}/{slug}/calendar', {
				params: { path: { domain: week.domain, slug: week.slug } },
				parseAs: 'blob',
			}),
		);
		error = wrong;
		if (data) {
			download(data as unknown as Blob, `${week.slug}.ics`);
		}
	}
</script>

<Tabs />
<header>
	<h1>{w().title}</h1>
	{#if session.may('create-link') && !editing}<div class="actions">
			<Button kind={weeks?.length ? 'tool' : 'main'} icon="plus" onclick={() => (editing = 'new')}>
				{w().add}
			</Button>
		</div>{/if}
</header>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if editing}
	<Edit
		week={editing === 'new' ? undefined : editing}
		ondone={(saved = false) => {
			changed = saved && editing !== 'new';
			editing = undefined;
			scrollTo(0, 0); // the form was longer than the list
			void read();
		}}
	/>
{:else}
	{#if changed && groups.length}<Note>{w().told} <a class="way" href="/groups">{w().check}</a></Note>{/if}
	{#if weeks?.length === 0}<Empty title={w().none}>{w().noneHow}</Empty>{/if}
	{#each weeks ?? [] as week (week.short_url)}
		<section>
			<h2>
				{#if week.whole}<a href={linkPath(week.domain, week.slug)}>
						{escapeControls(week.title || week.slug)}
					</a>{:else}{escapeControls(week.title || week.slug)}{/if}
			</h2>
			<p class="second">
				{week.short_url}{#if week.for?.length}<br />{w().groups(week.for.length)}{/if}
			</p>
			{#if !week.open}<Note>{w().closed}</Note>{/if}
			<h3>{w().today}</h3>
			{#each today(week) as entry (entry.entry)}
				{@const to = groupsOf(week, groups).groups}
				<article>
					<p><strong>{escapeControls(entry.title)}</strong> <span class="second">{timeOf(entry)}</span></p>
					<p class="text">{escapeControls(entry.post)}</p>
					{#if to.length && to.every((group) => postIn(entry, group))}
						<ul>
							{#each to as group (group.from)}{@const post = postIn(entry, group)}
								<li>
									{escapeControls(group.name)}{#if post}<span class="second">
											{todayWords().post(post)}
										</span>{/if}
								</li>{/each}
						</ul>
					{:else}
						<div class="ways">
							<Button kind="main" onclick={() => (sending = { week, entry })}>
								{todayWords().posts}
							</Button>
						</div>
					{/if}
				</article>
			{:else}
				<p class="soft clip">{w().quiet} {week.url}</p>
			{/each}
			<ul>
				{#each (week.entries ?? []).filter((e) => !e.today) as entry (entry.entry)}
					<li>
						<div>
							<strong>{escapeControls(entry.title)}</strong><br /><span class="second">
								{when(entry)}{entry.begins ? '' : ` · ${w().over}`}
							</span>
						</div>
						<Button
							kind="bare"
							label={`${todayWords().send}: ${entry.title}`}
							onclick={() => (sending = { week, entry })}
						>
							{todayWords().send}
						</Button>
					</li>
				{/each}
			</ul>
			{#if today(week).length}<p class="second clip">{w().otherwise(week.url)}</p>{/if}
			<p class="second">{w().zone(zoneName(week.time_zone))}</p>
			{#if week.whole}
				<div class="ways">
					{#if session.may('update-link')}<Button onclick={() => (editing = week)}>{w().edit}</Button>{/if}
					<Button icon="download" onclick={() => calendar(week)}>{w().calendar}</Button>
				</div>
			{/if}
		</section>
	{/each}
{/if}
{#if sending}<Send
		{...sending}
		when={when(sending.entry)}
		groups={firstTheirs(sending.week)}
		choose
		onchange={read}
		onclose={() => (sending = undefined)}
	/>{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 1rem;
	}
	.actions {
		margin-inline-start: auto;
	}
	section {
		max-width: 44rem;
		margin-block: 1.75rem;
	}
	h2 a {
		text-decoration: none;
	}
	h3 {
		margin-block: 1rem 0.5rem;
		font: inherit;
		font-weight: 650;
	}
	article {
		display: grid;
		gap: 0.5rem;
		margin-bottom: 0.75rem;
		padding: 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	.text {
		white-space: pre-wrap;
		overflow-wrap: anywhere;
	}
	ul {
		margin-block: 0.75rem;
		border-top: 1px solid var(--line);
	}
	li {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 0.5rem 1rem;
		padding-block: 0.625rem;
		border-bottom: 1px solid var(--line);
	}
	.ways {
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
	}
	section > .ways {
		margin-top: 0.75rem;
	}
</style>
