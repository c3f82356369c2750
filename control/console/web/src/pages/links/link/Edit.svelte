<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Link } from '../../../api/client';
	import { fieldError, errorMessage, hasError, statusOf } from '../../../api/problem';
	import { settle } from '../../../api/settle';
	import { keep, recall } from '../../../app/draft';
	import { toWrong } from '../../../app/focus';
	import { toasts } from '../../../app/toast.svelte';
	import { catalog } from '../../../catalog/catalog.svelte';
	import { spaces } from '../../../catalog/spaces.svelte';
	import Tiles, { popularApps, popularPlatforms } from '../../../catalog/Tiles.svelte';
	import Button from '../../../parts/Button.svelte';
	import Fold from '../../../parts/Fold.svelte';
	import Field from '../../../parts/Field.svelte';
	import Note from '../../../parts/Note.svelte';
	import Tags from '../../../parts/Tags.svelte';
	import Unsaved from '../../../parts/Unsaved.svelte';
	import { listed } from '../../../text/format';
	import { language } from '../../../text/language.svelte';
	import { who } from '../../../text/who';
	import Choice from '../../../parts/Choice.svelte';
	import { fieldName, show } from '../../../subjects/link/fields';
	import { freeTexts } from '../../../subjects/link/fields.gen';
	import { clash, moreWords } from '../../../subjects/link/moreWords';
	import { wrongQuota } from '../../../subjects/link/quota';
	import UTM from '../../../subjects/link/UTM.svelte';
	import ConflictChoice from './ConflictChoice.svelte';
	import OrderTracking from './OrderTracking.svelte';
	import Where from './Where.svelte';
	import {
		compare,
		differing,
		merge,
		patch,
		valuesOf,
		type Conflict,
		type Field as Name,
		type Values,
	} from '../../../subjects/link/edit';
	import Preview from '../../../subjects/link/Preview.svelte';
	import { linkWords as w } from '../../../subjects/link/words';

	let {
		link,
		onsave,
		form = $bindable(),
	}: { link: Link; onsave: (link: Link) => void; form?: HTMLFormElement | undefined } = $props();

	const draft = untrack(() => `edit ${link.id}`);
	/** A stored draft continues from the version that it was based on. */
	const begun = untrack(() =>
		recall(draft, { revision: link.revision, base: valuesOf(link), typed: {} as Partial<Values>, at: '' }),
	);
	/** The version that changes are compared with, and its revision. */
	let base: Values = $state.raw({ ...untrack(() => valuesOf(link)), ...begun.base }); // An older draft lacks newer fields.
	let revision = $state(begun.revision);
	let values: Values = $state({ ...structuredClone(untrack(() => base)), ...begun.typed });
	/** When the changes were typed that are here from an earlier visit and were not saved; empty: there are none. */
	let left = $state(Object.keys(begun.typed).length ? begun.at || untrack(() => link.updated_at) : '');
	let conflict: Conflict | undefined = $state.raw();
	let by = $state('');
	let busy = $state(false);
	let failed: unknown = $state.raw();

	const others = $derived(catalog.ofPeople);
	const changed = $derived(differing(base, values));
	/** For those who connect other programs. */
	const technical = ['external_id'];
	/** Fields that few links have. */
	const folded = ['not_before', 'password', 'utm', 'preview', 'allow', 'aliases', 'external_id'] as const;
	const rare = $derived(
		folded.filter(
			(field) => show(field, field === 'password' ? link.has_password : link[field]) !== show(field, null),
		),
	);
	let more = $state(untrack(() => rare.length > 0 || folded.some((field) => changed.includes(field))));
	const errors = $derived((field: Name) => fieldError(failed, field));

	/** Passwords are never stored in the browser. */
	const stored = $derived(changed.filter((field) => field !== 'password'));
	$effect(() =>
		keep(
			draft,
			stored.length
				? {
						revision,
						base,
						typed: Object.fromEntries(stored.map((field) => [field, $state.snapshot(values)[field]])),
						at: left || new Date().toISOString(),
					}
				: undefined,
		),
	);
	// Without changes in the form, a new version, such as after an undo, replaces its values.
	$effect(() => {
		if (link.revision !== untrack(() => revision) && untrack(() => changed.length === 0)) {
			take(link);
		}
	});

	function take(saved: Link) {
		base = valuesOf(saved);
		values = valuesOf(saved);
		revision = saved.revision;
		conflict = undefined;
		failed = undefined;
		left = '';
	}

	async function save(event?: SubmitEvent) {
		event?.preventDefault();
		if (wrongQuota(values.quota)) {
			void toWrong();
			return;
		}
		busy = true;
		const path = { domain: link.domain, slug: link.slug };
		const result = await settle(
			api.PATCH('/v1/links/{domain}/{slug}', {
				params: { path, header: { 'If-Match': `"${revision}"`, 'Idempotency-Key': onceKey() } },
				body: patch(base, $state.snapshot(values)),
			}),
		);
		failed = result.error;
		if (result.data) {
			take(result.data);
			onsave(result.data);
			toasts.show(w().saved);
		} else if (statusOf(failed) === 412) {
			await meet(path);
		} else {
			more ||= folded.some((field) => hasError(failed, field));
			void toWrong();
		}
		busy = false;
	}

	/** Someone else has saved the link: shows both versions instead of overwriting theirs. */
	async function meet(path: { domain: string; slug: string }) {
		const { data: theirs } = await settle(api.GET('/v1/links/{domain}/{slug}', { params: { path } }));
		if (!theirs) {
			return;
		}
		failed = undefined;
		const found = compare(base, $state.snapshot(values), valuesOf(theirs));
		if (!found.both.length && !found.mine.length) {
			take(theirs); // both made the same changes
			onsave(theirs);
			toasts.show(w().saved);
			return;
		}
		revision = theirs.revision;
		const { data } = await settle(
			api.GET('/v1/links/{domain}/{slug}/history', { params: { path, query: { limit: 1 } } }),
		);
		const last = data?.versions?.[0];
		by = last ? who(last.by, last.by_name) : '';
		conflict = found;
	}

	async function choose(keepMine: Name[]) {
		if (conflict) {
			const merged = merge(conflict, $state.snapshot(values), keepMine);
			base = conflict.theirs;
			values = merged;
			conflict = undefined;
			await save();
		}
	}
</script>

{#snippet free({ name, lines }: (typeof freeTexts)[number])}
	{#if name === 'click_parameter'}
		<OrderTracking bind:value={values.click_parameter} error={errors(name)} />
	{:else if name !== 'space'}
		<Field label={fieldName(name)} {lines} bind:value={values[name]} error={errors(name)} />
	{:else if spaces.all.length}
		<Choice label={fieldName(name)} options={[['', w().noSpace], ...spaces.options]} bind:value={values.space} />
	{/if}
{/snippet}

{#snippet guarded()}
	<Tiles
		label={fieldName('guard')}
		bind:chosen={values.guard}
		all={catalog.apps}
		first={popularApps().slice(0, 6)}
		low
	/>
{/snippet}

<form bind:this={form} onsubmit={save} oninput={() => (failed = undefined)} aria-label={w().edit}>
	{#if conflict}
		<ConflictChoice {conflict} mine={values} {by} {busy} onchoose={choose} />
	{:else}
		<div class="fields">
			<h2>{w().edit}</h2>
			{#if left && changed.length}
				<Unsaved at={left} fields={listed(changed.map(fieldName))} ondiscard={() => take(link)} />
			{/if}
			<Where {link} {base} bind:values error={(at) => fieldError(failed, at)} />
			{#if !link.live}
				{#if language.code === 'zh'}
					<div>
						<h3>{fieldName('guard')}</h3>
						{@render guarded()}
					</div>
				{:else}
					<Fold title={fieldName('guard')} summary={values.guard.length ? show('guard', values.guard) : ''}>
						{@render guarded()}
					</Fold>
				{/if}
			{/if}
			<div class="two">
				<Field
					label={fieldName('not_after')}
					type="datetime-local"
					bind:value={values.not_after}
					error={errors('not_after')}
				/>
				{#if !link.live}<Field
						label={fieldName('quota')}
						inputmode="numeric"
						bind:value={values.quota}
						placeholder={w().noLimit}
						error={wrongQuota(values.quota) ?? errors('quota')}
					/>{/if}
			</div>
			<Field
				label={fieldName('fallback_url')}
				inputmode="url"
				bind:value={values.fallback_url}
				placeholder="https://"
				help={w().page}
				error={errors('fallback_url')}
			/>
			{#each freeTexts.filter(({ name }) => !technical.includes(name)) as field (field.name)}{@render free(
					field,
				)}{/each}
			<Tags label={fieldName('tags')} bind:value={values.tags} />
			<Fold
				title={moreWords().more}
				summary={listed((rare.length ? rare : (['not_before', 'password', 'utm'] as const)).map(fieldName))}
				bind:open={more}
			>
				<Field
					label={fieldName('not_before')}
					type="datetime-local"
					bind:value={values.not_before}
					error={errors('not_before')}
				/>
				<Field
					label={fieldName('password')}
					bind:value={values.password}
					help={w().password}
					error={errors('password')}
				/>
				<UTM bind:value={values.utm} />
				<Preview bind:value={values.preview} />
				{#if !link.live}
					<div>
						<h3>{fieldName('allow')}</h3>
						<Tiles
							label={fieldName('allow')}
							bind:chosen={values.allow}
							all={others}
							first={popularPlatforms()}
							low
						/>
						{#if errors('allow')}<Note kind="bad">{clash(values) ?? errors('allow')}</Note>{/if}
					</div>
				{/if}
				<Tags label={fieldName('aliases')} bind:value={values.aliases} known={false} />
				{#if errors('aliases')}<Note kind="bad">{errors('aliases')}</Note>{/if}
				{#each freeTexts.filter(({ name }) => technical.includes(name)) as field (field.name)}{@render free(
						field,
					)}{/each}
			</Fold>
			{#if failed && !changed.some((field) => errors(field))}<Note kind="bad">{errorMessage(failed)}</Note>{/if}
		</div>
		{#if changed.length}
			<footer>
				<span>{w().changes(listed(changed.map(fieldName)))}</span>
				<Button kind="bare" onclick={() => take(link)}>{w().reset}</Button>
				<Button kind="main" type="submit" {busy}>{w().save}</Button>
			</footer>
		{/if}
	{/if}
</form>

<style>
	form {
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	.fields {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1rem;
		padding: 1.25rem;
	}
	h3 {
		margin-bottom: 0.375rem;
		font: inherit;
		font-weight: 600;
	}
	.two {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(15rem, 1fr));
		gap: 0.75rem;
	}
	footer {
		position: sticky;
		bottom: 0;
		display: flex;
		align-items: center;
		gap: 0.75rem;
		padding: 0.625rem 1.25rem;
		border-top: 1px solid var(--line);
		border-radius: 0 0 var(--radius-panel) var(--radius-panel);
		background: var(--tint);
	}
	footer span {
		flex: 1;
	}
	@media (max-width: 719px) {
		form {
			border: 0;
			background: none;
		}
		.fields {
			padding: 0;
		}
		footer {
			bottom: calc(3.75rem + env(safe-area-inset-bottom));
			margin: 1rem calc(-1 * var(--margin)) 0;
			padding-inline: var(--margin);
			border-radius: 0;
		}
	}
</style>
