<script lang="ts">
	import { sentence } from '../../api/problem';
	import { escapeControls, number } from '../../text/format';
	import { outcomes } from './counts';
	import type { Choice, Import } from './job.svelte';
	import { importWords as w } from './words';

	/** What becomes of the rows, or has become of them: their counts, and the first few. */
	interface Props {
		report: Import;
		imported: boolean;
		conflict: Choice['conflict'];
	}
	let { report, imported, conflict }: Props = $props();

	const names = $derived(imported ? w() : { ...w(), updated: w().willUpdate, skipped: w().willSkip });
</script>

<section>
	<h2>{imported ? w().became : w().becomes}</h2>
	<dl>
		{#each outcomes as outcome (outcome)}
			{#if report[outcome] || outcome === 'created'}
				<div class={outcome}>
					<dt>{names[outcome]}</dt>
					<dd>{number(report[outcome])}</dd>
				</div>
			{/if}
		{/each}
	</dl>
	{#each report.rule_sets ?? [] as set (set.filter)}
		<p>{w().ruleSet(set.rows, set.domain, set.filter)} {w().ruleSetOutcomes[set.outcome]}</p>
		{#each set.warnings ?? [] as warning (warning)}
			<p class="warn">{escapeControls(sentence(warning))}</p>
		{/each}
	{/each}
	{#each report.understood ?? [] as note, index (index)}
		<p class="second">{escapeControls(sentence(note))}</p>
	{/each}
	{#if report.ignored?.length}
		<p class="second">{w().ignored(report.ignored.map(escapeControls).join(', '))}</p>
	{/if}
</section>
{#if report.samples?.length}
	<section>
		<h2>{w().first}</h2>
		<ol>
			{#each report.samples as sample (sample.row)}
				{@const labels = [sample.title, ...(sample.tags ?? [])].filter(Boolean)}
				<li>
					<strong class="clip">{escapeControls(`${sample.domain}/${sample.slug}`)}</strong>
					<span class="clip soft">{escapeControls(sample.url)}</span>
					<span class="clip">{escapeControls(labels.join(' · '))}</span>
					<span class="second" class:warn={sample.found === 'other' || sample.found === 'deleted'}>
						{sample.found === 'other' && !imported ? w().conflicting[conflict] : w().found[sample.found]}
					</span>
				</li>
			{/each}
		</ol>
	</section>
{/if}

<style>
	section {
		margin-top: 1.75rem;
	}
	dl {
		display: flex;
		flex-wrap: wrap;
		gap: 0.75rem 3rem;
		margin-block: 0.5rem;
	}
	dl div {
		display: flex;
		flex-direction: column-reverse;
	}
	dt {
		color: var(--soft);
	}
	dd {
		font: var(--key);
	}
	.failed dd {
		color: var(--bad);
	}
	ol {
		margin-top: 0.5rem;
		border-top: 1px solid var(--line);
	}
	ol li {
		display: grid;
		grid-template-columns: minmax(0, 1fr) minmax(0, 1.5fr) minmax(0, 1fr) 9rem;
		gap: 1rem;
		padding-block: 0.625rem;
		border-bottom: 1px solid var(--line);
	}
	ol li > :last-child {
		text-align: end;
	}
	@media (max-width: 719px) {
		ol li {
			grid-template-columns: auto minmax(0, 1fr);
			gap: 0 0.75rem;
		}
	}
</style>
