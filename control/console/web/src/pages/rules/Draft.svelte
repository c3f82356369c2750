<script lang="ts">
	import { errorMessage } from '../../api/problem';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import Editor from './Editor.svelte';
	import type { Rules, Way } from './rules.svelte';
	import { rulesWords as w } from './words';

	/** The editor, with what the server says about the draft and the buttons that deploy it. */
	interface Props {
		rules: Rules;
		/** The version that the text has, or will get. */
		version: number;
		ondeploy: (way: Way) => Promise<void>;
	}
	let { rules, version, ondeploy }: Props = $props();

	let editor: Editor | undefined = $state.raw();
	let marksChanges = $state(true);

	const filter = $derived(rules.filter);
	const trial = $derived(filter?.canary);
	const wrongLines = $derived([...new Set(rules.mistakes.map((mistake) => mistake.line))]);
	const platforms = $derived(catalog.platforms.map(({ id }) => ({ id, name: catalog.name(id) })));

	export function showLine(line: number): void {
		editor?.show(line);
	}
</script>

<div class="panel">
	{#if rules.text !== undefined}
		<div class="head">
			<strong>{rules.changed || !filter ? w().draft(version) : w().version(version)}</strong>
			{#if rules.changed && filter}
				<span class="second">{w().kept}</span>
				<Button kind="bare" onclick={() => rules.discard()}>{w().discard}</Button>
			{/if}
			<span class="rest"></span>
			{#if filter?.current}
				<button
					type="button"
					class="marks"
					aria-pressed={marksChanges}
					onclick={() => (marksChanges = !marksChanges)}
				>
					{w().marks(filter.current)}
				</button>
			{/if}
			<Button kind="bare" busy={rules.busy === 'tidy'} onclick={() => rules.tidy()}>{w().tidy}</Button>
		</div>
		{#key rules}
			<Editor
				bind:this={editor}
				label={w().draft(version)}
				bind:value={rules.text}
				mistakes={rules.mistakes}
				matches={rules.matches}
				visits={rules.visits}
				against={marksChanges ? rules.inForce : undefined}
				{platforms}
			/>
		{/key}
		{#if rules.conflict}
			<div class="said">
				<Note title={w().theirs}>
					<button type="button" class="way" onclick={() => void rules.resume()}>{w().reload}</button>
				</Note>
			</div>
		{/if}
		{#if rules.error}
			<div class="said"><Note kind="bad">{errorMessage(rules.error)}</Note></div>
		{/if}
		{#each rules.warnings as warning, index (index)}
			<div class="said"><Note>{w().atLine(warning.line)} {warning.message}</Note></div>
		{/each}
		<div class="foot">
			<span class="state" class:bad={wrongLines.length} role="status">
				{#if wrongLines.length}
					<Icon name="warning" />{w().problems(rules.mistakes.length, wrongLines)}
				{:else if rules.valid}
					<Icon name="check" />{rules.warnings.length ? w().usable : w().right}
				{:else}
					{w().checking}
				{/if}
			</span>
			{#if trial}
				<span class="second">{w().decide(trial.version)}</span>
			{:else if !rules.changed}
				<span class="second">{w().same}</span>
			{/if}
			<div class="ways">
				{#if !trial}
					<Button
						kind="bare"
						disabled={!rules.ready}
						busy={rules.busy === 'all'}
						onclick={() => ondeploy('all')}
					>
						{w().useNow}
					</Button>
				{/if}
				<Button
					kind={trial ? 'tool' : 'main'}
					disabled={!rules.ready || !!trial}
					busy={rules.busy === 'canary'}
					onclick={() => ondeploy('canary')}
				>
					{w().tryOn()}
				</Button>
			</div>
		</div>
	{:else if filter}
		<p class="said">{w().module}</p>
	{/if}
</div>

<style>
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
	button.way {
		padding: 0;
		border: 0;
		background: none;
		text-decoration: underline;
	}
	@media (max-width: 719px) {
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
