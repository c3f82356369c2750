<script lang="ts">
	import Lazy from '../../app/Lazy.svelte';
	import { network } from '../../app/network.svelte';
	import { session } from '../../app/session.svelte';
	import { spaces } from '../../catalog/spaces.svelte';
	import { templates } from '../../catalog/templates.svelte';
	import Icon from '../../parts/Icon.svelte';
	import { extras, type Extra, type Form } from './form.svelte';
	import { moreWords as w } from '../../subjects/link/moreWords';

	/** Fields that most links do not need. wrong: what the server says of one. */
	let { form, wrong = () => undefined }: { form: Form; wrong?: (field: string) => string | undefined } = $props();

	const m = $derived(form.more);
	const only = $derived(session.onlySpaces);
	/** People who may make links only in some spaces choose one of these. */
	const places = $derived(
		only.length
			? spaces.options.filter(([name]) => only.includes(name))
			: [['', w().noSpace] as [string, string], ...spaces.options],
	);
	const offered = $derived(
		extras.filter(
			(name) =>
				(name !== 'space' || places.length > 1) &&
				(name !== 'template' || templates.options.length || m.template),
		),
	);
	let root: HTMLElement | undefined; // once the link is created, there is none

	async function toggle(name: Extra) {
		form.toggle(name);
		await network.load(() => import('./MoreFields.svelte'));
		await new Promise(requestAnimationFrame); // the first time, the fields appear after they are loaded
		if (form.has(name) && (name === 'split' || name === 'routes')) {
			await network.load(() => import('./Elsewhere.svelte'));
			await new Promise(requestAnimationFrame);
			document
				.querySelector<HTMLElement>(name === 'split' ? '.shares .add button' : '.routes .add button')
				?.focus();
			return;
		}
		const label = [...(root?.querySelectorAll<HTMLLabelElement>('.fields :is(label, legend)') ?? [])].find((l) =>
			l.innerText.startsWith(w().names[name]),
		);
		(label?.control ?? label?.parentElement?.querySelector('input'))?.focus();
	}
	spaces.load();
	templates.load();
</script>

<section bind:this={root}>
	<h2>{w().more}</h2>
	<div class="chips">
		{#each offered as name (name)}
			<button type="button" aria-pressed={form.has(name)} onclick={() => toggle(name)}>
				<Icon name={form.has(name) ? 'check' : 'plus'} size={16} />{w().names[name]}
			</button>
		{/each}
	</div>
	<p>
		<a class="way" href="/new/page">{w().page}</a>
		{#if session.may('create-live-code')}<a class="way" href="/groups?new">{w().group}</a>{/if}
	</p>
	{#if m.open.length}
		<Lazy within load={() => import('./MoreFields.svelte')} {form} {places} {wrong} />
	{/if}
</section>

<style>
	p {
		display: flex;
		flex-wrap: wrap;
		gap: 0.75rem 1.5rem;
		margin-top: 0.75rem;
	}
	section {
		margin-top: 0.75rem;
	}
	h2 {
		margin-bottom: 0.75rem;
	}
	.chips {
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
	}
	button {
		display: inline-flex;
		align-items: center;
		gap: 0.375rem;
		min-height: 2rem;
		padding: 0 0.75rem 0 0.5rem;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		background: none;
	}
	button:hover {
		border-color: var(--edge);
	}
	[aria-pressed='true'] {
		border-color: var(--accent);
		background: var(--tint);
	}
	@media (pointer: coarse) {
		button {
			min-height: 2.75rem;
		}
	}
	@media (max-width: 719px) {
		h2 {
			display: none;
		}
	}
</style>
