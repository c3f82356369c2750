<script lang="ts">
	import { onMount } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { keepWork, recallWork } from '../../app/draft';
	import { session } from '../../app/session.svelte';
	import { keepFresh } from '../../app/visible';
	import Button from '../../parts/Button.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import Road from '../../parts/Road.svelte';
	import { day, escapeControls, moment, number, percent, weekday } from '../../text/format';
	import { toField } from '../../text/local';
	import { all as amounts } from '../../text/money';
	import { partnerNoticeWords } from '../../text/partnerNoticeWords';
	import { editPath, slotPath } from '../../subjects/group/groups';
	import { replaceWords } from '../../subjects/group/replaceWords';
	import { careWords, groupWords } from '../../subjects/group/words';
	import { top, totals } from '../../subjects/clicks/stats';
	import {
		linkFrom,
		postIn,
		postOf,
		sameEntry,
		timeOf,
		type Group,
		type Shown,
		type Week,
	} from '../../subjects/week/week';
	import { choresOf, emptyAgenda, postKey, readAgenda } from '../../subjects/week/chores';
	import Send from '../../subjects/week/Send.svelte';
	import { todayWords as w } from '../../subjects/week/todayWords';

	/** What somebody who runs groups does each morning, one thing after the other. */
	const dayAgo = (days: number) => toField(new Date(Date.now() - days * 86_400_000)).slice(0, 10);

	let agenda = $state.raw(emptyAgenda);
	let loaded = $state(false);
	let error: unknown = $state.raw();
	let yesterday: { people: number; before: number; best?: { name: string; n: number } } | undefined = $state.raw();
	let sold: Schemas['Sum'] | undefined = $state.raw();
	let sending: { week: Week; entry: Shown; groups: Group[]; first: number } | undefined = $state.raw();

	const { weeks, undecided } = $derived(agenda);
	const { entries, posts, due, quiet, all, left } = $derived(choresOf(agenda));
	const expiring = $derived(due.filter(({ slot }) => !slot.crowded));
	const crowded = $derived(due.filter(({ slot }) => slot.crowded));
	/** The next thing to do has the one filled button. */
	const first = $derived(
		posts.find((p) => !p.done)?.key ?? (due.length ? 'code' : quiet.length ? 'quiet' : 'partner'),
	);
	const upcoming = $derived(
		weeks
			.filter((week) => week.open)
			.flatMap((week) =>
				(week.entries ?? []).filter((e) => e.begins && !e.today).map((entry) => ({ week, entry })),
			)
			.sort((a, b) => Date.parse(a.entry.begins ?? '') - Date.parse(b.entry.begins ?? ''))[0],
	);

	async function read() {
		({ agenda, complete: loaded, error } = await readAgenda(agenda));
		sending = sending ? { ...sending, ...sameEntry(weeks, sending) } : interrupted();
		if (session.may('get-click-totals')) {
			const day = (ago: number) => ({ from: dayAgo(ago), to: dayAgo(ago) });
			const found = await Promise.all([
				totals({}, day(1)),
				totals({}, day(8)),
				top({}, day(1), 'source', 1),
			]).catch(() => undefined);
			const best = found?.[2].values?.[0];
			yesterday = found && {
				people: found[0].people,
				before: found[1].people,
				...(best ? { best: { name: best.name || best.value, n: best.people } } : {}),
			};
			sold = (await settle(api.GET('/v1/results', { params: { query: day(1) } }))).data?.now;
		}
	}
	onMount(() => keepFresh(() => void read()));

	/** The group that a post is being sent to is kept, as a phone reloads the page while one is in the chat app. */
	const workName = `${session.me?.id} post`;
	const keepPlace = (group: Group | undefined) =>
		keepWork(workName, sending && group && { day: dayAgo(0), key: postKey(sending.entry, group) });

	function interrupted(): typeof sending {
		const kept = recallWork<{ day: string; key: string }>(workName);
		const isKept = (entry: Shown, group: Group) =>
			kept?.day === dayAgo(0) && kept.key === postKey(entry, group) && !postIn(entry, group);
		return entries
			.map(({ week, entry, groups }) => ({
				week,
				entry,
				groups,
				first: groups.findIndex((g) => isKept(entry, g)),
			}))
			.find((one) => one.first >= 0);
	}

	/** Begins to send, and looks whether a colleague is faster. */
	function send(what: NonNullable<typeof sending>) {
		sending = what;
		void read();
	}
</script>

{#snippet result()}
	{#if yesterday}
		{@const { people, before, best } = yesterday}
		<a class="yesterday" href="/results?days=yesterday">
			<span>
				<strong>{w().yesterday}</strong>
				{w().visits(number(people))}{#if before}{' '}<span class="soft">
						{w().change(
							`${people >= before ? '+' : ''}${percent((people - before) / before)}`,
							weekday(new Date(Date.now() - 8 * 86_400_000)),
						)}
					</span>{/if}
				{#if sold?.orders}<br />{w().orders(sold.orders, amounts(sold.values))}{/if}
			</span><Icon name="next" />
		</a>
		{#if !left && best}<p>{w().best(escapeControls(best.name), best.n)}</p>{/if}
	{/if}
{/snippet}

{#snippet row(entry: Shown, group: Group, onsend: () => void)}
	{@const post = postIn(entry, group)}
	<li>
		<div>
			<strong class={{ soft: post }}>{escapeControls(group.name)}</strong><br /><span class="second">
				{post ? w().post(post) : escapeControls(group.title)}
			</span>
		</div>
		{#if post && !post.skipped}<Icon name="check" />{:else}<Button
				kind={postKey(entry, group) === first ? 'main' : post ? 'bare' : 'tool'}
				onclick={onsend}
			>
				{w().send}
			</Button>{/if}
	</li>
{/snippet}

<article>
	<header>
		<h1>{w().title}</h1>
		<span class="soft">{w().date(day(new Date()), weekday(new Date()))}</span>{#if left}<strong class="left">
				{w().left(left)}
			</strong>{/if}
	</header>
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#if loaded}
		<Road kind="steps" done={all - left} of={all} />
		{#if !left}<h2 class="done">{w().done}</h2>{/if}
		{#each entries as { week, entry, groups: to, others, empty } (week.short_url + entry.entry)}
			<section>
				<h2>
					{w().posts}
					<span class="second">{escapeControls(entry.title)} <span class="whole">{timeOf(entry)}</span></span>
				</h2>
				<p class="text">{escapeControls(postOf(entry, linkFrom(week.short_url, '')))}</p>
				<ul>
					{#each to as group, i (group.from)}{@render row(entry, group, () =>
							send({ week, entry, groups: to, first: i }),
						)}{/each}
				</ul>
				{#if empty}<p class="second soft">{w().empty(empty)}</p>{/if}
				{#if others.length}
					<details>
						<summary>{w().others(others.length)}</summary>
						<ul>
							{#each others as group (group.from)}{@render row(entry, group, () =>
									send({ week, entry, groups: [group], first: 0 }),
								)}{/each}
						</ul>
					</details>
				{/if}
			</section>
		{:else}
			<p class="soft">{w().noPost} <a class="way" href="/groups/week">{w().plan}</a></p>
		{/each}
		{#if expiring.length}
			<section>
				<h2>{w().codes}</h2>
				<ul>
					{#each expiring as { code, slot }, i (code.domain + code.slug + slot.id)}
						<li>
							<div>
								<strong>{escapeControls(slot.name ?? '')}</strong><br /><span class="warn">
									{slot.state !== 'open'
										? groupWords()[slot.state]
										: slot.ends
											? groupWords().until(moment(slot.ends))
											: replaceWords().left(slot.left ?? 0)}
								</span>
							</div>
							<Button kind={first === 'code' && i === 0 ? 'main' : 'tool'} href={slotPath(code, slot)}>
								{slot.url ? groupWords().replace : groupWords().first}
							</Button>
						</li>
					{/each}
				</ul>
			</section>
		{/if}
		{#if crowded.length}
			<section>
				<h2>{w().spares}</h2>
				<ul>
					{#each crowded as { code, slot }, i (code.domain + code.slug + slot.id)}
						{@const kind = first === 'code' && !expiring.length && i === 0 ? 'main' : 'tool'}
						<li>
							<div>
								<strong>{escapeControls(slot.name ?? '')}</strong><br /><span class="warn">
									{w().crowded(slot.left)}
								</span>
							</div>
							{#if session.may('update-link')}
								<Button {kind} href={editPath(code)}>{w().addSpare}</Button>
							{:else}
								<Button {kind} href={slotPath(code, slot)}>{groupWords().replace}</Button>
							{/if}
						</li>
					{/each}
				</ul>
			</section>
		{/if}
		{#if quiet.length}
			<section>
				<h2>{w().quiet}</h2>
				<ul>
					{#each quiet as group, i (group.domain + group.from)}
						{@const post =
							entries.find((e) => e.groups.includes(group)) ??
							entries.find((e) => e.week.domain === group.domain) ??
							(upcoming?.week.domain === group.domain ? upcoming : undefined)}
						<li>
							<div>
								<strong>{escapeControls(group.name)}</strong><br /><span class="second">
									{careWords().clicks(number(group.clicks), number(group.usual))}
								</span>
							</div>
							{#if group.suggest === 'revive' && post}<Button
									kind={first === 'quiet' && i === 0 ? 'main' : 'tool'}
									onclick={() => send({ ...post, groups: [group], first: 0 })}
								>
									{w().wake}
								</Button>
							{:else}<Button kind={first === 'quiet' && i === 0 ? 'main' : 'tool'} href="/groups/care">
									{w().see}
								</Button>{/if}
						</li>
					{/each}
				</ul>
			</section>
		{/if}
		{#if undecided.length}
			<section>
				<h2>{w().commissions}</h2>
				<ul>
					{#each undecided as p, i (p.partner)}
						<li>
							<div>
								<strong>{escapeControls(p.title)}</strong><br /><span class="warn">
									{partnerNoticeWords().waiting(p.undecided ?? 0)}
								</span>
							</div>
							<Button
								kind={first === 'partner' && i === 0 ? 'main' : 'tool'}
								href="/customers/partners/{p.partner}?month={p.undecided_from}"
							>
								{partnerNoticeWords().review}
							</Button>
						</li>
					{/each}
				</ul>
			</section>
		{/if}
		{@render result()}
		{#if !left && upcoming}<p>
				<strong>{w().next}</strong>
				{escapeControls(upcoming.entry.title)}
				<span class="soft">{day(upcoming.entry.begins ?? '')} {timeOf(upcoming.entry)}</span>
			</p>{/if}
	{/if}
</article>
{#if sending}<Send
		{...sending}
		when={timeOf(sending.entry)}
		onchange={read}
		onbegin={keepPlace}
		onclose={() => {
			sending = undefined;
			keepPlace(undefined);
		}}
	/>{/if}

<style>
	article {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1.25rem;
		max-width: 40rem;
		margin-inline: auto;
	}
	header {
		display: flex;
		flex-wrap: wrap;
		white-space: nowrap;
		align-items: baseline;
		gap: 0.625rem;
	}
	.left {
		margin-inline-start: auto;
	}
	.done {
		font: var(--key);
	}
	.text {
		margin-block: 0.75rem;
		white-space: pre-wrap;
		overflow-wrap: anywhere;
	}
	section h2 {
		padding-bottom: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
	li {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
		min-height: 3.375rem;
		padding-block: 0.25rem;
		border-bottom: 1px solid var(--line);
	}
	li > :global(:is(a, button)) {
		flex: none;
		min-width: 6rem;
	}
	li > :global(svg) {
		color: var(--accent);
	}
	.warn {
		color: var(--warn);
		font: var(--second);
	}
	summary {
		padding-block: 0.75rem;
	}
	.yesterday {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: 2.75rem;
		text-decoration: none;
	}
	.yesterday :global(svg) {
		flex: none;
		margin-inline-start: auto;
	}
</style>
