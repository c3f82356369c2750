<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { catalog } from '../../catalog/catalog.svelte';
	import { escapeControls, listed, number } from '../../text/format';
	import { replayWords as w } from './replayWords';
	import { outcome } from './words';

	/** Which answers to the requests of a log would change. */
	let { report }: { report: Schemas['ReplayReport'] } = $props();

	const change = (before = '', after = '') => `${outcome(before)} → ${outcome(after)}`;
</script>

{#snippet row(name: string, count: number | undefined, detail = '')}
	<li>
		<span class="clip">{escapeControls(name)}</span>
		{#if count !== undefined}<strong>{number(count)}</strong>{/if}
		{#if detail}<span class="hint clip">{escapeControls(detail)}</span>{/if}
	</li>
{/snippet}

<p role="status">
	<strong>{report.changed ? w().differ(report.changed, report.lines) : w().same(report.lines)}</strong>
</p>
{#if report.lacking?.length}<p class="hint">{w().lacks(listed(report.lacking))}</p>{/if}
{#if report.skipped}<p class="hint">{w().skipped(report.skipped, report.first_skipped ?? 1)}</p>{/if}
{#if report.visits > report.lines}<p class="hint">{w().sampled(report.visits)}</p>{/if}
<ul>
	{#each report.by_answer ?? [] as { name, lines } (name)}
		{@const [before, after] = name.split('→')}
		{@render row(change(before, after), lines)}
	{/each}
</ul>
<h3>{w().byRule}</h3>
<ul>
	{#each report.rules ?? [] as rule (rule)}
		{@render row(rule.name, rule.changed, w().ofRule(rule.decided, rule.fuel))}
	{/each}
</ul>
{#if report.changed}
	<h3>{w().byApp}</h3>
	<ul>
		{#each report.by_app ?? [] as app (app)}{@render row(catalog.name(app.name), app.lines)}{/each}
	</ul>
	<h3>{w().byLink}</h3>
	<ul>
		{#each report.by_link ?? [] as link (link)}{@render row(link.name, link.lines)}{/each}
	</ul>
	<h3>{w().examples}</h3>
	<ul>
		{#each report.examples ?? [] as example (example)}
			{@const where = [w().atLine(example.line), example.link, catalog.name(example.platform)]}
			{@render row(change(example.before, example.after), undefined, listed(where))}
		{/each}
	</ul>
{/if}

<style>
	h3 {
		margin-top: 0.5rem;
	}
	li {
		display: grid;
		grid-template-columns: minmax(0, 1fr) auto;
		column-gap: 0.75rem;
		padding-block: 0.375rem;
		border-top: 1px solid var(--line);
	}
	.hint {
		grid-column: 1 / -1;
	}
</style>
