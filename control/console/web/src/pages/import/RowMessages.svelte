<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import { escapeControls } from '../../text/format';
	import type { Import } from './job.svelte';
	import { importWords as w } from './words';

	/** Messages about single rows, with a download of all of them. */
	let { one, file, title }: { one: Import; file: string; title: string } = $props();
</script>

{#if one.problems?.length}
	<section>
		<div class="title">
			<h2>{title}</h2>
			<Button icon="download" href={`/v1/imports/${one.id}/rows?format=csv`} download={`${file}-rows.csv`}>
				{w().download}
			</Button>
		</div>
		<ol>
			{#each one.problems.slice(0, 20) as problem, i (i)}
				<li>
					<span class="soft whole">{w().row} {problem.row}</span><strong class="clip">
						{escapeControls(problem.slug ?? '')}
					</strong><span class:bad={problem.failed}>{escapeControls(problem.text)}</span>
				</li>
			{/each}
		</ol>
	</section>
{/if}

<style>
	section {
		width: 100%;
		margin-top: 1.75rem;
	}
	.title {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
	}
	ol {
		margin-top: 0.5rem;
		border-top: 1px solid var(--line);
	}
	li {
		display: grid;
		grid-template-columns: 5rem 10rem minmax(0, 1fr);
		gap: 1rem;
		padding-block: 0.625rem;
		border-bottom: 1px solid var(--line);
		overflow-wrap: anywhere;
	}
	@media (max-width: 719px) {
		li {
			grid-template-columns: auto minmax(0, 1fr);
			gap: 0 0.75rem;
		}
		li > :last-child {
			grid-column: 1 / -1;
		}
	}
</style>
