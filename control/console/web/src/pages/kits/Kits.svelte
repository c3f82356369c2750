<script lang="ts">
	import { onMount, untrack } from 'svelte';
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage, fieldError, hasError } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { keep, recall } from '../../app/draft';
	import { toWrong } from '../../app/focus';
	import Lazy from '../../app/Lazy.svelte';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls, listed, moment } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import { toField } from '../../text/local';
	import Choice from '../../parts/Choice.svelte';
	import DomainChoice from '../../catalog/DomainChoice.svelte';
	import { isClosed, nameOf, type LiveCode } from '../../subjects/group/groups';
	import Made from './Made.svelte';
	import Undo from './Undo.svelte';
	import { kitWords as w } from './words';

	/** An imported template has its file, which the server does not keep. */
	type Kit = Schemas['Kit'] & { uses?: number; file?: string };
	type Use = Schemas['KitUseBody'];

	/** The road of each template: straight to the goal, or with its turns. */
	const roads: Record<string, string> = {
		benefits: 'm3 21 9-15 9 15 9-15 9 15 9-15 9 15h9',
		'flash-sale': 'm3 21 21-17 21 17h21',
		branches: 'M3 13h18l18-9h27M21 13h45M21 13l18 9h27',
		course: 'M3 22h12l6-6h12l6-6h12l6-6h9',
		neighbours: 'M3 21c7 0 8-16 15-16s8 16 15 16 8-16 15-16 8 12 18 12',
	};

	const kept = 'template answers';
	let kits: Kit[] = $state.raw([]);
	let uses: Use[] = $state.raw([]);
	/** Where people can go next, instead of to a new group. */
	let codes: LiveCode[] = $state.raw([]);
	let chosen: Kit | undefined = $state.raw();
	let answers: Record<string, string> = $state({});
	let domain = $state('');
	let preview: Use | undefined = $state.raw();
	let done: Use | undefined = $state.raw();
	let error: unknown = $state.raw();
	let exporting = $state(false);
	let undoing: Use | undefined = $state.raw();

	async function read() {
		const [all, made, live] = await Promise.all([
			settle(api.GET('/v1/kits')),
			settle(api.GET('/v1/kit-uses')),
			settle(api.GET('/v1/live-codes')),
		]);
		error = all.error;
		kits = [...kits.filter((k) => k.file), ...(all.data?.kits ?? [])];
		uses = made.data?.uses ?? uses;
		codes = (live.data?.live_codes ?? []).filter((code) => !isClosed(code));
		if (!chosen && !done && kits[0]) {
			choose(kits[0]);
		}
	}
	onMount(() => void read());
	$effect(() => {
		void language.code; // templates come in each
		untrack(() => {
			chosen = undefined;
			void read();
		});
	});

	/** Whether several of the server's templates ask this: it is about the shop and not the occasion, so the last answer is stored. */
	const isShared = (ask: string): boolean =>
		kits.filter((kit) => !kit.file && kit.questions?.some((q) => q.ask === ask)).length > 1;

	function choose(kit: Kit) {
		[chosen, done, preview, error] = [kit, undefined, undefined, undefined];
		const inAWeek = toField(new Date(Date.now() + 7 * 864e5)).slice(0, 10); // as a date field has it; what precedes the day is still to come
		const last = recall<Record<string, string>>(kept, {});
		answers = Object.fromEntries(
			(kit.questions ?? []).map((q) => [
				q.name ?? '',
				(q.choices?.length
					? (q.choices.find((c) => c.title === last[q.ask]) ?? q.choices[0])?.title
					: last[q.ask]) ?? (q.type === 'date' ? inAWeek : (q.default ?? '')),
			]),
		);
	}

	/** Groups are chosen among those on the domain. */
	function move(to: string) {
		domain = to;
		chosen?.questions?.filter((q) => q.type === 'group').forEach((q) => (answers[q.name ?? ''] = ''));
	}

	const use = (kit: Kit, dry: boolean, given = $state.snapshot(answers)) =>
		settle(
			api.POST('/v1/kit-uses', {
				params: dry ? {} : { header: { 'Idempotency-Key': onceKey() } },
				body: {
					...(kit.file ? { file: kit.file } : { kit: kit.name }),
					answers: given,
					dry_run: dry,
					...(domain ? { domain } : {}),
				},
			}),
		);

	/** What is made; the server uses examples for missing answers, and here also for wrong ones. */
	async function look(kit: Kit) {
		const given = $state.snapshot(answers);
		const errors: NonNullable<Schemas['ErrorModel']['errors']> = [];
		for (;;) {
			const { data, error } = await use(kit, true, given);
			const names = Object.keys(given).filter((name) => given[name] && hasError(error, `answers.${name}`));
			errors.push(...((error as Schemas['ErrorModel'] | undefined)?.errors ?? []));
			if (data || !names.length) {
				return { data, error: errors.length ? { ...(error ?? {}), errors } : error };
			}
			names.forEach((name) => (given[name] = ''));
		}
	}

	$effect(() => {
		const kit = chosen;
		void [JSON.stringify(answers), domain];
		const soon = setTimeout(
			async () => {
				const { data, error: wrong } = kit ? await look(kit) : {};
				if (kit === chosen) {
					preview = data ?? preview;
					error = wrong;
				}
			},
			untrack(() => preview) ? 300 : 0,
		);
		return () => clearTimeout(soon);
	});

	const size = (made: Use) =>
		(made.links ?? []).reduce(
			(n, l) => n + 1 + (l.live?.slots?.length ?? 0) + (l.week?.entries?.length ?? 0),
			made.campaigns?.length ?? 0,
		);

	async function create(event: SubmitEvent) {
		event.preventDefault();
		if (chosen) {
			const { data, error: wrong } = await use(chosen, false);
			error = wrong;
			if (data) {
				keep(kept, {
					...recall(kept, {}),
					...Object.fromEntries(
						(chosen.questions ?? [])
							.filter((q) => isShared(q.ask))
							.map((q) => [q.ask, answers[q.name ?? '']]),
					),
				});
				done = data;
				scrollTo(0, 0);
				await read();
			} else {
				void toWrong(event.target as HTMLFormElement);
			}
		}
	}

	async function take(file: File | undefined) {
		if (!file) {
			return;
		}
		if (file.size > 960 * 1024) {
			error = { detail: w().large((file.size / 1e6).toFixed(1)) };
			return;
		}
		const text = await file.text();
		const { data, error: wrong } = await settle(api.POST('/v1/kit-uses', { body: { file: text, dry_run: true } }));
		if (data) {
			const kit = { ...data.kit, file: text };
			kits = [kit, ...kits.filter((k) => !k.file || k.name !== kit.name)];
			choose(kit);
		}
		error = wrong;
	}
</script>

<header>
	<h1>{w().title}</h1>
	{#if session.may('create-kit-use')}
		<div class="actions">
			<label class="file">
				{w().import}<input
					type="file"
					accept=".yaml,.yml,.json"
					class="visually-hidden"
					onchange={(event) => void take(event.currentTarget.files?.[0])}
				/>
			</label>
			<Button onclick={() => (exporting = !exporting)}>{w().export}</Button>
		</div>
	{/if}
</header>
{#if exporting}<Lazy
		within
		load={() => import('./Export.svelte')}
		onclose={() => {
			exporting = false;
			void read();
		}}
	/>{/if}
{#if done}
	<section class="done">
		<h2>{w().done}</h2>
		{#if chosen?.then}<h3>{w().next}</h3>
			<p class="then">{escapeControls(chosen.then)}</p>{/if}
		<div class="ways">
			{#if done.links?.some((l) => l.live)}<Button kind="main" href="/groups">{w().toGroups}</Button>{/if}
			<Button icon="trash" onclick={() => (undoing = done)}>{w().remove}</Button>
		</div>
		{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
		<Made use={done} />
	</section>
{/if}
<div class="kits" role="radiogroup" aria-label={w().title}>
	{#each kits as kit (kit.name + (kit.file ? '*' : ''))}
		{@const isChosen = !done && kit.name === chosen?.name && kit.file === chosen.file}
		<label class:chosen={isChosen}>
			<input type="radio" name="kit" class="visually-hidden" checked={isChosen} onchange={() => choose(kit)} />
			<svg viewBox="0 0 72 26" aria-hidden="true"><path d={roads[kit.name] ?? 'M3 13h63'} /></svg>
			<strong>{escapeControls(kit.title)}</strong>
			<span class="second">{escapeControls(kit.about)}</span>
			<span class="second">
				{w().used(kit.uses ?? uses.filter((u) => u.kit.name === kit.name).length)}{kit.file && kit.author
					? ` · ${w().by(escapeControls(kit.author))}`
					: ''}
			</span>
		</label>
	{/each}
</div>
{#if chosen && !done}
	<div class="two">
		<form onsubmit={create}>
			<h2>{w().questions}</h2>
			{#each chosen.questions ?? [] as q (q.name)}
				{@const name = q.name ?? ''}
				{@const [ask = '', ...how] = q.ask.split('\n')}
				{@const wrong = hasError(error, `answers.${name}`)
					? answers[name]?.trim()
						? fieldError(error, `answers.${name}`)
						: w().missing
					: undefined}
				{#if q.type === 'group'}
					{@const there = codes.filter((code) => code.domain === domain)}
					{#if there.length}<Choice
							label={ask}
							options={[
								['', w().newGroup],
								...there.map((code): [string, string] => [code.slug, nameOf(code)]),
							]}
							bind:value={() => answers[name] ?? '', (v) => (answers[name] = v)}
						/>{/if}
				{:else if q.choices?.length}
					<Choice
						label={ask}
						options={q.choices.map((c): [string, string] => [c.title ?? '', c.title ?? ''])}
						bind:value={() => answers[name] ?? '', (v) => (answers[name] = v)}
					/>
				{:else}
					<Field
						label={ask}
						help={how.join(' ') || (q.type === 'list' ? w().many : undefined)}
						placeholder={q.example}
						error={wrong}
						type={q.type === 'date' ? 'date' : 'text'}
						inputmode={q.type === 'number' ? 'numeric' : q.type === 'url' ? 'url' : undefined}
						bind:value={() => answers[name] ?? '', (v) => (answers[name] = v)}
					/>
				{/if}
			{/each}
			<DomainChoice bind:value={() => domain, move} />
			{#if error && !hasError(error, 'answers')}<Note kind="bad">{errorMessage(error)}</Note>{/if}
			<div><Button kind="main" type="submit" large>{w().create(preview ? size(preview) : 1)}</Button></div>
			<p class="second">{w().later}</p>
		</form>
		{#if preview}
			<div>
				<h2>{w().makes(size(preview))} <span class="second">{w().updates}</span></h2>
				<Made use={preview} answers={Object.values(answers)} />
			</div>
		{/if}
	</div>
{/if}
{#if uses.length && !done}
	<section>
		<h2>{w().earlier}</h2>
		<ul>
			{#each uses as made (made.id)}
				<li>
					<span>
						{escapeControls(made.kit.title)}<br /><span class="second">
							{moment(made.created_at)} · {listed((made.links ?? []).map((l) => l.slug))}
						</span>
					</span><Button
						icon="trash"
						label={`${w().remove}: ${made.kit.title}`}
						onclick={() => (undoing = made)}
					>
						{w().remove}
					</Button>
				</li>
			{/each}
		</ul>
	</section>
{/if}
{#if undoing}<Undo
		use={undoing}
		onchange={async () => {
			done = undefined;
			await read();
		}}
		onclose={() => (undoing = undefined)}
	/>{/if}

<style>
	header,
	.actions,
	.ways,
	li {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 1rem;
	}
	.actions {
		margin-inline-start: auto;
	}
	.file {
		padding-block: 0.5rem;
		text-decoration: underline;
		cursor: pointer;
	}
	.kits {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(13rem, 1fr));
		gap: 0.5rem;
		margin-block: 1.25rem 1.75rem;
	}
	.kits label {
		display: grid;
		align-content: start;
		padding: 0.75rem 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
		background: var(--card);
		cursor: pointer;
	}
	.kits .chosen {
		border-color: var(--accent);
		background: var(--tint);
		box-shadow: inset 0 0 0 1px var(--accent);
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	svg {
		width: 4.5rem;
		margin-bottom: 0.5rem;
		fill: none;
		stroke: var(--accent);
		stroke-width: 2.2;
	}
	.two {
		display: grid;
		grid-template-columns: minmax(0, 1fr) minmax(0, 1.4fr);
		gap: 1.75rem 4.5rem;
	}
	form,
	.done {
		display: grid;
		align-content: start;
		gap: 1rem;
	}
	section {
		max-width: 48rem;
		margin-top: 1.75rem;
	}
	.then {
		white-space: pre-line;
	}
	li {
		justify-content: space-between;
		padding-block: 0.625rem;
		border-top: 1px solid var(--line);
	}
	@media (max-width: 719px) {
		.two {
			grid-template-columns: minmax(0, 1fr);
		}
		.kits {
			grid-template-columns: repeat(2, minmax(0, 1fr));
		}
	}
</style>
