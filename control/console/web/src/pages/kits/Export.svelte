<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage, fieldError } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { download } from '../../app/download.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls, labelled } from '../../text/format';
	import { kitWords as w } from './words';

	/** Makes a template of what was built here, as a file. */
	let { onclose }: { onclose: () => void } = $props();

	let built: { name: string; title: string }[] = $state.raw([]);
	let links: string[] = $state([]);
	let results: { name: string; title?: string }[] = $state.raw([]);
	let campaigns: string[] = $state([]);
	let title = $state('');
	let questions = $state(w().asks.map((ask) => ({ ask, example: '' })));
	/** What the file that was saved asks for, and what it leaves out. */
	let packed: Schemas['PackedKitBody'] | undefined = $state.raw();
	let error: unknown = $state.raw();

	const newest = api.GET('/v1/links', { params: { query: { limit: 100 } } }); // pages have no list of their own
	void Promise.all([
		settle(api.GET('/v1/live-codes')),
		settle(api.GET('/v1/weeks')),
		settle(newest),
		settle(api.GET('/v1/campaigns')),
	]).then(([codes, weeks, all, made]) => {
		error = codes.error ?? weeks.error ?? all.error;
		const pages = (all.data?.links ?? []).filter((l) => l.page);
		built = [...(codes.data?.live_codes ?? []), ...(weeks.data?.weeks ?? []), ...pages].map((l) => ({
			name: `${l.domain}/${l.slug}`,
			title: l.title || l.slug,
		}));
		results = made.data?.campaigns ?? [];
	});

	async function save(event: SubmitEvent) {
		event.preventDefault();
		const name =
			(links[0]?.split('/')[1] ?? '')
				.toLowerCase()
				.replace(/[^a-z0-9]+/g, '-')
				.replace(/^[^a-z]+|-$/g, '') || 'template';
		const body = {
			name,
			title,
			links,
			campaigns,
			questions: questions.filter((q) => q.ask.trim() && q.example.trim()),
		};
		const { data, error: wrong } = await settle(api.POST('/v1/kits/export', { body }));
		error = wrong;
		if (data?.file) {
			const file = new Blob([data.file], { type: 'text/yaml' });
			download(file, `${title.replace(/[\\/:*?"<>|]/g, ' ').trim() || name}.yaml`);
			const pictures = data.file.match(/data:image\/[^\s"']+/g) ?? [];
			toasts.show(
				w().saved(Math.ceil(file.size / 1024), pictures.length, Math.ceil(pictures.join('').length / 1024)),
			);
			packed = data;
		}
	}
</script>

<form onsubmit={save}>
	<p class="soft">{w().exportHow}</p>
	{#each built as l (l.name)}
		<label class="link">
			<input type="checkbox" value={l.name} bind:group={links} />
			{escapeControls(l.title)} <span class="second">{l.name}</span>
		</label>
	{/each}
	{#if results.length}<p class="soft">{w().results}</p>{/if}
	{#each results as c (c.name)}
		<label class="link">
			<input type="checkbox" value={c.name} bind:group={campaigns} />
			{escapeControls(c.title || c.name)}
		</label>
	{/each}
	<Field label={w().called} bind:value={title} required maxlength={200} error={fieldError(error, 'title')} />
	{#each questions as q, i (i)}
		<div class="two">
			<Field label={w().ask} bind:value={q.ask} maxlength={200} /><Field
				label={w().replaces}
				bind:value={q.example}
				placeholder={w().examples[i] ?? ''}
				help={i ? undefined : w().replacesHow}
				optional
			/>
		</div>
	{/each}
	{#if packed?.questions?.length}
		<section>
			<h3>{w().asked}</h3>
			{#each packed.questions as { name, ask, example } (name)}
				<p>{escapeControls(ask)} <span class="second soft">{escapeControls(example ?? '')}</span></p>
			{/each}
		</section>
	{/if}
	{#if packed?.left_out?.length}
		<Note title={w().leftOut}>
			{#each packed.left_out as { of, what, name }, i (i)}
				{escapeControls(labelled(of, `${w().omitted[what]} ${name ?? ''}`))}<br />
			{/each}
		</Note>
	{/if}
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	<div>
		<Button kind="main" type="submit" disabled={!links.length}>{w().file}</Button>
		{#if packed}<Button kind="bare" onclick={onclose}>{common().close}</Button>{/if}
	</div>
</form>

<style>
	form {
		display: grid;
		gap: 1rem;
		max-width: 48rem;
		margin-block: 1.25rem;
		padding: 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	section {
		overflow-wrap: anywhere;
	}
	.link {
		min-height: 1.75rem;
	}
	.two {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 15rem), 1fr));
		gap: 0.75rem;
	}
</style>
