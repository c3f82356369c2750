<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Link } from '../../api/client';
	import { fieldError, errorMessage, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Draft from '../../parts/Draft.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import { toPatch, toForm, type Form, type FormSlot } from './edit';
	import { kindName, nameOf, type LiveCode, type Preset } from '../../subjects/group/groups';
	import Kind from './Kind.svelte';
	import Next from './Next.svelte';
	import Theirs from '../../subjects/group/Theirs.svelte';
	import { groupWords as w } from '../../subjects/group/words';

	/** Edits a live code and its groups, but not the groups' codes. */
	let {
		code,
		codes,
		presets,
		ondone,
	}: { code: LiveCode; codes: LiveCode[]; presets: Preset[]; ondone: (saved?: Link) => void } = $props();

	const path = untrack(() => ({ domain: code.domain, slug: code.slug }));
	let base: Link | undefined = $state.raw();
	let form: Form | undefined = $state();
	/** The version that someone else saved meanwhile. */
	let theirs: Link | undefined = $state.raw();
	let busy = $state(false);
	let unsent: { saved: () => void } | undefined = $state.raw();
	let error: unknown = $state.raw();
	let added = 0;

	async function read(): Promise<Link | undefined> {
		const { data, error: wrong } = await settle(api.GET('/v1/links/{domain}/{slug}', { params: { path } }));
		error = wrong;
		return data;
	}

	function take(link: Link | undefined) {
		if (link) {
			[base, theirs, form] = [link, undefined, toForm(link)];
		}
	}
	const begin = async () => take(await read());
	void begin();

	const put = (link: Link, values: Form) =>
		settle(
			api.PATCH('/v1/links/{domain}/{slug}', {
				params: { path, header: { 'If-Match': `"${link.revision}"`, 'Idempotency-Key': onceKey() } },
				body: toPatch(values, link, presets),
			}),
		);

	async function save(event?: SubmitEvent) {
		event?.preventDefault();
		if (!base || !form) {
			return;
		}
		busy = true;
		const values = $state.snapshot(form);
		let { data, error: wrong } = await put(base, values);
		while (statusOf(wrong) === 412) {
			const now = await read();
			if (!now) {
				wrong = error;
			} else if (JSON.stringify(toForm(now)) === JSON.stringify(toForm(base))) {
				// a code was replaced, or members were counted
				base = now;
				({ data, error: wrong } = await put(now, values));
			} else {
				[theirs, wrong] = [now, undefined];
			}
		}
		busy = false;
		error = wrong;
		if (data) {
			unsent?.saved();
			ondone(data);
		}
	}

	function saveMine() {
		[base, theirs] = [theirs, undefined];
		void save();
	}

	function add() {
		const last = form?.slots.at(-1);
		form?.slots.push({
			id: --added,
			name: '',
			topic: last?.topic ?? '',
			by: last?.by ?? 'size',
			limit: last?.limit ?? '',
		});
	}

	function move(slots: FormSlot[], from: number, to: number) {
		slots.splice(to, 0, ...slots.splice(from, 1));
	}

	const limitOf = (s: FormSlot) =>
		s.limit ? `${s.by === 'daily' ? w().daily : w().size} ${s.limit}` : w().anyNumber;
	const lines = (t: Form) =>
		[
			t.title,
			t.notice,
			t.welcome,
			t.rules,
			t.url,
			kindName(t.kind, presets),
			t.next && `${w().next} ${t.next}`,
			...t.slots.map((s) => [s.name, s.topic, limitOf(s)].filter(Boolean).join(' · ')),
		].filter(Boolean);
</script>

{#if !form || !base}
	{#if error}<Note kind="bad">{errorMessage(error)}</Note><Button onclick={begin}>{common().again}</Button>{/if}
{:else}
	{@const slots = form.slots}
	<form onsubmit={save}>
		<Draft bind:this={unsent} name="live code {base.id}" bind:values={form} />
		<h2>{w().editOf(escapeControls(nameOf(code)))}</h2>
		<Field
			label={w().name}
			bind:value={form.title}
			help={w().nameHow}
			maxlength={200}
			error={fieldError(error, 'title')}
		/>
		<Field
			label={w().notice}
			bind:value={form.notice}
			help={w().noticeHow}
			maxlength={200}
			optional
			error={fieldError(error, 'live.notice')}
		/>
		<Field
			label={w().welcome}
			lines
			bind:value={form.welcome}
			maxlength={500}
			optional
			error={fieldError(error, 'live.welcome')}
		/>
		<Field
			label={w().rules}
			lines
			bind:value={form.rules}
			help={w().rulesHow}
			maxlength={2000}
			optional
			error={fieldError(error, 'live.rules')}
		/>
		<Kind {presets} was={base.live?.kind ?? ''} bind:value={form.kind} />
		<Next {codes} domain={path.domain} own={path.slug} bind:value={form.next} />
		{#each slots as slot, i (slot.id)}
			{@const wrong = (field: string) => fieldError(error, `live.slots[${i}].${field}`)}
			<fieldset>
				<legend>{escapeControls(slot.name) || w().newGroup}</legend>
				<Field label={w().groupName} bind:value={slot.name} maxlength={60} required error={wrong('name')} />
				<Field
					label={w().topic}
					bind:value={slot.topic}
					maxlength={30}
					optional
					help={i ? undefined : w().topicHow}
					error={wrong('topic')}
				/>
				<Field
					label={w().limit}
					type="number"
					inputmode="numeric"
					min="1"
					optional
					placeholder={w().anyNumber}
					bind:value={() => slot.limit, (v) => (slot.limit = String(v ?? ''))}
					error={wrong(slot.by)}
				/>
				<Segments
					label={w().limit}
					bind:value={slot.by}
					options={[
						['size', w().size],
						['daily', w().daily],
					]}
				/>
				{#if slots.length > 1}
					<div class="ways">
						<Button kind="bare" disabled={i === 0} onclick={() => move(slots, i, i - 1)}>{w().up}</Button>
						<Button kind="bare" disabled={i === slots.length - 1} onclick={() => move(slots, i, i + 1)}>
							{w().down}
						</Button>
					</div>
				{/if}
			</fieldset>
		{/each}
		<div><Button icon="plus" onclick={add}>{w().addGroup}</Button></div>
		<Field
			label={w().fallback}
			type="url"
			optional
			help={w().fallbackHow}
			bind:value={form.url}
			error={fieldError(error, 'url')}
		/>
		{#if theirs}
			<Theirs lines={lines(toForm(theirs))} {busy} onmine={saveMine} ontheirs={() => take(theirs)} />
		{:else}
			{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
			<div class="ways">
				<Button kind="main" type="submit" {busy}>{common().save}</Button>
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
	form,
	fieldset {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1.25rem;
	}
	form {
		max-width: 40rem;
	}
	fieldset {
		gap: 0.875rem;
		min-width: 0;
		padding: 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
	}
	legend {
		padding-inline: 0.375rem;
		font-weight: 650;
	}
	.ways {
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
	}
</style>
