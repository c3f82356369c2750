<script lang="ts">
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import type { Job } from './change';
	import { editedIn, fieldName, show } from '../../subjects/link/fields';
	import { linksWords as w } from '../../subjects/link/listWords';

	/** A bulk change, link by link: its preview or, from the preview of undoing it, what it did. */
	let { job, past = false }: { job: Job; past?: boolean } = $props();

	const shownWarnings = 5;

	const unreached = $derived((job.reaches_nobody ?? 0) + (job.reaches_some ?? 0));
	const changes = $derived(job.changes ?? []);
</script>

<section aria-live="polite">
	{#if !past}<strong>{job.changed ? w().changes(job.changed) : w().nothing}</strong>{/if}
	{#if !past && unreached}
		<Note title={w().unreached(job.reaches_nobody ?? 0, job.reaches_some ?? 0)}>
			{#each (job.warnings ?? []).slice(0, shownWarnings) as warning (warning.link)}
				{escapeControls(warning.link)} · {warning.field === 'url' ? w().newURL : fieldName(warning.field)}
				{warning.text}<br />
			{/each}
			{#if unreached > shownWarnings}{w().andMore(unreached - shownWarnings)}{/if}
		</Note>
	{/if}
	<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
	<ul tabindex="0" aria-label={w().preview}>
		{#each changes as change, i (i)}
			<li>
				<strong class="clip">{escapeControls(change.title || change.link)}</strong>
				{#each change.changes ?? [] as field (field.field)}
					{@const [before, after] = past ? [field.after, field.before] : [field.before, field.after]}
					{@const edited = editedIn(field.field, before, after)}
					<span class="second">
						<span class="soft">{fieldName(field.field)}</span>
						{#if edited}<ins>{edited}</ins>{:else}<del>{show(field.field, before)}</del> →
							<ins>{show(field.field, after)}</ins>{/if}
					</span>
				{:else}
					<span class="second clip">{escapeControls(change.url)}</span>
				{/each}
			</li>
		{/each}
		{#if job.changed > changes.length && changes.length}<li class="second">
				{w().andMore(job.changed - changes.length)}
			</li>{/if}
	</ul>
	{#if past && job.skipped}<p class="second">{w().since(job.skipped)}</p>{/if}
	{#if job.failed && !past}
		<p class="bad">{w().cannot(job.failed)}</p>
		<ul>
			{#each (job.problems ?? []).slice(0, 5) as problem, i (i)}<li class="second">
					{escapeControls(problem.link)}: {escapeControls(problem.text)}
				</li>{/each}
		</ul>
	{/if}
</section>

<style>
	ul {
		margin-top: 0.5rem;
		max-height: 20rem; /* cuts a link in half, which shows that there are more */
		overflow: auto;
	}
	li {
		display: grid;
		padding-block: 0.5rem;
		border-top: 1px solid var(--line);
	}
	ins {
		color: var(--ink);
		text-decoration: none;
	}
</style>
