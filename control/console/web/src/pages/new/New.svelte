<script lang="ts">
	import { onMount, tick } from 'svelte';
	import { api, onceKey, type Link } from '../../api/client';
	import { errorMessage, fieldError, hasError, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { focusIfIdle, toWrong } from '../../app/focus';
	import Lazy from '../../app/Lazy.svelte';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Fold from '../../parts/Fold.svelte';
	import Note from '../../parts/Note.svelte';
	import { clash, moreWords } from '../../subjects/link/moreWords';
	import { listed, sentences } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import AppChoices from './AppChoices.svelte';
	import Beside from './Beside.svelte';
	import Destination from './Destination.svelte';
	import { Form, type Extra } from './form.svelte';
	import { Intake, keepRows } from './intake.svelte';
	import More from './More.svelte';
	import PictureButtons from './PictureButtons.svelte';
	import SlugField from './SlugField.svelte';
	import { newWords as w } from './words';

	/** The fields of these extras cannot show an error. */
	const silentExtras = ['template', 'title', 'tags', 'utm', 'note', 'space'];
	/** These are named on the folded extras while the user has opened none. */
	const suggestedExtras: Extra[] = ['not_after', 'quota', 'utm'];

	const form = new Form(route.query);
	const intake = new Intake(form);

	let input: HTMLInputElement | HTMLTextAreaElement | undefined = $state();
	let beside: Beside | undefined = $state.raw();
	let made: { link: Link; behind: boolean } | undefined = $state.raw();
	/** Shows the link that was made. It is loaded with the first one, to keep the first load small. */
	let Result: typeof import('./Result.svelte').default | undefined = $state.raw();
	let recent: Link[] | undefined = $state.raw();
	let busy = $state(false);
	/** A template that the address chose would not be seen on phones if the extras were folded. */
	let extrasOpen = $state(form.has('template'));
	let error: unknown = $state.raw();

	/** The user has no link yet, and gets a simpler form. */
	const first = $derived(recent?.length === 0 && !made);
	const slugError = $derived(fieldError(error, 'slug'));
	const allowError = $derived.by(() => {
		const message = fieldError(error, 'allow') ?? fieldError(error, 'guard');
		return message && (clash(form.more) ?? message);
	});
	const wrongExtras = $derived(form.more.open.filter((extra) => hasError(error, extra)));
	/** An error stands at its field, if that is open and can show it. */
	const errorIsAtField = $derived(
		intake.error || slugError || allowError || wrongExtras.some((extra) => !silentExtras.includes(extra)),
	);
	const extrasSummary = $derived(listed((form.more.open.length ? form.more.open : suggestedExtras).map(summaryOf)));

	// An error about one slug does not apply to another.
	$effect(() => {
		void form.slug;
		error = undefined;
	});

	onMount(() => {
		catalog.load();
		focusIfIdle(input);
		void readRecent();
		addEventListener('paste', intake.pasteAnywhere);
		return () => removeEventListener('paste', intake.pasteAnywhere);
	});

	function summaryOf(extra: Extra): string {
		return extra === 'tags' && form.more.tags.length ? form.more.tags.join(', ') : moreWords().names[extra];
	}

	async function readRecent(): Promise<void> {
		if (!session.may('list-links')) {
			return;
		}
		const { data } = await settle(api.GET('/v1/links', { params: { query: { limit: 4 } } }));
		recent = data?.links ?? recent;
	}

	async function create(event: SubmitEvent): Promise<void> {
		event.preventDefault();
		if (!intake.check()) {
			input?.focus();
			return;
		}
		busy = true;
		const { url, slug } = form;
		const focused = document.activeElement;
		// A server that was upgraded meanwhile lacks this file. The link is then shown like the recent ones.
		const resultModule = import('./Result.svelte').catch(() => undefined);
		const answer = await settle(
			api.POST('/v1/links', {
				params: { query: { wait: 'edges' }, header: { 'Idempotency-Key': onceKey() } },
				body: { ...form.body(url), ...(slug.trim() ? { slug: slug.trim() } : {}) },
			}),
		);
		busy = false;
		error = answer.error;
		if (!answer.data) {
			revealError();
			return;
		}
		Result = (await resultModule)?.default;
		made = { link: answer.data, behind: answer.response.status === 202 };
		form.next(url, slug);
		await readRecent();
		await revealResult(focused);
	}

	/** Unfolds the fields that the server has refused. They stay open while they are corrected. */
	function revealError(): void {
		extrasOpen ||= wrongExtras.length > 0 || (first && !!slugError);
		intake.error = fieldError(error, 'url');
		void toWrong();
	}

	async function revealResult(focused: Element | null): Promise<void> {
		await tick(); // The layout changes after the first link.
		if (matchMedia('(min-width: 720px)').matches) {
			focusIfIdle(input, focused);
			beside?.scrollIntoView();
		} else {
			scrollTo(0, 0); // On phones the result comes first.
		}
	}

	function leaveMany(): void {
		intake.rows = [];
		keepRows([]);
		void readRecent();
	}
</script>

{#snippet createButton()}
	<Button kind="main" type="submit" large {busy}>{w().create}</Button>
{/snippet}

{#snippet slugRow()}
	<div class="row" class:first>
		<SlugField {form} error={slugError} refused={slugError !== undefined && statusOf(error) === 409} />
		{#if !first}<span class="desk create">{@render createButton()}</span>{/if}
	</div>
{/snippet}

{#snippet foldedExtras()}
	<Fold phone title={moreWords().more} summary={extrasSummary} bind:open={extrasOpen}>
		<More {form} wrong={(field) => fieldError(error, field)} />
	</Fold>
{/snippet}

{#snippet results()}
	<Beside bind:this={beside} {made} {Result} {recent} {first} onpicture={intake.takePicture} />
{/snippet}

<div class="new" role="presentation" ondragover={(event) => event.preventDefault()} ondrop={intake.drop}>
	{#if intake.rows.length}
		<Lazy within load={() => import('./Many.svelte')} rows={intake.rows} {form} onend={leaveMany} />
	{:else}
		<form id="new-link" onsubmit={create} oninput={() => (error = undefined)}>
			<div class="part">
				<div class="title">
					<h1 class:first>{first ? w().firstTitle : w().title}</h1>
					{#if first}
						<p>{sentences(w().firstHow, session.may('update-link') && w().firstLater)}</p>
					{/if}
					{#if session.may('create-kit-use')}
						<a class="touch" href="/new/templates">{w().templates}</a>
					{/if}
					{#if !first && session.may('import-links')}
						<a class="touch" href="/links/import">{w().imports}</a>
					{/if}
				</div>
				<Destination {form} {intake} bind:input {first} afterLink={!!made} {busy} />
				{#if form.has('split') || form.has('routes')}<Lazy
						within
						load={() => import('./Elsewhere.svelte')}
						{form}
						wrong={(field: string) => fieldError(error, field)}
					/>{/if}
			</div>
			<!-- The result is right behind the URL field, so that few keys lead from that to the new link. -->
			{#if made}{@render results()}{/if}
			<div class="part rest">
				<div class="phone pictures">
					<PictureButtons
						onpicture={intake.takePicture}
						onurl={intake.takeURL}
						busy={intake.readingPicture}
					/>
				</div>
				{#if !first}{@render slugRow()}{/if}
				{#if form.kept.length}<Lazy within load={() => import('./KeptChoices.svelte')} {form} />{/if}
				{#if error && !errorIsAtField}<Note kind="bad">{errorMessage(error)}</Note>{/if}
				{#if !first && language.code !== 'zh'}{@render foldedExtras()}{/if}
				<AppChoices bind:guard={form.more.guard} bind:allow={form.more.allow} error={allowError} {first} />
				{#if first}
					<Fold title={moreWords().more} summary={w().firstMore} bind:open={extrasOpen}>
						{@render slugRow()}
						<More {form} wrong={(field) => fieldError(error, field)} />
					</Fold>
				{:else if language.code === 'zh'}
					{@render foldedExtras()}
				{/if}
				{#if form.url.trim()}
					<div class="foot" data-foot>{@render createButton()}</div>
				{/if}
			</div>
		</form>
		{#if !made}{@render results()}{/if}
	{/if}
</div>

<style>
	.new {
		display: grid;
		grid-template-columns: minmax(0, 37.5rem) minmax(0, 38rem);
		justify-content: center;
		grid-template-rows: auto 1fr;
		align-items: start;
		gap: 1rem 4.5rem;
		padding-top: 1rem;
	}
	form {
		display: contents;
	}
	.part {
		grid-column: 1;
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1rem;
	}
	/* Neighbours share one line. */
	.part > :global(.apps:not(:has(> .open:last-child)) + .fold:not(.phone)) {
		margin-top: calc(-1rem - 1px);
	}
	.title p {
		color: var(--soft);
		font: var(--large);
	}
	h1.first {
		font: var(--first);
	}
	.row.first {
		grid-template-columns: minmax(0, 1fr);
	}
	.row {
		display: grid;
		grid-template-columns: minmax(0, 1fr) 8.25rem;
		gap: 0.75rem;
	}
	.desk {
		display: flex;
		align-items: center;
	}
	.create {
		height: 3rem;
		margin-top: calc(1lh + 0.375rem);
	}
	.create > :global(button) {
		width: 100%;
	}
	.phone,
	.foot {
		display: none;
	}
	@media (max-width: 1199px) {
		.new {
			grid-template-columns: minmax(0, 40rem);
			grid-template-rows: none;
		}
	}
	@media (max-width: 719px) {
		.new {
			padding-top: 0;
		}
		.desk {
			display: none;
		}
		.row {
			grid-template-columns: minmax(0, 1fr);
		}
		.phone {
			display: block;
		}
		.pictures {
			margin-top: -0.5rem;
		}
		.part > :global(.fold:not(.open) + .apps),
		.part > :global(.apps:not(:has(> .open:last-child)) + .fold) {
			margin-top: calc(-1rem - 1px);
		}
		.foot {
			position: fixed;
			z-index: 3;
			inset: auto 0 0;
			display: grid;
			padding: 0.75rem var(--margin) max(0.75rem, env(safe-area-inset-bottom));
			border-top: 1px solid var(--line);
			background: var(--paper);
		}
	}
</style>
