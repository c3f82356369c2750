<script lang="ts">
	import { onMount } from 'svelte';
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { copy } from '../../app/clipboard';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { keepFresh } from '../../app/visible';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Note from '../../parts/Note.svelte';
	import State from '../../parts/State.svelte';
	import { day, escapeControls, number } from '../../text/format';
	import { linkFrom, postOf, type Week } from '../../subjects/week/week';
	import { accessOf, byName } from '../../subjects/group/groups';
	import CopyDialog from './CopyDialog.svelte';
	import Tabs from '../../subjects/group/Tabs.svelte';
	import { careWords as w } from '../../subjects/group/words';

	type Group = Schemas['CareBody'];
	type Care = 'revive' | 'migrate' | 'close';

	const kinds = { new: 'paused', active: 'live', quiet: 'soon', silent: 'ended' } as const;

	let groups: Group[] | undefined = $state.raw();
	let weeks: Week[] = $state.raw([]);
	let codes: Schemas['LiveCodeBody'][] = $state.raw([]);
	let error: unknown = $state.raw();
	let noWeek = $state(false);
	/** Text that the browser refused to copy. */
	let uncopied: { title: string; text: string } | undefined = $state.raw();

	const inbox = $derived((groups ?? []).filter((g) => g.suggest));

	async function read() {
		const [care, programme, live] = await Promise.all([
			settle(api.GET('/v1/care')),
			settle(api.GET('/v1/weeks')),
			settle(api.GET('/v1/live-codes')),
		]);
		groups = care.data ? byName(care.data.groups ?? []) : groups;
		weeks = programme.data?.weeks ?? weeks;
		codes = live.data?.live_codes ?? codes;
		error = care.error ?? programme.error ?? live.error;
	}
	onMount(() => keepFresh(() => void read()));

	/** The text of the current entry, or of the next one today, with the group's own link. Weeks that are for the group come first. */
	function textFor(group: Group): string | undefined {
		const [first] = weeks
			.filter((week) => week.open && week.domain === group.domain)
			.flatMap((week) =>
				(week.entries ?? []).map((entry) => ({
					entry,
					url: week.short_url,
					own: week.for?.includes(group.from),
					begins: Date.parse(entry.begins ?? ''),
				})),
			)
			.filter(({ begins }) => begins && begins < new Date().setHours(24, 0, 0, 0)) // past entries have no begin
			.sort((a, b) => Number(b.own) - Number(a.own) || a.begins - b.begins);
		return first && postOf(first.entry, linkFrom(first.url, group.from));
	}

	/** The invitation for a group's members: to the next live code, or to their own, which shows another
	 * group. */
	function invitationFor(group: Group): string {
		const own = codes.find((c) => c.domain === group.domain && c.slug === group.slug);
		const to =
			codes.find((c) => c.domain === group.domain && c.slug === own?.next && accessOf(c) === 'open') ?? own;
		return w().invitation(to?.title ?? '', linkFrom(to?.short_url ?? '', group.from));
	}

	async function note(group: Group, care: Care) {
		const path = { domain: group.domain, slug: group.slug, slot: group.slot };
		const { error: wrong } = await settle(
			api.PATCH('/v1/live-codes/{domain}/{slug}/slots/{slot}', {
				params: { path, header: { 'Idempotency-Key': onceKey() } },
				body: { care },
			}),
		);
		await read();
		error = wrong ?? error;
		return !wrong;
	}

	/** Copies a text for a group, or shows it if that fails. */
	async function give(group: Group, text: string) {
		if (await copy(text)) {
			toasts.show(w().copied(group.name));
		} else {
			uncopied = { title: group.name, text };
		}
	}

	async function post(group: Group) {
		const text = textFor(group);
		noWeek = !text;
		if (text) {
			await give(group, text);
			if (group.suggest && session.may('update-live-slot')) {
				await note(group, 'revive');
			}
		}
	}

	async function retire(group: Group, care: Care) {
		if (care === 'migrate') {
			await give(group, invitationFor(group));
		}
		if ((await note(group, care)) && care === 'close') {
			toasts.show(w().closed(group.name));
		}
	}
</script>

<Tabs />
<h1>{w().title}</h1>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if noWeek}<Note>{w().noWeek}</Note>{/if}
{#if groups?.length === 0}<Empty title={w().none}>{w().noneHow}</Empty>{/if}
{#if groups?.length}
	<p class="soft">{w().how}</p>
	<h2>{w().inbox}</h2>
	{#each inbox as group (group.domain + group.from)}
		<article>
			<p>
				<strong>{escapeControls(group.name)}</strong>
				<State kind={kinds[group.activity]}>{w().activity[group.activity]}</State>
			</p>
			{#if group.suggest}<p>{w().advice[group.suggest]}</p>{/if}
			{#if session.may('update-live-slot')}
				<div class="ways">
					<Button kind={group.suggest === 'revive' ? 'main' : 'tool'} icon="copy" onclick={() => post(group)}>
						{w().text}
					</Button>
					{#if group.suggest === 'migrate'}<Button kind="main" onclick={() => retire(group, 'migrate')}>
							{w().migrate}
						</Button>{/if}
					{#if group.suggest === 'close'}<Button kind="main" onclick={() => retire(group, 'close')}>
							{w().close}
						</Button>{/if}
				</div>
			{/if}
		</article>
	{:else}
		<p class="soft">{w().calm}</p>
	{/each}
	<h2>{w().all}</h2>
	<ul>
		{#each groups as group (group.domain + group.from)}
			<li>
				<div>
					<strong>{escapeControls(group.name)}</strong>
					<State kind={kinds[group.activity]}>{w().activity[group.activity]}</State><br />
					<span class="second">
						{escapeControls(group.title)}{group.title ? ' · ' : ''}{w().clicks(
							number(group.clicks),
							number(group.usual),
						)}
					</span>
					{#if group.done}
						<br /><span class="second">
							{w().did[group.done.care]}, {w().done(
								day(group.done.at),
								number(group.done.before),
								number(group.done.after),
								group.done.over,
							)}
						</span>
					{/if}
				</div>
				<Button kind="bare" icon="copy" label={w().textOf(group.name)} onclick={() => post(group)}>
					{w().text}
				</Button>
			</li>
		{/each}
	</ul>
{/if}
{#if uncopied}<CopyDialog {...uncopied} how={w().uncopied} onclose={() => (uncopied = undefined)} />{/if}

<style>
	h2 {
		margin-block: 1.5rem 0.5rem;
	}
	article {
		display: grid;
		gap: 0.5rem;
		max-width: 44rem;
		margin-bottom: 0.75rem;
		padding: 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	ul {
		max-width: 44rem;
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
</style>
