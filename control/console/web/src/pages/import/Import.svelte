<script lang="ts">
	import { errorMessage, sentence } from '../../api/problem';
	import { handover } from '../../app/handover';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import { templates } from '../../catalog/templates.svelte';
	import Button from '../../parts/Button.svelte';
	import Fold from '../../parts/Fold.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import Road from '../../parts/Road.svelte';
	import Segments from '../../parts/Segments.svelte';
	import Tags from '../../parts/Tags.svelte';
	import { common } from '../../text/common';
	import { escapeControls, listed, number } from '../../text/format';
	import Choice from '../../parts/Choice.svelte';
	import { fieldName } from '../../subjects/link/fields';
	import { Job, type Choice as Choices, type Import } from './job.svelte';
	import OtherDomain from './OtherDomain.svelte';
	import RowMessages from './RowMessages.svelte';
	import Verify from './Verify.svelte';
	import { importWords as w } from './words';

	let job: Job | undefined = $state.raw();
	let over = $state(false);
	let service: string | undefined = $state();
	const choice: Choices = $state({ domain: '', conflict: 'fail', twins: {}, map: {}, template: '', tags: [] });

	const shown = $derived(job?.result ?? job?.preview);
	const counts = ['created', 'updated', 'unchanged', 'skipped', 'failed'] as const;
	const rows = (one: Import) => w().rows(counts.reduce((n, name) => n + one[name], 0));
	/** What two columns are. */
	const again = $derived(
		shown?.columns?.map((c) => c.field).find((field, i, all) => field && all.indexOf(field) !== i),
	);
	const changes = $derived((job?.preview?.created ?? 0) + (job?.preview?.updated ?? 0));
	const format = (one: Import) => w().formats[one.format] ?? one.format.replace('-', ' ').toUpperCase();

	/** Fields that a column can have. */
	const fields = $derived<[string, string][]>([
		['', w().unused],
		['short_url', w().short],
		...[
			'url',
			'slug',
			'title',
			'tags',
			'campaign',
			'not_before',
			'not_after',
			'quota',
			'fallback_url',
			'note',
			'space',
			'external_id',
		].map((name): [string, string] => [name, fieldName(name)]),
	]);

	catalog.load();
	templates.load();

	function take(file: File | undefined) {
		if (file) {
			[choice.twins, choice.map] = [{}, {}];
			job = new Job(file);
			void job.look({ ...choice });
		}
	}

	take(handover.table);
	handover.table = undefined;

	function dropped(event: DragEvent) {
		event.preventDefault();
		over = false;
		take(event.dataTransfer?.files[0]);
	}
</script>

<header>
	<h1>{w().title}</h1>
	<p class="soft">{w().how}</p>
</header>

{#if !job}
	<div class="start">
		<!-- svelte-ignore a11y_no_static_element_interactions -->
		<div
			class={['drop', { over }]}
			ondragover={(event) => {
				event.preventDefault();
				over = true;
			}}
			ondragleave={() => (over = false)}
			ondrop={dropped}
		>
			<Road kind="half" />
			<h2>{w().drop}</h2>
			<p class="soft">{w().any}</p>
			<label class="choose">
				{w().choose}<input
					class="visually-hidden"
					type="file"
					data-import
					onchange={(event) => take(event.currentTarget.files?.[0])}
				/>
			</label>
		</div>
		<section>
			<h2>{w().where}</h2>
			<ul class="services">
				{#each w().services as [name, how] (name)}
					<li>
						<button
							type="button"
							aria-expanded={service === name}
							onclick={() => (service = service === name ? undefined : name)}
						>
							{name}<Icon name={service === name ? 'down' : 'next'} size={16} />
						</button>
						{#if service === name}<p class="soft">{how}</p>{/if}
					</li>
				{/each}
			</ul>
		</section>
	</div>
{:else}
	<div class="file">
		<div>
			<strong>{escapeControls(job.file.name)}</strong>
			<p class="second" role="status">
				{#if job.busy}{job.busy === 'look' ? w().reading : w().importing}{job.progress
						? ` · ${rows(job.progress)}`
						: ''}
				{:else if shown?.format}{w().recognised(format(shown), rows(shown))}{/if}
			</p>
		</div>
		{#if job.busy === 'import'}<Button onclick={() => job?.stop()}>{w().stop}</Button>
		{:else if !job.busy}<Button onclick={() => (job = undefined)}>{w().other}</Button>{/if}
	</div>
	{#if job.busy}<progress
			max={job.file.size || 1}
			value={job.progress?.bytes ?? undefined}
			aria-label={job.busy === 'look' ? w().reading : w().importing}
		></progress>{/if}
	{#if job.error}<div class="note"><Note kind="bad">{errorMessage(job.error)}</Note></div>{/if}

	{#if job.result?.status === 'done'}
		<section class="done">
			<Road kind="folded" />
			<h2>{w().done(job.result.created + job.result.updated)}</h2>
			<p class="soft">{w().again}</p>
		</section>
	{:else if job.earlier && !job.busy}
		<div class="note">
			<Note title={w().resume(w().rows(job.earlier.rows))}>{w().stoppedHow}</Note><Button
				kind="second"
				onclick={() => job?.run({ ...choice }, job.earlier)}
			>
				{w().goOn}
			</Button>
		</div>
	{/if}

	{#if shown}
		{#if shown.columns && !shown.rows && shown.reason}<div class="note">
				<Note
					title={again
						? w().twice(fieldName(again))
						: shown.columns.some((c) => c.field === 'url')
							? w().unnamed
							: w().match}
				>
					{w().matchHow}
				</Note>
			</div>
		{:else if shown.reason}<div class="note">
				<Note kind="bad" title={shown.status === 'failed' ? w().failedAt : w().stopped}>
					{escapeControls(sentence(shown.reason))}
				</Note>
			</div>{/if}
		{#if job.preview?.columns && !job.result}
			<section>
				<Fold
					title={w().columns}
					summary={listed(job.preview.columns.filter((c) => !c.field).map((c) => c.name))}
					open={!!job.preview.reason || Object.keys(choice.map).length > 0}
				>
					<ul class="columns">
						{#each job.preview.columns as column, i (i)}
							<li>
								<Choice
									label={escapeControls(
										column.name.replace(/^column (\d+)$/, (_, n: string) => w().nth(n)),
									)}
									options={fields}
									bind:value={
										() => (choice.map[column.name] ?? column.field ?? '').replace(/^-$/, ''),
										(field) => {
											choice.map[column.name] = field || '-';
											void job?.look($state.snapshot(choice));
										}
									}
								/>
								<span class="second clip">{escapeControls(column.sample ?? '')}</span>
							</li>
						{/each}
					</ul>
				</Fold>
			</section>
		{/if}
		<section>
			<h2>{job.result ? w().became : w().becomes}</h2>
			<dl>
				{#each counts as name (name)}
					{#if shown[name] || name === 'created'}<div class={name}>
							<dt>{w()[name]}</dt>
							<dd>{number(shown[name])}</dd>
						</div>{/if}
				{/each}
			</dl>
			{#each shown.understood ?? [] as note, i (i)}<p class="second">{escapeControls(sentence(note))}</p>{/each}
			{#if shown.ignored?.length}<p class="second">
					{w().ignored(shown.ignored.map(escapeControls).join(', '))}
				</p>{/if}
		</section>
		{#if shown.samples?.length}
			<section>
				<h2>{w().first}</h2>
				<ol>
					{#each shown.samples as row (row.row)}
						<li>
							<strong class="clip">{escapeControls(`${row.domain}/${row.slug}`)}</strong>
							<span class="clip soft">{escapeControls(row.url)}</span>
							<span class="clip">
								{escapeControls([row.title, ...(row.tags ?? [])].filter(Boolean).join(' · '))}
							</span>
							<span class={['second', { warn: row.found === 'other' || row.found === 'deleted' }]}>
								{w().found[row.found]}
							</span>
						</li>
					{/each}
				</ol>
			</section>
		{/if}
		<RowMessages one={shown} file={job.file.name} title={w().bad} />
	{/if}

	{#if !choice.domain}
		{#each job.elsewhere as one (one.domain)}
			<OtherDomain
				{one}
				to={choice.twins[one.domain] ?? ''}
				busy={job.busy !== ''}
				onchoose={job.result
					? undefined
					: (domain) => {
							choice.twins[one.domain] = domain;
							void job?.look({ ...choice });
						}}
			/>
		{/each}
	{/if}
	{#if job.result?.status === 'done'}
		<Verify
			file={job.file}
			{choice}
			from={job.elsewhere[0]?.domain ?? ''}
			edge={catalog.main?.base_url ?? ''}
			domain={choice.domain || (choice.twins[job.elsewhere[0]?.domain ?? ''] ?? '')}
		/>
	{/if}

	{#if job.preview && !job.result}
		<section class="choices">
			<div>
				<strong>{w().conflict}</strong>
				<Segments
					label={w().conflict}
					bind:value={
						() => choice.conflict,
						(value) => {
							choice.conflict = value as 'fail';
							void job?.look({ ...choice });
						}
					}
					options={Object.entries(w().conflicts)}
				/>
			</div>
			<label>
				<strong>{w().domain}</strong>
				<select
					bind:value={
						() => choice.domain,
						(value) => {
							choice.domain = value;
							void job?.look({ ...choice });
						}
					}
				>
					<option value="">{w().domainOwn}</option>
					{#each catalog.domains as domain (domain.name)}<option value={domain.name}>
							{domain.name}
						</option>{/each}
				</select>
				<span class="second">{w().domainHow}</span>
			</label>
			<Tags
				label={w().tags}
				bind:value={
					() => choice.tags,
					(tags) => {
						choice.tags = tags;
						void job?.look($state.snapshot(choice));
					}
				}
			/>
			{#if templates.all.length}<Choice
					label={w().template}
					options={[
						['', w().noTemplate],
						...templates.options,
						...templates.utm.map((t): [string, string] => [t.name, `UTM: ${t.title || t.name}`]),
					]}
					bind:value={
						() => choice.template,
						(name) => {
							choice.template = name;
							void job?.look($state.snapshot(choice));
						}
					}
				/>{/if}
		</section>
		<div class="foot" data-foot>
			{#if !changes && !job.busy}<span class="soft">{w().nothing}</span>{/if}
			<Button
				kind="main"
				large
				disabled={!changes || job.busy === 'look'}
				busy={job.busy === 'import'}
				onclick={() => job?.run({ ...choice })}
			>
				{w().go(changes)}
			</Button>
		</div>
	{:else if job.result && session.may('list-links')}
		<div class="foot"><Button kind="main" href="/links">{w().see}</Button></div>
	{:else if job.error && !job.busy}
		<div class="foot"><Button onclick={() => job?.look({ ...choice })}>{common().again}</Button></div>
	{/if}
{/if}

<style>
	.columns {
		display: grid;
		grid-template-columns: repeat(auto-fill, minmax(14rem, 1fr));
		gap: 1rem;
	}
	.columns li {
		display: grid;
		gap: 0.25rem;
		min-width: 0;
	}
	header {
		margin-bottom: 1.25rem;
	}
	.start section {
		margin-top: 0;
	}
	.start {
		display: grid;
		grid-template-columns: minmax(0, 37.5rem) minmax(0, 1fr);
		gap: 2.25rem 4.5rem;
	}
	.drop {
		display: grid;
		place-content: center;
		justify-items: start;
		gap: 0.5rem;
		min-height: 20rem;
		padding: 1.75rem;
		border: 1px dashed var(--edge);
		border-radius: var(--radius-panel);
	}
	.over {
		border-color: var(--accent);
		background: var(--tint);
	}
	.choose {
		display: grid;
		place-items: center;
		min-height: 3rem;
		margin-top: 0.75rem;
		padding-inline: 1.25rem;
		border-radius: var(--radius-large);
		background: var(--accent);
		color: var(--on-accent);
		font-weight: 600;
		cursor: pointer;
	}
	.choose:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	.services {
		margin-top: 0.5rem;
		border-top: 1px solid var(--line);
	}
	.services li {
		border-bottom: 1px solid var(--line);
	}
	.services button {
		display: flex;
		align-items: center;
		justify-content: space-between;
		width: 100%;
		min-height: 2.75rem;
		padding: 0;
		border: 0;
		background: none;
		font-weight: 600;
	}
	.services p {
		padding-bottom: 0.75rem;
	}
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
	.choices {
		display: grid;
		grid-template-columns: repeat(2, minmax(0, 1fr));
		gap: 1.25rem 2.25rem;
		max-width: 60rem;
	}
	.choices strong {
		display: block;
		margin-bottom: 0.375rem;
		font-weight: 600;
	}
	select {
		width: 100%;
		height: var(--field);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	.foot {
		display: flex;
		align-items: center;
		gap: 1rem;
		margin-top: 1.75rem;
	}
	@media (max-width: 1023px) {
		.start,
		.choices {
			grid-template-columns: minmax(0, 1fr);
		}
	}
	@media (max-width: 719px) {
		.drop {
			min-height: 0;
		}
		ol li {
			grid-template-columns: auto minmax(0, 1fr);
			gap: 0 0.75rem;
		}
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
