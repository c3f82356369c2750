<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Link, type Schemas } from '../../api/client';
	import { errorMessage, fieldError, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toWrong } from '../../app/focus';
	import { linkPath, route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import FileButton from '../../parts/FileButton.svelte';
	import Button from '../../parts/Button.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Field from '../../parts/Field.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { fromField, toField } from '../../text/local';
	import { catalog } from '../../catalog/catalog.svelte';
	import DomainChoice from '../../catalog/DomainChoice.svelte';
	import Theirs from '../../subjects/group/Theirs.svelte';
	import { complete } from '../../subjects/link/address';
	import { shrink } from '../../subjects/link/picture';
	import { pictureWords } from '../../subjects/link/pictureWords';
	import Preview from './Preview.svelte';
	import { pageWords as w } from './words';

	/** Makes a page of links, or edits that of a link. */
	let { domain = '', slug = '' }: { domain?: string; slug?: string } = $props();

	const blank = { id: 0, title: '', url: '', picture: '', from: '', until: '' };
	/** What texts and pictures of a page may take together, and each picture, in bytes. */
	const room = 18_000;
	const most = 2048;
	const path = untrack(() => (slug ? { domain, slug } : undefined));
	let base: Link | undefined = $state.raw();
	/** The version that someone else saved meanwhile. */
	let theirs: Link | undefined = $state.raw();
	let place = $state('');
	let space = $state('');
	let values = $state({ title: '', text: '', url: '', slug: '' });
	let buttons = $state([{ ...blank }, { ...blank }]);
	let error: unknown = $state.raw();
	let busy = $state(false);
	let unsent: { saved: () => void } | undefined = $state.raw();
	/** How often each button was followed, by the name that its clicks are counted under. */
	let clicks: Record<string, number> = $state.raw({});

	if (path && session.may('get-top-clicks')) {
		void settle(api.GET('/v1/stats/top', { params: { query: { ...path, by: 'route', limit: 100 } } })).then(
			({ data }) => (clicks = Object.fromEntries((data?.values ?? []).map((v) => [v.value, v.people]))),
		);
	}
	async function read(): Promise<Link | undefined> {
		const { data, error: wrong } = path
			? await settle(api.GET('/v1/links/{domain}/{slug}', { params: { path } }))
			: {};
		error = wrong;
		return data;
	}
	function take(link: Link | undefined) {
		if (link) {
			[base, theirs] = [link, undefined];
			values = { title: link.title, text: link.page?.text ?? '', url: link.url, slug };
			buttons = (link.page?.buttons ?? [{ ...blank, title: link.title, url: link.url }]).map((b) => ({
				...blank,
				...b,
				from: toField(b.from),
				until: toField(b.until),
			}));
		}
	}
	void read().then(take);
	catalog.load();

	const address = (url: string) => url.trim() && complete(url);

	async function save(event?: SubmitEvent) {
		event?.preventDefault();
		again = save;
		busy = true;
		const pictures = buttons.filter((b) => b.picture);
		const share =
			(room - new Blob([values.title, values.title, values.text, ...buttons.map((b) => b.title)]).size) /
			pictures.length;
		await Promise.all(
			pictures
				.filter((b) => b.picture.length > share)
				.map(async (b) => (b.picture = (await shrink(b.picture, share)) || b.picture)),
		);
		const all: Schemas['Button'][] = buttons.map((b) => ({
			id: b.id,
			title: b.title,
			url: address(b.url),
			picture: b.picture,
			from: fromField(b.from),
			until: fromField(b.until),
		}));
		const body = {
			title: values.title,
			url: address(values.url) || (all[0]?.url ?? ''),
			page: { text: values.text, buttons: all },
		};
		await finish(
			await (path
				? change(body)
				: settle(
						api.POST('/v1/links', {
							params: { header: { 'Idempotency-Key': onceKey() } },
							body: {
								...body,
								...(place ? { domain: place } : {}),
								...(space ? { space } : {}),
								...(values.slug.trim() ? { slug: values.slug.trim() } : {}),
							},
						}),
					)),
		);
	}

	const change = (body: Schemas['LinkPatch']) =>
		settle(
			api.PATCH('/v1/links/{domain}/{slug}', {
				params: {
					path: { domain, slug },
					header: { 'Idempotency-Key': onceKey(), 'If-Match': `"${base?.revision}"` },
				},
				body,
			}),
		);

	const redirect = async () => {
		again = redirect;
		await finish(await change({ page: null }));
	};
	/** The last change that was tried. */
	let again: () => Promise<void> = save;

	function mine() {
		[base, theirs] = [theirs, undefined];
		void again();
	}

	async function finish({ data, error: wrong }: { data?: Link; error?: unknown }) {
		theirs = statusOf(wrong) === 412 ? await read() : undefined;
		[error, busy] = [theirs ? undefined : wrong, false];
		if (data) {
			unsent?.saved();
			toasts.show(data.page ? w().saved : w().redirects);
			route.go(linkPath(data.domain, data.slug));
		} else {
			void toWrong();
		}
	}

	async function picture(b: typeof blank, file: File | undefined) {
		if (file) {
			const source = URL.createObjectURL(file);
			const made = await shrink(source, most);
			URL.revokeObjectURL(source);
			b.picture = made || b.picture;
			error = made ? undefined : { detail: pictureWords().noPicture };
		}
	}

	function move(from: number, to: number) {
		buttons.splice(to, 0, ...buttons.splice(from, 1));
	}
</script>

<h1>{w().title}</h1>
{#if path && !base}{#if error}<Note kind="bad">{errorMessage(error)}</Note>{:else}<Loading />{/if}{:else}
	<div class="editor">
		<form onsubmit={save}>
			<Draft
				bind:this={unsent}
				name="page {base?.id ?? ''}"
				bind:values={
					() => ({ values, buttons, place, space }), (draft) => ({ values, buttons, place, space } = draft)
				}
			/>
			<Field
				label={w().name}
				bind:value={values.title}
				required
				maxlength={200}
				error={fieldError(error, 'title')}
			/>
			<Field
				label={w().text}
				bind:value={values.text}
				optional
				maxlength={200}
				error={fieldError(error, 'page.text')}
			/>
			{#each buttons as b, i (b)}
				{@const wrong = (field: string) => fieldError(error, `page.buttons[${i}].${field}`)}
				{@const count = clicks[`button-${b.id}`]}
				<fieldset>
					<legend>
						{b.title || w().button(i + 1)}{#if count}
							<span class="second">{w().clicks(count)}</span>{/if}
					</legend>
					<Field label={w().says} bind:value={b.title} required maxlength={60} error={wrong('title')} />
					<Field
						label={w().leads}
						bind:value={b.url}
						required
						placeholder="https://"
						inputmode="url"
						error={wrong('url')}
					/>
					<div class="ways">
						{#if b.picture}<img src={b.picture} alt="" width="40" height="40" /><Button
								kind="bare"
								onclick={() => (b.picture = '')}
							>
								{pictureWords().without}
							</Button>{/if}
						<FileButton label={w().picture} accept="image/*" onfile={(file) => picture(b, file)} />
					</div>
					<div class="two">
						<Field
							label={w().from}
							type="datetime-local"
							bind:value={b.from}
							optional
							error={wrong('from')}
						/>
						<Field
							label={w().until}
							type="datetime-local"
							bind:value={b.until}
							optional
							error={wrong('until')}
						/>
					</div>
					<div class="ways">
						<Button kind="bare" disabled={i === 0} onclick={() => move(i, i - 1)}>{w().up}</Button>
						<Button kind="bare" disabled={i === buttons.length - 1} onclick={() => move(i, i + 1)}>
							{w().down}
						</Button>
						<Button
							kind="bare"
							icon="trash"
							disabled={buttons.length === 1}
							onclick={() => buttons.splice(i, 1)}
						>
							{w().remove}
						</Button>
					</div>
				</fieldset>
			{/each}
			<div>
				<Button icon="plus" disabled={buttons.length >= 30} onclick={() => buttons.push({ ...blank })}>
					{w().add}
				</Button>
			</div>
			<Field
				label={w().otherwise}
				bind:value={values.url}
				optional
				placeholder={buttons[0]?.url}
				inputmode="url"
				error={fieldError(error, 'url')}
			/>
			{#if !path}<DomainChoice bind:value={place} bind:space /><Field
					label={w().slug}
					bind:value={values.slug}
					optional
					error={fieldError(error, 'slug')}
				/>{/if}
			{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
			{#if theirs}
				<Theirs
					lines={[
						theirs.title,
						theirs.page?.text ?? '',
						theirs.url,
						...(theirs.page?.buttons ?? []).map((b) => `${b.title} · ${b.url}`),
					].filter(Boolean)}
					{busy}
					onmine={mine}
					ontheirs={() => take(theirs)}
				/>
			{:else}
				<div class="ways">
					<Button kind="main" type="submit" {busy}>{common().save}</Button>
					{#if base?.page}<Button kind="bare" onclick={redirect}>{w().redirect}</Button>{/if}
				</div>
			{/if}
		</form>
		<aside>
			<Preview
				title={values.title}
				text={values.text}
				{buttons}
				domain={catalog.domains.find(({ name }) => name === (domain || place)) ?? catalog.main}
			/>
		</aside>
	</div>
{/if}

<style>
	form,
	fieldset {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1rem;
		max-width: 40rem;
		margin-block: 1rem;
	}
	fieldset {
		min-width: 0;
		margin: 0;
		padding: 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	.two {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 13rem), 1fr));
		gap: 0.75rem;
	}
	.ways {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem;
	}
	.editor {
		display: grid;
		grid-template-columns: minmax(0, 40rem) 20rem;
		align-items: start;
		gap: 0 3rem;
	}
	aside {
		position: sticky;
		top: 0;
	}
	@media (max-width: 1023px) {
		.editor {
			grid-template-columns: minmax(0, 40rem);
		}
	}
</style>
