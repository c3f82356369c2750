<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Link } from '../../api/client';
	import { fieldError, errorMessage, hasError, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toWrong } from '../../app/focus';
	import { toasts } from '../../app/toast.svelte';
	import Draft from '../../parts/Draft.svelte';
	import FileButton from '../../parts/FileButton.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Fold from '../../parts/Fold.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import Tags from '../../parts/Tags.svelte';
	import DomainChoice from '../../catalog/DomainChoice.svelte';
	import { nameOf, type LiveCode } from '../../subjects/group/groups';
	import Theirs from '../../subjects/group/Theirs.svelte';
	import { common } from '../../text/common';
	import { readPicture, storePicture } from '../../subjects/week/ownPicture';
	import {
		fromForm,
		hasLink,
		identity,
		timeOf,
		toForm,
		weekdays,
		type Entry,
		type FormEntry,
		type Week,
	} from '../../subjects/week/week';
	import { weekWords as w } from '../../subjects/week/words';

	/** Creates a week, or edits one; its link stays the same. */
	let { week, ondone }: { week: Week | undefined; ondone: (saved?: boolean) => void } = $props();

	let path = $state.raw(untrack(() => week && { domain: week.domain, slug: week.slug }));
	const blank = (): FormEntry => ({
		kind: 'weekly',
		days: [],
		date: '',
		from: '',
		until: '',
		title: '',
		url: '',
		text: '',
		picture: '',
		was: '',
		open: true,
	});
	const first = (): FormEntry[] =>
		w().first.map(({ day, hours, title, text }) => toForm({ days: [day], hours, title, text, url: '' }));

	let title = $state(untrack(() => week?.title ?? ''));
	let gap = $state(untrack(() => week?.url ?? ''));
	let domain = $state('');
	let space = $state('');
	let slug = $state('');
	/** Its groups have one of them. */
	let tags: string[] = $state([]);
	let entries: FormEntry[] = $state(untrack(() => (week ? [] : first())));
	/** The version being edited. A new week has none; an existing one cannot be saved before it is loaded. */
	let base: Link | undefined = $state.raw();
	/** The version that someone else saved meanwhile. */
	let theirs: Link | undefined = $state.raw();
	let busy = $state(false);
	let unsent: { saved: () => void } | undefined = $state.raw();
	let error: unknown = $state.raw();

	async function read(): Promise<Link | undefined> {
		const { data, error: wrong } = path
			? await settle(api.GET('/v1/links/{domain}/{slug}', { params: { path } }))
			: {};
		error = wrong;
		return data;
	}

	function take(link: Link | undefined) {
		if (link) {
			[title, gap, tags, base, theirs] = [link.title, link.url, link.tags ?? [], link, undefined];
			// Entries with the link's default destination follow it.
			entries = (link.week?.entries ?? []).map((e) => ({
				...toForm(e),
				...(e.url === link.url && e.text?.includes('{link}') ? { url: '' } : {}),
			}));
		}
	}
	/** Where posts in groups often lead. */
	let codes: LiveCode[] = $state.raw([]);
	void settle(api.GET('/v1/live-codes')).then(({ data }) => (codes = data?.live_codes ?? []));

	const begin = async () => take(await read());
	void begin();

	async function save(event?: SubmitEvent) {
		event?.preventDefault();
		busy = true;
		const all = entries.map(fromForm).map((e) => ({ ...e, url: e.url || (hasLink(e) ? gap.trim() : '') }));
		const body = { title, url: gap.trim(), tags, week: { entries: all } };
		const key = onceKey();
		const { data, error: wrong } = await settle(
			path
				? api.PATCH('/v1/links/{domain}/{slug}', {
						params: { path, header: { 'If-Match': `"${base?.revision}"`, 'Idempotency-Key': key } },
						body,
					})
				: api.POST('/v1/links', {
						params: { header: { 'Idempotency-Key': key } },
						body: {
							...body,
							...(domain ? { domain } : {}),
							...(space ? { space } : {}),
							...(slug.trim() ? { slug: slug.trim() } : {}),
						},
					}),
		);
		let now = data;
		error = wrong;
		for (const [i, e] of entries.entries()) {
			if (now && !error && e.file) {
				const stored = await storePicture(now, { entry: i }, e.file);
				error = stored.error;
				if (stored.data) {
					now = stored.data;
					[e.picture, e.file] = [now.week?.entries?.[i]?.picture ?? '', undefined];
				}
			}
		}
		busy = false;
		if (statusOf(wrong) === 412) {
			theirs = await read();
		}
		if (now && error) {
			// the week is stored, but not all of its pictures
			[path, base] = [{ domain: now.domain, slug: now.slug }, now];
		} else if (now) {
			unsent?.saved();
			toasts.show(w().saved);
			ondone(true);
		} else {
			entries.forEach((e, i) => (e.open ||= hasError(error, `week\\.entries\\[${i}`)));
			void toWrong();
		}
	}

	/** Replaces their version with the form. Entries keep the pictures of their version, unless they were changed here. */
	function saveMine() {
		const there = theirs?.week?.entries ?? [];
		for (const e of entries) {
			const same = there.find((other) => identity(other) === e.was);
			e.picture = same ? (same.picture ?? '') : e.picture;
		}
		[base, theirs] = [theirs, undefined];
		void save();
	}

	const when = (e: Entry) => `${e.date || (e.days ?? []).map((d) => w().days[d]).join(' ')} ${timeOf(e)}`;
	const said = (e: Entry) => [e.title, when(e), e.url, e.picture && w().pictured].filter(Boolean).join(' · ');

	function toggle(e: FormEntry, day: string) {
		e.days = weekdays.filter((d) => (d === day) !== e.days.includes(d));
	}

	/** What a draft keeps: not files, which it cannot, nor which entries are unfolded. */
	const typedValues = () => ({ title, gap, slug, entries: entries.map(({ file: _, open: __, ...typed }) => typed) });

	function restore(draft: ReturnType<typeof typedValues>): void {
		({ title, gap, slug } = draft);
		entries = draft.entries.map((entry) => ({ ...entry, open: false }));
	}
</script>

{#if path && !base}
	{#if error}<Note kind="bad">{errorMessage(error)}</Note><Button onclick={begin}>{common().again}</Button>{/if}
{:else}
	<form onsubmit={save}>
		<Draft bind:this={unsent} name="week {base?.id ?? ''}" bind:values={typedValues, restore} />
		<datalist id="codes">
			{#each codes as code (code.short_url)}<option value={code.short_url}>{nameOf(code)}</option>{/each}
		</datalist>
		{#if !path}<p class="soft">{w().noneHow}</p>{/if}
		<Field label={w().name} bind:value={title} maxlength={200} help={w().nameHow} />
		<Field
			label={w().gap}
			inputmode="url"
			placeholder="https://"
			required
			bind:value={gap}
			error={fieldError(error, 'url')}
		/>
		{#if !path}
			<DomainChoice bind:value={domain} bind:space />
			<Field label={w().slug} optional bind:value={slug} error={fieldError(error, 'slug')} />
		{/if}
		<div>
			<Tags label={w().tags} bind:value={tags} />
			<p class="second">{w().tagsHow}</p>
		</div>
		{#each entries as e, i (e)}
			{@const wrong = (field: string) => fieldError(error, `week.entries[${i}]${field}`)}
			<Fold title={e.title || w().more} summary={when(fromForm(e))} bind:open={e.open}>
				<Field label={w().entry} bind:value={e.title} maxlength={60} error={wrong('.title') ?? wrong('')} />
				<Segments
					label={w().when}
					bind:value={e.kind}
					options={[
						['weekly', w().weekly],
						['once', w().once],
					]}
				/>
				{#if e.kind === 'weekly'}
					<div class="days" role="group" aria-label={w().when}>
						{#each weekdays as day (day)}<button
								type="button"
								aria-pressed={e.days.includes(day)}
								onclick={() => toggle(e, day)}
							>
								{w().days[day]}
							</button>{/each}
					</div>
					{#if wrong('.days')}<p class="bad">{wrong('.days')}</p>{/if}
				{:else}
					<Field label={w().date} type="date" bind:value={e.date} error={wrong('.date') ?? wrong('.days')} />
				{/if}
				<div class="two">
					<Field
						label={w().from}
						type="time"
						required={!!e.until}
						bind:value={e.from}
						error={wrong('.hours')}
					/>
					<Field label={w().until} type="time" required={!!e.from} bind:value={e.until} />
				</div>
				<p class="second">{w().hoursHow}</p>
				<Field
					label={w().to}
					inputmode="url"
					optional
					list="codes"
					placeholder={(hasLink(fromForm(e)) && gap) || 'https://'}
					bind:value={e.url}
					error={wrong('.url')}
				/>
				<Field
					label={w().text}
					lines
					bind:value={e.text}
					help={w().textHow(!!e.url)}
					maxlength={500}
					error={wrong('.text')}
				/>
				<FileButton
					label={w().picture}
					accept="image/png,image/jpeg,image/gif,image/webp"
					chosen={e.file?.name}
					onfile={(file) => (e.file = file)}
				/>
				{#if path && e.picture && e.file === undefined}
					{#await readPicture(path, e) then picture}
						{#if picture}
							{@const url = URL.createObjectURL(picture)}
							<img src={url} alt={w().pictureOf(e.title)} onload={() => URL.revokeObjectURL(url)} />
						{/if}
					{/await}
					<div><Button kind="bare" icon="trash" onclick={() => (e.file = null)}>{w().removeOwn}</Button></div>
				{/if}
				<div>
					<Button kind="bare" icon="trash" onclick={() => (entries = entries.filter((other) => other !== e))}>
						{w().remove(e.title)}
					</Button>
				</div>
			</Fold>
		{/each}
		<div><Button icon="plus" onclick={() => (entries = [...entries, blank()])}>{w().more}</Button></div>
		{#if theirs}
			<Theirs
				lines={(theirs.week?.entries ?? []).map(said)}
				{busy}
				onmine={saveMine}
				ontheirs={() => take(theirs)}
			/>
		{:else}
			{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
			<div class="ways">
				<Button kind="main" type="submit" {busy}>{path ? common().save : w().create}</Button>
				<Button
					kind="bare"
					onclick={() => {
						unsent?.saved();
						ondone();
					}}
				>
					{common().cancel}
				</Button>
			</div>
		{/if}
	</form>
{/if}

<style>
	form {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1.25rem;
		max-width: 40rem;
		margin-block: 1.25rem 1.75rem;
	}
	img {
		max-width: 100%;
		max-height: 12rem;
		border-radius: var(--radius);
	}
	.two {
		display: grid;
		grid-template-columns: repeat(2, minmax(0, 1fr));
		gap: 0.75rem;
	}
	.days {
		display: grid;
		grid-template-columns: repeat(7, minmax(0, 1fr));
		gap: 0.25rem;
	}
	.days button {
		min-height: var(--control);
		padding: 0;
		border: 1px solid var(--edge);
		border-radius: var(--radius-tag);
		background: var(--card);
	}
	.days [aria-pressed='true'] {
		border-color: var(--accent);
		background: var(--tint);
		font-weight: 650;
	}
	.bad {
		color: var(--bad);
		font: var(--second);
	}
	.ways {
		display: flex;
		gap: 0.5rem;
	}
</style>
