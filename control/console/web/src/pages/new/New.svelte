<script lang="ts">
	import { onMount, tick } from 'svelte';
	import { api, onceKey, type Link } from '../../api/client';
	import { errorMessage, fieldError, hasError, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { example } from '../../app/example.svelte';
	import { focusIfIdle, toWrong } from '../../app/focus';
	import { handover } from '../../app/handover';
	import Lazy from '../../app/Lazy.svelte';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import { describe, joins, meaningOf } from '../../catalog/meaning';
	import Tiles, { popularApps } from '../../catalog/Tiles.svelte';
	import Button from '../../parts/Button.svelte';
	import Fold from '../../parts/Fold.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Road from '../../parts/Road.svelte';
	import { complete, flaw, isTable, many, rows, withSchemes, type Row } from '../../subjects/link/address';
	import { Form } from './form.svelte';
	import { listed, sentences } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import More from './More.svelte';
	import { pictureIn, read } from '../../subjects/qr/picture';
	import PictureButtons from './PictureButtons.svelte';
	import Recent from './Recent.svelte';
	import SlugField from './SlugField.svelte';
	import GettingStarted from './GettingStarted.svelte';
	import { clash, moreWords } from '../../subjects/link/moreWords';
	import { noticeWords } from '../../subjects/qr/noticeWords';
	import { newWords as w } from './words';

	const form = new Form(route.query);
	let input: HTMLInputElement | HTMLTextAreaElement | undefined = $state();
	let pasted: Row[] = $state.raw([]);
	let made: { link: Link; behind: boolean } | undefined = $state.raw();
	/** Shows the link that was made; loaded with the first one. */
	let Result: typeof import('./Result.svelte').default | undefined = $state.raw();
	/** Undefined: not loaded yet. */
	let recent: Link[] | undefined = $state.raw();
	let busy = $state(false);
	let reading = $state(false);
	let moreOpen = $state(form.has('template')); // on phones, what an address chose would not be seen
	let allowOpen = $state(false);
	let failed: unknown = $state.raw();
	let urlError: string | undefined = $state();

	/** When the picture was taken that the URL was read from, in ms; groups' codes expire. */
	let taken = $state(0);
	const meaning = $derived(meaningOf(complete(form.url)));
	const first = $derived(recent?.length === 0 && !made);
	const slugFailed = $derived(fieldError(failed, 'slug'));
	const allowFailed = $derived.by(() => {
		const wrong = fieldError(failed, 'allow') ?? fieldError(failed, 'guard');
		return wrong && (clash(form.more) ?? wrong);
	});
	/** What is wrong stands at its field, if that is open and can show it. */
	const atField = $derived(
		urlError ||
			slugFailed ||
			allowFailed ||
			form.more.open.some((extra) => !silent.includes(extra) && hasError(failed, extra)),
	);
	let aside: HTMLElement | undefined = $state();
	const silent = ['template', 'title', 'tags', 'utm', 'note', 'space'];
	const others = $derived(catalog.platforms.filter((p) => p.kind !== 'crawler').map((p) => p.id));

	// An error about one slug does not apply to another.
	$effect(() => {
		void form.slug;
		failed = undefined;
	});
	onMount(() => {
		catalog.load();
		focusIfIdle(input);
		void list();
		addEventListener('paste', pasteAnywhere);
		return () => removeEventListener('paste', pasteAnywhere);
	});

	async function list() {
		if (!session.may('list-links')) {
			return;
		}
		const { data } = await settle(api.GET('/v1/links', { params: { query: { limit: 4 } } }));
		recent = data?.links ?? recent;
	}

	async function create(event: SubmitEvent) {
		event.preventDefault();
		if (!form.url.trim()) {
			urlError = w().urlEmpty;
			input?.focus();
			return;
		}
		const wrong = flaw(form.url);
		if (wrong && !wrong.mark) {
			urlError = w().noHost(form.url.trim());
			input?.focus();
			return;
		}
		busy = true;
		const { url, slug } = form;
		const from = document.activeElement;
		const card = import('./Result.svelte').catch(() => undefined); // an upgraded server lacks it: the link is among the recent ones
		const result = await settle(
			api.POST('/v1/links', {
				params: { query: { wait: 'edges' }, header: { 'Idempotency-Key': onceKey() } },
				body: { ...form.body(url), ...(slug.trim() ? { slug: slug.trim() } : {}) },
			}),
		);
		busy = false;
		failed = result.error;
		moreOpen ||=
			form.more.open.some((extra) => hasError(failed, extra)) || (first && !!(slugFailed ?? allowFailed)); // and stays open while it is corrected
		allowOpen ||= !!allowFailed;
		if (!result.data) {
			urlError = fieldError(failed, 'url');
			void toWrong();
			return;
		}
		Result = (await card)?.default;
		made = { link: result.data, behind: result.response.status === 202 };
		form.next(url, slug);
		await list();
		await tick(); // the layout changes after the first link
		if (matchMedia('(min-width: 720px)').matches) {
			focusIfIdle(input, from);
			aside?.scrollIntoView({ block: 'nearest' });
		} else {
			scrollTo(0, 0); // the result comes first there
		}
	}

	function take(url: string, from = 0) {
		form.url = url;
		taken = from;
		urlError = undefined;
	}

	async function picture(file: File) {
		reading = true;
		urlError = undefined;
		try {
			const codes = await read(file);
			const found = codes?.flatMap((code) => (code.url ? [code.url] : [])) ?? [];
			if (found.length > 1) {
				pasted = found.map((url) => ({ url, slug: '', channel: '' }));
			} else if (found[0]) {
				take(found[0], file.lastModified);
			} else {
				urlError = codes ? (codes[0]?.problem ?? w().noCode) : noticeWords().notPicture;
			}
		} catch (error) {
			urlError = statusOf(error) === 422 ? w().noCode : errorMessage(error);
		}
		reading = false;
	}

	function paste(event: ClipboardEvent) {
		const text = event.clipboardData?.getData('text/plain') ?? '';
		if (rows(text).length > 1) {
			event.preventDefault();
			if (isTable(text) && session.may('import-links')) {
				handover.table = new File([withSchemes(text)], `${w().table}.tsv`);
				route.go('/links/import');
			} else {
				pasted = many(text);
			}
		}
	}

	function pasteAnywhere(event: ClipboardEvent) {
		// Spreadsheets copy cells as text and as a picture. A copied file has only its name as plain text.
		const types = event.clipboardData?.types ?? [];
		if (event.defaultPrevented || (types.includes('text/plain') && types.includes('text/html'))) {
			return;
		}
		const file = pictureIn(event.clipboardData);
		if (file) {
			event.preventDefault();
			void picture(file);
		}
	}

	function drop(event: DragEvent) {
		event.preventDefault();
		const file = pictureIn(event.dataTransfer);
		if (file) {
			void picture(file);
		} else {
			form.url =
				event.dataTransfer?.getData('text/uri-list').split(/\s/)[0] ||
				event.dataTransfer?.getData('text/plain') ||
				form.url;
		}
	}
</script>

{#snippet ending()}
	<div class={['row', { first }]}>
		<SlugField {form} error={slugFailed} refused={slugFailed !== undefined && statusOf(failed) === 409} />
		{#if !first}<span class="desk create">
				<Button kind="main" type="submit" large {busy}>{w().create}</Button>
			</span>{/if}
	</div>
{/snippet}

{#snippet guard()}
	<section>
		<div class={['head', { first }]}>
			<h2>{w().guard}</h2>
			{#if !first}<span class="second">{w().guardHint}</span>{/if}
			{#if form.more.guard.length}<span class="second end">{w().chosen(form.more.guard.length)}</span>{/if}
		</div>
		{#if first}<p class="second">{w().guardFirst}</p>{/if}
		<Tiles label={w().guard} bind:chosen={form.more.guard} all={catalog.apps} first={popularApps()} />
	</section>
{/snippet}

{#snippet more()}
	<Fold
		phone
		title={moreWords().more}
		summary={listed(
			(form.more.open.length ? form.more.open : (['not_after', 'quota', 'utm'] as const)).map((e) =>
				e === 'tags' && form.more.tags.length ? form.more.tags.join(', ') : moreWords().names[e],
			),
		)}
		bind:open={moreOpen}
	>
		<More {form} wrong={(field) => fieldError(failed, field)} />
	</Fold>
{/snippet}

{#snippet beside()}
	<aside class:made bind:this={aside}>
		{#if made}
			{#if Result}<Result {...made} />{:else}<Recent links={[made.link]} />{/if}
			{#if session.may('list-links') && !example.shown}<Lazy
					within
					load={() => import('../../subjects/visitor/VisitorViews.svelte')}
					link={made.link}
				/>{/if}
		{:else if recent !== undefined}
			<div class="waiting">
				<Road kind="half" />
				<h2>{w().placeholder}</h2>
				<p class="soft">{w().placeholderMore}</p>
			</div>
		{/if}
		{#if first}
			<GettingStarted onpicture={picture} />
		{:else}
			<Recent links={(recent ?? []).filter((l) => l.id !== made?.link.id).slice(0, 3)} />
		{/if}
	</aside>
{/snippet}

{#snippet allow()}
	<section>
		<div class="head">
			<h2>{w().allow}</h2>
			<span class="second">{w().allowHint}</span>
		</div>
		<Tiles
			label={w().allow}
			bind:chosen={form.more.allow}
			all={others}
			first={['ios', 'android', 'harmonyos', 'desktop', 'browser']}
			low
		/>
		{#if allowFailed}<Note kind="bad">{allowFailed}</Note>{/if}
	</section>
{/snippet}

<div class="new" role="presentation" ondragover={(event) => event.preventDefault()} ondrop={drop}>
	{#if pasted.length}
		<Lazy
			within
			load={() => import('./Many.svelte')}
			rows={pasted}
			{form}
			onend={() => {
				pasted = [];
				void list();
			}}
		/>
	{:else}
		<form id="new-link" onsubmit={create} oninput={() => (failed = undefined)}>
			<div class="part">
				<div class="title">
					<h1 class:first>{first ? w().firstTitle : w().title}</h1>
					{#if first}<p>{sentences(w().firstHow, session.may('update-link') && w().firstLater)}</p>{/if}
					{#if session.may('create-kit-use')}<a class="touch" href="/new/templates">{w().templates}</a>{/if}
					{#if !first && session.may('import-links')}<a class="touch" href="/links/import">
							{w().imports}
						</a>{/if}
				</div>
				<Field
					label={w().url}
					hint={w().urlHint}
					large={!first}
					huge={first}
					bind:value={form.url}
					bind:input
					inputmode="url"
					error={urlError}
					placeholder={made ? w().urlNext : 'https://'}
					oninput={() => (urlError = undefined)}
					onpaste={paste}
				>
					{#if form.url}<span class="phone">
							<Button
								kind="bare"
								icon="close"
								label={w().clear}
								onclick={() => {
									form.url = '';
									input?.focus();
								}}
							/>
						</span>{/if}
					{#if !first}<span class="desk">
							<PictureButtons icons onpicture={picture} onurl={take} busy={reading} />
						</span>{/if}
					{#if first}<span class="desk go">
							<Button kind="main" type="submit" large {busy}>{w().create}</Button>
						</span>{/if}
				</Field>
				{#if joins(meaning) && session.may('create-live-code')}
					<Note title={describe(meaning)}>
						{w().groupHow}
						<a
							class="way"
							href={`/groups?${new URLSearchParams({ new: complete(form.url), made: String(taken) }).toString()}`}
						>
							{w().makeLive}
						</a>
					</Note>
				{/if}
			</div>
			<!-- Right behind the URL field, so that few keys lead from it to the new link. -->
			{#if made}{@render beside()}{/if}
			<div class="part rest">
				<div class="phone pictures"><PictureButtons onpicture={picture} onurl={take} busy={reading} /></div>
				{#if !first}{@render ending()}{/if}
				{#if failed && !atField}<Note kind="bad">{errorMessage(failed)}</Note>{/if}
				{#if first}
					{@render guard()}
					<Fold title={moreWords().more} summary={w().firstMore} bind:open={moreOpen}>
						{@render ending()}{@render allow()}<More {form} wrong={(field) => fieldError(failed, field)} />
					</Fold>
				{:else}
					{#if language.code !== 'zh'}{@render more()}{/if}
					{@render guard()}
					<Fold
						phone
						title={w().allow}
						summary={listed(form.more.allow.map((id) => catalog.name(id))) || w().all}
						bind:open={allowOpen}
					>
						{@render allow()}
					</Fold>
					{#if language.code === 'zh'}{@render more()}{/if}
				{/if}
				{#if form.url.trim()}
					<div class="foot" data-foot>
						<Button kind="main" type="submit" large {busy}>{w().create}</Button>
					</div>
				{/if}
			</div>
		</form>
		{#if !made}{@render beside()}{/if}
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
	section {
		margin-top: 0.75rem;
	}
	.head {
		display: flex;
		flex-wrap: wrap;
		align-items: baseline;
		gap: 0 0.625rem;
		margin-bottom: 0.75rem;
	}
	.head.first {
		margin-bottom: 0;
	}
	.end {
		margin-inline-start: auto;
	}
	section > p {
		margin-bottom: 0.75rem;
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
	.go > :global(button) {
		min-width: 7rem;
	}
	.create > :global(button) {
		width: 100%;
	}
	.phone,
	.foot {
		display: none;
	}
	aside {
		grid-area: 1 / 2 / span 2;
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 2.25rem;
	}
	.waiting {
		padding: 4.5rem 2rem;
		border: 1px dashed var(--edge);
		border-radius: var(--radius-panel);
	}
	.waiting h2 {
		margin-top: 1.25rem;
	}
	@media (max-width: 1199px) {
		.new {
			grid-template-columns: minmax(0, 40rem);
			grid-template-rows: none;
		}
		aside {
			grid-area: auto;
			margin-top: 1.25rem;
		}
	}
	@media (max-width: 719px) {
		.new {
			padding-top: 0;
		}
		.desk,
		.waiting {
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
		/* Neighbours share one line. */
		.part > :global(.fold + .fold) {
			margin-top: calc(-1rem - 1px);
		}
		/* The result comes first. */
		.made {
			order: -1;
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
