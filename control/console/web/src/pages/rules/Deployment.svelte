<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import type { Filter, Rules, Way } from './rules.svelte';
	import Trial from './Trial.svelte';
	import { rulesWords as w } from './words';

	/** What can be done with the versions that are pushed: end a trial, use a waiting version, or go back. */
	interface Props {
		filter: Filter;
		busy: Rules['busy'];
		ondeploy: (way: Way) => Promise<void>;
	}
	let { filter, busy, ondeploy }: Props = $props();

	const previousVersion = $derived(filter.history?.at(-1));
	/** The platform filter always has a version in force, so its only one cannot be withdrawn. */
	const canRollBack = $derived(!!filter.current && (previousVersion !== undefined || filter.name !== 'platform'));
</script>

{#if filter.canary}
	<Trial {filter} {busy} onpromote={() => ondeploy('promote')} onback={() => ondeploy('back')} />
{:else if filter.staged || canRollBack}
	<div class="back">
		{#if filter.staged}
			<Button kind="second" busy={busy === 'promote'} onclick={() => ondeploy('promote')}>{w().useNow}</Button>
		{/if}
		{#if canRollBack}
			<Button kind="tool" icon="undo" busy={busy === 'back'} onclick={() => ondeploy('back')}>
				{previousVersion === undefined ? w().withdraw(filter.current) : w().returnTo(previousVersion)}
			</Button>
		{/if}
	</div>
{/if}

<style>
	.back {
		display: flex;
		gap: 0.5rem;
	}
</style>
