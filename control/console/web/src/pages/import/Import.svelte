<script lang="ts">
	import { errorMessage, sentence } from '../../api/problem';
	import { handover } from '../../app/handover';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import { templates } from '../../catalog/templates.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import Road from '../../parts/Road.svelte';
	import { fieldName } from '../../subjects/link/fields';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import Columns from './Columns.svelte';
	import FileChooser from './FileChooser.svelte';
	import FileStatus from './FileStatus.svelte';
	import { Job, type Choice, type Import } from './job.svelte';
	import Options from './Options.svelte';
	import OtherDomain from './OtherDomain.svelte';
	import Outcome from './Outcome.svelte';
	import RowMessages from './RowMessages.svelte';
	import Verify from './Verify.svelte';
	import { importWords as w } from './words';

	let job: Job | undefined = $state.raw();
	let openService: string | undefined = $state();
	const choice: Choice = $state({ domain: '', conflict: 'fail', twins: {}, map: {}, template: '', tags: [] });

	const report = $derived(job?.result ?? job?.preview);
	/** The number of links that the import would create or change. */
	const changes = $derived((job?.preview?.created ?? 0) + (job?.preview?.updated ?? 0));
	const changesRules = $derived(
		job?.preview?.rule_sets?.some((set) => set.outcome === 'created' || set.outcome === 'updated') ?? false,
	);

	catalog.load();
	templates.load();
	openFile(handover.table);
	handover.table = undefined;

	function openFile(file: File | undefined): void {
		if (file) {
			job = new Job(file);
			choose({ twins: {}, map: {} });
		}
	}

	/** Changes the choice, and previews the import with it. */
	function choose(change: Partial<Choice>): void {
		Object.assign(choice, change);
		void preview();
	}

	async function preview(): Promise<void> {
		await job?.look($state.snapshot(choice));
	}

	async function run(earlier?: Import): Promise<void> {
		await job?.run($state.snapshot(choice), earlier);
	}

	function matchColumn(column: string, field: string): void {
		choice.map[column] = field;
		void preview();
	}

	function chooseTwin(otherDomain: string, ownDomain: string): void {
		choice.twins[otherDomain] = ownDomain;
		void preview();
	}

	/** Says why no row can be read with the columns as they were understood. */
	function columnProblem(columns: NonNullable<Import['columns']>): string {
		const fields = columns.map((column) => column.field);
		const repeated = fields.find((field, index) => field && fields.indexOf(field) !== index);
		if (repeated) {
			return w().twice(fieldName(repeated));
		}
		return fields.includes('url') ? w().unnamed : w().match;
	}
</script>

<header>
	<h1>{w().title}</h1>
	<p class="soft">{w().how}</p>
</header>

{#if !job}
	<FileChooser bind:service={openService} onfile={openFile} />
{:else}
	<FileStatus {job} onchooseanother={() => (job = undefined)} />
	{#if job.error}
		<div class="note"><Note kind="bad">{errorMessage(job.error)}</Note></div>
	{/if}

	{#if job.result?.status === 'done'}
		<section class="done">
			<Road kind="folded" />
			<h2>{w().done(job.result.created + job.result.updated)}</h2>
			<p class="soft">{w().again}</p>
		</section>
	{:else if job.earlier && !job.busy}
		<div class="note">
			<Note title={w().resume(w().rows(job.earlier.rows))}>{w().stoppedHow}</Note>
			<Button kind="second" onclick={() => run(job?.earlier)}>{w().goOn}</Button>
		</div>
	{/if}

	{#if report}
		{#if report.columns && !report.rows && report.reason}
			<div class="note"><Note title={columnProblem(report.columns)}>{w().matchHow}</Note></div>
		{:else if report.reason}
			<div class="note">
				<Note kind="bad" title={report.status === 'failed' ? w().failedAt : w().stopped}>
					{escapeControls(sentence(report.reason))}
				</Note>
			</div>
		{/if}
		{#if job.preview?.columns && !job.result}
			<Columns
				columns={job.preview.columns}
				matched={choice.map}
				stuck={!!job.preview.reason}
				onmatch={matchColumn}
			/>
		{/if}
		<Outcome {report} imported={!!job.result} conflict={choice.conflict} />
		<RowMessages one={report} file={job.file.name} title={w().bad} />
	{/if}

	{#if !choice.domain}
		{#each job.elsewhere as other (other.domain)}
			<OtherDomain
				one={other}
				to={choice.twins[other.domain] ?? ''}
				busy={job.busy !== ''}
				onchoose={job.result ? undefined : (domain) => chooseTwin(other.domain, domain)}
			/>
		{/each}
	{/if}
	{#if job.result?.status === 'done'}
		{@const oldDomain = job.elsewhere[0]?.domain ?? ''}
		<Verify
			file={job.file}
			{choice}
			from={oldDomain}
			edge={catalog.main?.base_url ?? ''}
			domain={choice.domain || (choice.twins[oldDomain] ?? '')}
		/>
	{/if}

	{#if job.preview && !job.result}
		<Options {choice} onchange={choose} />
		<div class="foot" data-foot>
			{#if !changes && !changesRules && !job.busy}<span class="soft">{w().nothing}</span>{/if}
			<Button
				kind="main"
				large
				disabled={(!changes && !changesRules) || job.busy === 'look'}
				busy={job.busy === 'import'}
				onclick={() => run()}
			>
				{changesRules && !changes ? w().goWithRules : w().go(changes)}
			</Button>
		</div>
	{:else if job.result && session.may('list-links')}
		<div class="foot"><Button kind="main" href="/links">{w().see}</Button></div>
	{:else if job.error && !job.busy}
		<div class="foot"><Button onclick={preview}>{common().again}</Button></div>
	{/if}
{/if}

<style>
	header {
		margin-bottom: 1.25rem;
	}
	section,
	.note {
		margin-top: 1.75rem;
	}
	.note {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 1rem;
	}
	.done {
		display: grid;
		gap: 0.25rem;
	}
	.foot {
		display: flex;
		align-items: center;
		gap: 1rem;
		margin-top: 1.75rem;
	}
	@media (max-width: 719px) {
		.foot[data-foot] {
			position: fixed;
			z-index: 3;
			inset: auto 0 0;
			flex-direction: column;
			align-items: stretch;
			gap: 0.25rem;
			padding: 0.75rem var(--margin) max(0.75rem, env(safe-area-inset-bottom));
			border-top: 1px solid var(--line);
			background: var(--card);
		}
	}
</style>
