<script lang="ts">
	import { onMount, untrack } from 'svelte';
	import { api } from '../../api/client';
	import { errorMessage, hasError } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toWrong } from '../../app/focus';
	import Lazy from '../../app/Lazy.svelte';
	import { session } from '../../app/session.svelte';
	import DomainChoice from '../../catalog/DomainChoice.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { isClosed, type LiveCode } from '../../subjects/group/groups';
	import { language } from '../../text/language.svelte';
	import Done from './Done.svelte';
	import EarlierUses from './EarlierUses.svelte';
	import {
		firstAnswers,
		previewKit,
		rememberAnswers,
		thingsIn,
		useKit,
		type Answers,
		type Kit,
		type Use,
	} from './kit';
	import KitChooser from './KitChooser.svelte';
	import Made from './Made.svelte';
	import QuestionField from './QuestionField.svelte';
	import Undo from './Undo.svelte';
	import { kitWords as w } from './words';

	/** The largest template that can be imported, in bytes. */
	const maxFileSize = 960 * 1024;
	/** The delay after typing before the preview is updated, in ms. */
	const previewDelay = 300;

	let kits: Kit[] = $state.raw([]);
	let uses: Use[] = $state.raw([]);
	let openCodes: LiveCode[] = $state.raw([]);
	let chosen: Kit | undefined = $state.raw();
	let answers: Answers = $state({});
	let domain = $state('');
	let preview: Use | undefined = $state.raw();
	let done: Use | undefined = $state.raw();
	let error: unknown = $state.raw();
	let exporting = $state(false);
	let undoing: Use | undefined = $state.raw();

	const codesOnDomain = $derived(openCodes.filter((code) => code.domain === domain));

	onMount(() => void read());

	// The server has its templates in each language.
	$effect(() => {
		void language.code;
		untrack(() => {
			chosen = undefined;
			void read();
		});
	});

	$effect(() => {
		const kit = chosen;
		const entered = { answers: $state.snapshot(answers), domain };
		const delay = untrack(() => preview) ? previewDelay : 0;
		const timer = setTimeout(async () => {
			const answer = kit ? await previewKit({ kit, ...entered }) : {};
			if (kit === chosen) {
				preview = answer.data ?? preview;
				error = answer.error;
			}
		}, delay);
		return () => clearTimeout(timer);
	});

	async function read(): Promise<void> {
		const [builtIn, earlier, live] = await Promise.all([
			settle(api.GET('/v1/kits')),
			settle(api.GET('/v1/kit-uses')),
			settle(api.GET('/v1/live-codes')),
		]);
		error = builtIn.error;
		kits = [...kits.filter((kit) => kit.file), ...(builtIn.data?.kits ?? [])];
		uses = earlier.data?.uses ?? uses;
		openCodes = (live.data?.live_codes ?? []).filter((code) => !isClosed(code));
		if (!chosen && !done && kits[0]) {
			choose(kits[0]);
		}
	}

	function choose(kit: Kit): void {
		chosen = kit;
		answers = firstAnswers(kit);
		done = undefined;
		preview = undefined;
		error = undefined;
	}

	/** Forgets the chosen groups along with the domain, because they are chosen among those on it. */
	function changeDomain(name: string): void {
		domain = name;
		for (const question of chosen?.questions ?? []) {
			if (question.type === 'group') {
				answers[question.name ?? ''] = '';
			}
		}
	}

	async function create(event: SubmitEvent): Promise<void> {
		event.preventDefault();
		if (!chosen) {
			return;
		}
		const order = { kit: chosen, answers: $state.snapshot(answers), domain };
		const answer = await useKit(order);
		error = answer.error;
		if (!answer.data) {
			void toWrong(event.target as HTMLFormElement);
			return;
		}
		rememberAnswers(order, kits);
		done = answer.data;
		scrollTo(0, 0);
		await read();
	}

	async function importKit(file: File | undefined): Promise<void> {
		if (!file) {
			return;
		}
		if (file.size > maxFileSize) {
			error = { detail: w().large((file.size / 1e6).toFixed(1)) };
			return;
		}
		const text = await file.text();
		const answer = await settle(api.POST('/v1/kit-uses', { body: { file: text, dry_run: true } }));
		if (answer.data) {
			const imported = { ...answer.data.kit, file: text };
			kits = [imported, ...kits.filter((kit) => !kit.file || kit.name !== imported.name)];
			choose(imported);
		}
		error = answer.error;
	}

	function closeExport(): void {
		exporting = false;
		void read();
	}

	async function afterUndo(): Promise<void> {
		done = undefined;
		await read();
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
					onchange={(event) => void importKit(event.currentTarget.files?.[0])}
				/>
			</label>
			<Button onclick={() => (exporting = !exporting)}>{w().export}</Button>
		</div>
	{/if}
</header>
{#if exporting}
	<Lazy within load={() => import('./Export.svelte')} onclose={closeExport} />
{/if}
{#if done}
	<Done use={done} nextSteps={chosen?.then} {error} onundo={() => (undoing = done)} />
{/if}
<KitChooser {kits} {uses} chosen={done ? undefined : chosen} onchoose={choose} />
{#if chosen && !done}
	<div class="two">
		<form onsubmit={create}>
			<h2>{w().questions}</h2>
			{#each chosen.questions ?? [] as question (question.name)}
				{@const name = question.name ?? ''}
				<QuestionField
					{question}
					codes={codesOnDomain}
					{error}
					bind:answer={() => answers[name] ?? '', (answer) => (answers[name] = answer)}
				/>
			{/each}
			<DomainChoice bind:value={() => domain, changeDomain} />
			{#if error && !hasError(error, 'answers')}<Note kind="bad">{errorMessage(error)}</Note>{/if}
			<div><Button kind="main" type="submit" large>{w().create(preview ? thingsIn(preview) : 1)}</Button></div>
			<p class="second">{w().later}</p>
		</form>
		{#if preview}
			<div>
				<h2>{w().makes(thingsIn(preview))} <span class="second">{w().updates}</span></h2>
				<Made use={preview} answers={Object.values(answers)} />
			</div>
		{/if}
	</div>
{/if}
{#if uses.length && !done}
	<EarlierUses {uses} onundo={(use) => (undoing = use)} />
{/if}
{#if undoing}
	<Undo use={undoing} onchange={afterUndo} onclose={() => (undoing = undefined)} />
{/if}

<style>
	header,
	.actions {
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
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	.two {
		display: grid;
		grid-template-columns: minmax(0, 1fr) minmax(0, 1.4fr);
		gap: 1.75rem 4.5rem;
	}
	form {
		display: grid;
		align-content: start;
		gap: 1rem;
	}
	@media (max-width: 719px) {
		.two {
			grid-template-columns: minmax(0, 1fr);
		}
	}
</style>
