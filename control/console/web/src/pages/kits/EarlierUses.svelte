<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import { escapeControls, listed, moment } from '../../text/format';
	import type { Use } from './kit';
	import { kitWords as w } from './words';

	/** What templates have made before, which can be removed again. */
	interface Props {
		uses: Use[];
		onundo: (use: Use) => void;
	}
	let { uses, onundo }: Props = $props();
</script>

<section>
	<h2>{w().earlier}</h2>
	<ul>
		{#each uses as use (use.id)}
			{@const slugs = (use.links ?? []).map((link) => link.slug)}
			<li>
				<span>
					{escapeControls(use.kit.title)}<br />
					<span class="second">{moment(use.created_at)} · {listed(slugs)}</span>
				</span>
				<Button icon="trash" label={`${w().remove}: ${use.kit.title}`} onclick={() => onundo(use)}>
					{w().remove}
				</Button>
			</li>
		{/each}
	</ul>
</section>

<style>
	li {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 1rem;
	}
	section {
		max-width: 48rem;
		margin-top: 1.75rem;
	}
	li {
		justify-content: space-between;
		padding-block: 0.625rem;
		border-top: 1px solid var(--line);
	}
</style>
