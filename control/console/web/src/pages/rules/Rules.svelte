<script lang="ts">
	import { onMount, untrack } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage, sentence } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls, moment } from '../../text/format';
	import Deployment from './Deployment.svelte';
	import Draft from './Draft.svelte';
	import Guard from './Guard.svelte';
	import Header from './Header.svelte';
	import History from './History.svelte';
	import Lists from './Lists.svelte';
	import Platforms from './Platforms.svelte';
	import Replay from './Replay.svelte';
	import { Rules, type Way } from './rules.svelte';
	import TryOut from './TryOut.svelte';
	import { watch } from './watch';
	import { rulesWords as w } from './words';

	/** The delays after typing before the draft is checked, and before its matches are counted, in ms. */
	const checkDelay = 300;
	const countDelay = 1500;

	const mayPush = session.may('push-filter');

	/** The names of the stored filters. They are undefined until they are loaded. */
	let storedNames: string[] | undefined = $state.raw();
	/** The names of new rule sets, which need not be pushed yet. */
	let createdNames: string[] = $state.raw([]);
	let error: unknown = $state.raw();
	let rules: Rules | undefined = $state.raw();
	let visit: Schemas['TriedVisit'] = $state.raw({});
	let draft: Draft | undefined = $state.raw();
	let historyOpen = $state(false);

	/** The filter in the address is open, or else the one pushed last, except for the built-in platform filter. */
	const name = $derived(route.query.get('filter') ?? storedNames?.find((stored) => stored !== 'platform') ?? '');
	const names = $derived([...new Set([...(storedNames ?? []), ...createdNames])]);
	const filter = $derived(rules?.filter);
	const draftVersion = $derived((filter?.newest ?? 0) + (rules?.changed || !filter ? 1 : 0));
	/** The lists that the draft refers to. */
	const listNames = $derived.by(() => {
		const references = (rules?.text ?? '').matchAll(/\blists\.([a-z][a-z0-9_]*)/g);
		return [...new Set([...references].map(([, list = '']) => list))];
	});

	catalog.load();
	onMount(() => {
		if (mayPush) {
			void readNames();
		}
		return watch(() => rules);
	});

	$effect(() => {
		const stored = storedNames;
		if (!stored || !name) {
			return;
		}
		untrack(() => {
			if (rules?.name !== name) {
				rules = new Rules(name, !stored.includes(name), stored);
				void rules.open();
			}
		});
	});

	$effect(() => {
		const edited = rules;
		const triedVisit = visit;
		if (edited?.text === undefined) {
			return;
		}
		edited.keepDraft();
		const checkTimer = setTimeout(() => void edited.check(triedVisit), checkDelay);
		const countTimer = setTimeout(() => void edited.count(), countDelay);
		return () => {
			clearTimeout(checkTimer);
			clearTimeout(countTimer);
		};
	});

	async function readNames(): Promise<void> {
		const answer = await settle(api.GET('/v1/filters'));
		storedNames = answer.data?.filters?.map((stored) => stored.name) ?? storedNames;
		error = answer.error;
	}

	/** Checks the draft again after a list has changed, because what the rules match depends on their lists. */
	function recheck(): void {
		void rules?.check(visit);
		void rules?.count();
	}

	function create(): void {
		let freeName = w().newName;
		for (let suffix = 2; names.includes(freeName); suffix++) {
			freeName = `${w().newName}-${suffix}`;
		}
		createdNames = [...createdNames, freeName];
		route.set({ filter: freeName });
	}

	/** Deploys or rolls back a version. Undo applies to the same rules, even if others are open by then, and only while
	 * they are as this left them. */
	async function deploy(way: Way, target = rules, before = target?.filter, typedName?: string): Promise<void> {
		const succeeded = await target?.go(way, before, typedName);
		if (target !== rules && rules?.filter) {
			// The open rules may be the same filter, opened again.
			void rules.refresh();
		}
		const after = target?.filter;
		if (!succeeded || !after) {
			return;
		}
		if (way === 'back') {
			toasts.show(before?.canary ? w().ended : w().back(after.current));
		} else {
			const message = way === 'canary' ? w().tried(after.newest) : w().promoted(after.current);
			toasts.show(message, () => deploy('back', target, after));
		}
		if (!before) {
			// The first version makes the filter, perhaps under a name that its text has set.
			await readNames();
			route.set({ filter: after.name });
		}
	}

	async function openVersion(version: number): Promise<void> {
		const source = await rules?.source(version);
		if (rules && source !== undefined) {
			rules.text = source;
		}
	}
</script>

{#if !mayPush}
	<Platforms />
{:else}
	<Header {name} {names} {filter} draft={rules?.text} oncreate={create} onhistory={() => (historyOpen = true)} />

	{#if error}
		<Note kind="bad">{errorMessage(error)}</Note>
		<Button onclick={readNames}>{common().again}</Button>
	{:else if storedNames && !name}
		<Empty title={w().noRules}><button class="way" type="button" onclick={create}>{w().noRulesHow}</button></Empty>
	{/if}

	{#if rules}
		<div class="columns">
			<Draft bind:this={draft} {rules} version={draftVersion} ondeploy={deploy} />
			<aside>
				{#if rules.surprise}
					{@const promotes = rules.surprise.way === 'promote'}
					{@const goesBack = rules.surprise.way === 'back'}
					{@const waitingVersion = filter?.canary?.version || filter?.staged || draftVersion}
					{@const nextVersion = promotes ? waitingVersion : draftVersion}
					<Guard
						name={rules.effectiveName}
						surprise={rules.surprise}
						current={filter?.current ?? 0}
						busy={rules.busy}
						version={goesBack ? (filter?.history?.at(-1) ?? 0) : nextVersion}
						ontry={rules.text === undefined || filter?.canary || goesBack
							? undefined
							: () => deploy('canary')}
						onkeep={() => rules && (rules.surprise = undefined)}
						onshow={promotes && rules.changed ? undefined : (line) => draft?.showLine(line)}
						onconfirm={(typed) => rules?.surprise && deploy(rules.surprise.way, rules, filter, typed)}
					/>
				{/if}
				{#if filter?.halted}
					<Note kind="bad" title={w().wasHalted(filter.halted.version, moment(filter.halted.at))}>
						{escapeControls(sentence(filter.halted.reason))}
					</Note>
				{/if}
				{#if filter?.current && !filter.chain && !filter.bound.links && !filter.bound.domains?.length}
					<Note>{w().runsNowhere}</Note>
				{/if}
				{#if filter?.note}<Note>{filter.note}</Note>{/if}
				{#if rules.text !== undefined}
					<TryOut
						bind:visit
						verdict={rules.verdict}
						valid={rules.valid}
						hasMistakes={rules.mistakes.length > 0}
						forecast={rules.forecast}
						busy={rules.busy === 'recent'}
						onrecent={() => void rules?.check(visit, true)}
					/>
				{/if}
				{#each listNames as listName (listName)}
					{@const holdsParts = new RegExp(`user_agent\\s+in\\s+lists\\.${listName}\\b`).test(
						rules.text ?? '',
					)}
					<Lists name={listName} {holdsParts} onchange={recheck} />
				{/each}
				{#if filter}
					<Deployment {filter} busy={rules.busy} ondeploy={deploy} />
				{/if}
				{#if rules.text !== undefined}
					{#key rules}<Replay name={rules.effectiveName} source={rules.text} valid={rules.valid} />{/key}
				{/if}
			</aside>
		</div>
		<History {name} bind:open={historyOpen} onopen={openVersion} />
	{/if}
{/if}

<style>
	.columns {
		display: grid;
		grid-template-columns: minmax(0, 1fr) 28rem;
		align-items: start;
		gap: 2rem;
	}
	aside {
		display: grid;
		gap: 1.25rem;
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
</style>
