<script lang="ts">
	import { onMount, untrack } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { copy } from '../../app/clipboard';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { onReturn } from '../../app/visible';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import Editor from './Editor.svelte';
	import { hereDocument } from '../../text/quote';
	import Guard from './Guard.svelte';
	import History from './History.svelte';
	import Lists from './Lists.svelte';
	import Platforms from './Platforms.svelte';
	import { Rules, type Filter } from './rules.svelte';
	import Trial from './Trial.svelte';
	import TryOut from './TryOut.svelte';
	import { rulesWords as w } from './words';

	/** Delay after typing before the draft is checked, and interval between updates of a trial, in ms. */
	const checkDelay = 300;
	const countDelay = 1500;
	const pollInterval = 2000;

	/** Edges load a new version soon after it was put in force. */
	const loads = (now: Filter) => !!now.current && !now.edges?.some((e) => e.version === now.current);

	let filters: Filter[] | undefined = $state.raw();
	let failed: unknown = $state.raw();
	let rules: Rules | undefined = $state.raw();
	let visit: Schemas['TriedVisit'] = $state.raw({});
	let marked = $state(true);
	let editor: Editor | undefined = $state.raw();
	let showHistory = $state(false);
	/** New rule sets that are not pushed yet. */
	let made: string[] = $state.raw([]);

	const mayPush = session.may('push-filter');
	/** The filter in the address, otherwise the one pushed last, except the built-in platform. */
	const name = $derived(route.query.get('filter') ?? filters?.find((f) => f.name !== 'platform')?.name ?? '');
	const filter = $derived(rules?.filter);
	const lines = $derived([...new Set((rules?.mistakes ?? []).map((m) => m.line))]);
	/** The platform filter always has a version in force. */
	const canRollBack = $derived(!!filter?.current && (!!filter.history?.length || filter.name !== 'platform'));
	const asked = $derived([
		...new Set([...(rules?.text ?? '').matchAll(/\blists\.([a-z][a-z0-9_]*)/g)].map((m) => m[1] ?? '')),
	]);
	const version = $derived((filter?.newest ?? 0) + (rules?.changed || !filter ? 1 : 0));

	catalog.load();
	onMount(() => {
		if (mayPush) {
			void read();
		}
		const timer = setInterval(() => {
			if (rules?.filter?.canary && !document.hidden) {
				void follow(rules, rules.filter.canary.version);
			} else if (rules?.filter && loads(rules.filter) && !document.hidden) {
				void rules.refresh();
			}
		}, pollInterval);
		const stop = onReturn(
			() =>
				rules?.filter &&
				void (rules.filter.canary ? follow(rules, rules.filter.canary.version) : rules.refresh()),
		);
		return () => {
			clearInterval(timer);
			stop();
		};
	});

	/** Updates a trial, and reports if it was ended automatically or by someone else. */
	async function follow(now: Rules, trial: number) {
		if ((await now.refresh()) && now.filter && !now.filter.canary && !now.busy && now.filter.current !== trial) {
			toasts.show(w().halted(trial));
		}
	}

	async function read() {
		const { data, error } = await settle(api.GET('/v1/filters'));
		filters = data?.filters ?? filters;
		failed = error;
	}

	$effect(() => {
		if (!filters || !name) {
			return;
		}
		const isNew = !filters.some((f) => f.name === name);
		untrack(() => {
			if (rules?.name !== name) {
				rules = new Rules(name, isNew, filters?.map((f) => f.name) ?? []);
				void rules.open();
			}
		});
	});

	$effect(() => {
		const [now, on] = [rules, visit];
		if (now?.text === undefined) {
			return;
		}
		now.keepDraft();
		const timer = setTimeout(() => void now.check(on), checkDelay);
		const counting = setTimeout(() => void now.count(), countDelay);
		return () => {
			clearTimeout(timer);
			clearTimeout(counting);
		};
	});

	/** What the rules match depends on their lists, too. */
	function recheck() {
		void rules?.check(visit);
		void rules?.count();
	}

	function create() {
		const taken = [...(filters ?? []).map((f) => f.name), ...made];
		let fresh = w().newName;
		for (let n = 2; taken.includes(fresh); n++) {
			fresh = `${w().newName}-${n}`;
		}
		made = [...made, fresh];
		route.set({ filter: fresh });
	}

	/** Deploys or rolls back a version. Undo applies to the same rules, even if others are open by then, and
	 * only while they are as this left them. */
	async function go(way: 'canary' | 'all' | 'promote' | 'back', now = rules, seen = now?.filter, confirm?: string) {
		const succeeded = await now?.go(way, seen, confirm);
		if (now !== rules && rules?.filter) {
			// perhaps the same rules, opened again
			void rules.refresh();
		}
		if (!succeeded || !now?.filter) {
			return;
		}
		const made = now.filter;
		if (way === 'back') {
			toasts.show(seen?.canary ? w().ended : w().back(made.current));
		} else {
			toasts.show(way === 'canary' ? w().tried(made.newest) : w().promoted(made.current), () =>
				go('back', now, made),
			);
		}
		if (!seen) {
			// the first version
			await read();
			route.set({ filter: made.name });
		}
	}

	async function copyCommand() {
		if (await copy(`suodi filter push - --canary 5% ${hereDocument(rules?.text?.trimEnd() ?? '')}`)) {
			toasts.show(common().copied);
		}
	}

	async function openVersion(number: number) {
		const source = await rules?.source(number);
		if (rules && source !== undefined) {
			rules.text = source;
		}
	}
</script>

{#if !mayPush}
	<Platforms />
{:else}
	<header>
		<h1>{name || w().create}</h1>
		<Menu label={w().choose} side="left">
			{#snippet face()}<Icon name="down" />{/snippet}
			{#each [...(filters ?? []).map((f) => f.name), ...made.filter((m) => !filters?.some((f) => f.name === m))] as one (one)}
				<button
					type="button"
					aria-current={one === name || undefined}
					onclick={() => route.set({ filter: one })}
				>
					{one}
				</button>
			{/each}
			<button type="button" onclick={create}><Icon name="plus" />{w().create}</button>
			<a href="/rules/platforms"><Icon name="list" />{w().platforms}</a>
		</Menu>
		{#if filter}
			<p class="soft">
				{filter.current
					? w().inForce(
							filter.current,
							w().onEdges(
								(filter.edges ?? []).filter((e) => !e.canary && e.version === filter.current).length,
							),
						)
					: w().notInForce}{#if filter.canary}, {w().onTrial(filter.canary.version)}{:else if filter.staged}, {w().waits(
						filter.staged,
					)}{/if}
			</p>
		{/if}
		<div class="actions">
			{#if rules?.text}<Button kind="bare" icon="command" onclick={copyCommand}>
					{common().copyCommand}
				</Button>{/if}
			{#if filter}<Button kind="tool" onclick={() => (showHistory = true)}>{w().history}</Button>{/if}
		</div>
	</header>

	{#if failed}
		<Note kind="bad">{errorMessage(failed)}</Note><Button onclick={read}>{common().again}</Button>
	{:else if filters && !name}
		<Empty title={w().noRules}><button class="way" type="button" onclick={create}>{w().noRulesHow}</button></Empty>
	{/if}

	{#if rules}
		<div class="columns">
			<div class="panel">
				{#if rules.text !== undefined}
					<div class="head">
						<strong>{rules.changed || !filter ? w().draft(version) : w().version(version)}</strong>
						{#if rules.changed && filter}
							<span class="second">{w().kept}</span>
							<Button kind="bare" onclick={() => rules?.discard()}>{w().discard}</Button>
						{/if}
						<span class="rest"></span>
						{#if filter?.current}
							<button
								type="button"
								class="marks"
								aria-pressed={marked}
								onclick={() => (marked = !marked)}
							>
								{w().marks(filter.current)}
							</button>
						{/if}
						<Button kind="bare" busy={rules.busy === 'tidy'} onclick={() => rules?.tidy()}>
							{w().tidy}
						</Button>
					</div>
					{#key rules}
						<Editor
							bind:this={editor}
							label={w().draft(version)}
							bind:value={rules.text}
							mistakes={rules.mistakes}
							matches={rules.matches}
							visits={rules.visits}
							against={marked ? rules.inForce : undefined}
							platforms={catalog.platforms.map((p) => ({ id: p.id, name: catalog.name(p.id) }))}
						/>
					{/key}
					{#if rules.conflict}<div class="said">
							<Note title={w().theirs}>
								<button type="button" class="way" onclick={() => void rules?.resume()}>
									{w().reload}
								</button>
							</Note>
						</div>{/if}
					{#if rules.error}<div class="said"><Note kind="bad">{errorMessage(rules.error)}</Note></div>{/if}
					{#each rules.warnings as warning, i (i)}<div class="said">
							<Note>{w().atLine(warning.line)} {warning.message}</Note>
						</div>{/each}
					<div class="foot">
						<span class={['state', { bad: lines.length }]} role="status">
							{#if lines.length}<Icon name="warning" />{w().problems(rules.mistakes.length, lines)}
							{:else if rules.valid}<Icon name="check" />{rules.warnings.length ? w().usable : w().right}
							{:else}{w().checking}{/if}
						</span>
						{#if filter?.canary}<span class="second">{w().decide(filter.canary.version)}</span>
						{:else if !rules.changed}<span class="second">{w().same}</span>{/if}
						<div class="ways">
							{#if !filter?.canary}<Button
									kind="bare"
									disabled={!rules.ready}
									busy={rules.busy === 'all'}
									onclick={() => go('all')}
								>
									{w().useNow}
								</Button>{/if}
							<Button
								kind={filter?.canary ? 'tool' : 'main'}
								disabled={!rules.ready || !!filter?.canary}
								busy={rules.busy === 'canary'}
								onclick={() => go('canary')}
							>
								{w().tryOn()}
							</Button>
						</div>
					</div>
				{:else if filter}
					<p class="said">{w().module}</p>
				{/if}
			</div>
			<aside>
				{#if rules.surprise}
					<Guard
						name={rules.effectiveName}
						surprise={rules.surprise}
						current={filter?.current ?? 0}
						busy={rules.busy}
						version={rules.surprise.way === 'promote'
							? filter?.canary?.version || filter?.staged || version
							: version}
						ontry={rules.text === undefined || filter?.canary ? undefined : () => go('canary')}
						onkeep={() => rules && (rules.surprise = undefined)}
						onshow={rules.surprise.way === 'promote' && rules.changed
							? undefined
							: (line) => editor?.show(line)}
						onconfirm={(typed) => rules?.surprise && go(rules.surprise.way, rules, filter, typed)}
					/>
				{/if}
				{#if filter?.note}<Note>{filter.note}</Note>{/if}
				{#if rules.text !== undefined}
					<TryOut
						bind:visit
						verdict={rules.verdict}
						valid={rules.valid}
						forecast={rules.forecast}
						busy={rules.busy === 'recent'}
						onrecent={() => void rules?.check(visit, true)}
					/>
				{/if}
				{#each asked as list (list)}<Lists name={list} onchange={recheck} />{/each}
				{#if filter?.canary}
					<Trial {filter} busy={rules.busy} onpromote={() => go('promote')} onback={() => go('back')} />
				{:else if filter && (filter.staged || canRollBack)}
					<div class="back">
						{#if filter.staged}<Button
								kind="second"
								busy={rules.busy === 'promote'}
								onclick={() => go('promote')}
							>
								{w().useNow}
							</Button>{/if}
						{#if canRollBack}<Button
								kind="tool"
								icon="undo"
								busy={rules.busy === 'back'}
								onclick={() => go('back')}
							>
								{filter.history?.length
									? w().returnTo(filter.history.at(-1) ?? 0)
									: w().withdraw(filter.current)}
							</Button>{/if}
					</div>
				{/if}
			</aside>
		</div>
		<History {name} bind:open={showHistory} onopen={openVersion} />
	{/if}
{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 0.75rem;
		margin-bottom: 0.75rem;
	}
	.actions {
		display: flex;
		gap: 0.75rem;
		margin-inline-start: auto;
	}
	.columns {
		display: grid;
		grid-template-columns: minmax(0, 1fr) 28rem;
		align-items: start;
		gap: 2rem;
	}
	.panel {
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	.head,
	.foot {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 0.75rem;
		min-height: 3rem;
		padding: 0.375rem 0.75rem 0.375rem 1rem;
		border-bottom: 1px solid var(--line);
	}
	.foot {
		min-height: 3.75rem;
		border: 0;
		border-top: 1px solid var(--line);
	}
	.rest,
	.foot .state {
		flex: 1;
	}
	.state {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-width: 10rem;
	}
	.ways {
		display: flex;
		gap: 0.5rem;
	}
	.marks {
		min-height: 2rem;
		padding: 0 0.625rem;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		background: none;
	}
	.marks[aria-pressed='true'] {
		border-color: var(--accent);
		background: var(--tint);
	}
	.said {
		padding: 0.5rem 1rem;
	}
	aside {
		display: grid;
		gap: 1.25rem;
	}
	.back {
		display: flex;
		gap: 0.5rem;
	}
	button.way {
		padding: 0;
		border: 0;
		background: none;
		text-decoration: underline;
	}
	@media (max-width: 1099px) {
		.columns {
			grid-template-columns: minmax(0, 1fr);
		}
	}
	@media (max-width: 719px) {
		header .soft {
			flex-basis: 100%;
			order: 1;
		}
		.actions > :global(:first-child) {
			display: none;
		}
		.ways {
			width: 100%;
		}
		.ways > :global(:last-child) {
			flex: 1;
		}
		.marks {
			min-height: 2.75rem;
		}
	}
</style>
