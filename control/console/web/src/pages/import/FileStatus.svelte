<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import { escapeControls } from '../../text/format';
	import { rowCount } from './counts';
	import type { Job } from './job.svelte';
	import { importWords as w } from './words';

	/** The chosen file: what it was recognised as, or how far its import has come. */
	interface Props {
		job: Job;
		onchooseanother: () => void;
	}
	let { job, onchooseanother }: Props = $props();

	const activity = $derived(job.busy === 'look' ? w().reading : w().importing);

	function status(): string {
		if (job.busy) {
			return job.progress ? `${activity} · ${w().rows(rowCount(job.progress))}` : activity;
		}
		const report = job.result ?? job.preview;
		if (!report?.format) {
			return '';
		}
		const format = w().formats[report.format] ?? report.format.replace('-', ' ').toUpperCase();
		return w().recognised(format, w().rows(rowCount(report)));
	}
</script>

<div class="file">
	<div>
		<strong>{escapeControls(job.file.name)}</strong>
		<p class="second" role="status">{status()}</p>
	</div>
	{#if job.busy === 'import'}
		<Button onclick={() => job.stop()}>{w().stop}</Button>
	{:else if !job.busy}
		<Button onclick={onchooseanother}>{w().other}</Button>
	{/if}
</div>
{#if job.busy}
	<progress max={job.file.size || 1} value={job.progress?.bytes ?? undefined} aria-label={activity}></progress>
{/if}

<style>
	.file > :first-child {
		/* names of files have no spaces */
		flex: 1 1 10rem;
		min-width: 0;
		overflow-wrap: anywhere;
	}
	.file {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
		padding: 0.875rem 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	progress {
		width: 100%;
		height: 3px;
		margin-top: 0.5rem;
		accent-color: var(--accent);
	}
</style>
