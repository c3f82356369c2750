<script lang="ts">
	import { onMount } from 'svelte';
	import { api, type Platform, type Schemas } from '../../../api/client';
	import { errorMessage, fieldError } from '../../../api/problem';
	import { settle } from '../../../api/settle';
	import { sameValue } from '../../../app/draft';
	import { route } from '../../../app/route.svelte';
	import { catalog } from '../../../catalog/catalog.svelte';
	import { meaningOf } from '../../../catalog/meaning';
	import Button from '../../../parts/Button.svelte';
	import Choice from '../../../parts/Choice.svelte';
	import Draft from '../../../parts/Draft.svelte';
	import Empty from '../../../parts/Empty.svelte';
	import Field from '../../../parts/Field.svelte';
	import Kept from '../../../parts/Kept.svelte';
	import Note from '../../../parts/Note.svelte';
	import { complete } from '../../../subjects/link/address';
	import { clash } from '../../../subjects/link/moreWords';
	import { common } from '../../../text/common';
	import { labelled, listed } from '../../../text/format';
	import { guestWords } from '../../../text/guestWords';
	import AppChoices from '../AppChoices.svelte';
	import { Intake } from '../intake.svelte';
	import PictureButtons from '../PictureButtons.svelte';
	import TakenTitle from '../TakenTitle.svelte';
	import { newWords as w } from '../words';
	import Frame from './Frame.svelte';
	import LastLinks from './LastLinks.svelte';
	import { keepLinks, recallLinks, type GuestLink } from './lastLinks';
	import Made from './Made.svelte';

	/** Makes links for somebody who has not signed in, on domains that are open to everybody. */
	let domains: Schemas['GuestDomain'][] | undefined = $state.raw();
	let chosenDomain = $state(route.query.get('domain') ?? '');
	const form = $state({ url: '', title: '', takenTitle: '', guard: [] as string[], allow: [] as string[] });
	const intake = new Intake(form, { guest: true });

	let links = $state.raw(recallLinks());
	let shown: GuestLink | undefined = $state.raw();
	/** The apps of the last link, which the next one keeps. */
	let lastApps: Partial<typeof form> = $state.raw({});
	let error: unknown = $state.raw();
	let busy = $state(false);
	let input: HTMLInputElement | HTMLTextAreaElement | undefined = $state();
	let draft: { saved: () => void } | undefined = $state.raw();

	const domain = $derived(domains?.find(({ name }) => name === chosenDomain) ?? domains?.[0]);
	const appError = $derived.by(() => {
		const message = fieldError(error, 'allow') ?? fieldError(error, 'guard');
		return message && (clash(form) ?? message);
	});
	const kept = $derived(
		(['guard', 'allow'] as const)
			.filter((list) => form[list].length && sameValue(form[list], lastApps[list]))
			.map((list) => ({
				text: labelled(w()[list], listed(form[list].map((id) => catalog.name(id)))),
				drop: () => (form[list] = []),
			})),
	);

	onMount(() => {
		void readDomains();
		if (matchMedia('(pointer: fine)').matches) {
			input?.focus(); // On phones, the keyboard would hide the buttons for pictures.
		}
	});
	$effect(() => {
		document.title = `${guestWords().title} · ${domain?.page_name ?? common().product}`;
	});

	async function readDomains(): Promise<void> {
		const answer = await settle(api.GET('/v1/guests/domains'));
		error = answer.error;
		domains = answer.data?.domains ?? undefined;
		catalog.platforms = (answer.data?.platforms ?? []) as Platform[];
	}

	async function create(event: SubmitEvent): Promise<void> {
		event.preventDefault();
		if (!intake.check()) {
			input?.focus();
			return;
		}
		const url = complete(form.url);
		const guard = form.guard.filter((id) => id !== meaningOf(url).app); // An app's groups open only there.
		busy = true;
		const body = { url, domain: domain?.name ?? '', guard, allow: form.allow };
		const answer = await settle(api.POST('/v1/guests/links', { body }));
		busy = false;
		intake.error = fieldError(answer.error, 'url');
		error = intake.error ? undefined : answer.error;
		if (answer.data) {
			remember({ ...answer.data, title: form.title });
		}
	}

	function remember(link: GuestLink): void {
		links = keepLinks([link, ...recallLinks()]);
		lastApps = $state.snapshot(form);
		form.url = form.title = form.takenTitle = '';
		draft?.saved();
		show(link);
	}

	function show(link: GuestLink): void {
		shown = link;
		input?.blur();
		scrollTo(0, 0);
	}

	function forget(): void {
		links = keepLinks([]);
		shown = undefined;
	}
</script>

<svelte:window onpaste={intake.pasteAnywhere} ondragover={(event) => event.preventDefault()} ondrop={intake.drop} />

<Frame {domain}>
	{#if domains?.length === 0}
		<Empty whole title={guestWords().closed}>
			<a class="way" href="/" target="_self">{guestWords().signIn}</a>
		</Empty>
	{:else}
		{#if shown}<Made link={shown} />{/if}
		<form onsubmit={create} oninput={() => (error = undefined)}>
			<h1 class:next={shown}>{shown ? guestWords().another : guestWords().title}</h1>
			<Draft bind:this={draft} name="link" bind:values={() => form, (values) => Object.assign(form, values)} />
			<Field
				label={w().url}
				huge
				bind:value={form.url}
				bind:input
				inputmode="url"
				placeholder={guestWords().paste}
				error={intake.error}
				oninput={intake.typed}
				onpaste={intake.pasteInField}
			>
				{#if form.url}
					<Button kind="bare" icon="close" label={w().clear} onclick={intake.clear} />
				{:else if intake.mayReadClipboard}
					<Button kind="bare" onclick={intake.readClipboard}>{w().paste}</Button>
				{/if}
			</Field>
			<TakenTitle {intake} />
			<PictureButtons onpicture={intake.takePicture} onurl={intake.takeURL} busy={intake.readingPicture} />
			{#if domains && domains.length > 1}
				<Choice
					label={w().domain}
					options={domains.map(({ name }) => [name, name])}
					bind:value={() => domain?.name ?? '', (name) => (chosenDomain = name)}
				/>
			{/if}
			<Kept choices={kept} />
			<AppChoices bind:guard={form.guard} bind:allow={form.allow} error={appError} first />
			<div class="foot" class:waits={!form.url}>
				{#if error && !appError}<Note kind="bad">{errorMessage(error)}</Note>{/if}
				<Button kind={shown && !form.url ? 'second' : 'main'} type="submit" large {busy}>{w().create}</Button>
			</div>
		</form>
		<LastLinks {links} onshow={show} onforget={forget} />
	{/if}
</Frame>

<style>
	form,
	.foot {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.75rem;
	}
	h1 {
		font: var(--first);
	}
	h1.next {
		font: var(--large);
		font-weight: 650;
	}
	.foot {
		padding-block: 0.75rem;
		background: var(--paper);
	}
	/* Once there is something to shorten, the button is within reach wherever the form is scrolled. */
	.foot:not(.waits) {
		position: sticky;
		z-index: 3;
		bottom: 0;
	}
	@media (max-width: 719px) {
		h1 {
			font: var(--page);
		}
	}
</style>
