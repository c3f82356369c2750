<script lang="ts">
	import type { Domain } from '../../api/client';
	import Logo from '../../catalog/Logo.svelte';
	import { escapeControls } from '../../text/format';
	import { toField } from '../../text/local';
	import { pageWords as w } from './words';

	/** The page as visitors would see it now. */
	interface Props {
		title: string;
		text: string;
		/** The times are those of datetime-local fields. */
		buttons: { title: string; picture: string; from: string; until: string }[];
		domain: Domain | undefined;
	}
	let { title, text, buttons, domain }: Props = $props();

	const named = $derived(buttons.filter((button) => button.title.trim()));
	const shown = $derived.by(() => {
		const now = toField(new Date());
		return named.filter(({ from, until }) => from <= now && (!until || now < until));
	});
</script>

<figure>
	<figcaption class="second">{w().preview}</figcaption>
	<div>
		{#if domain?.page_name}
			<p class="brand">
				<Logo name={domain.page_name} colour={domain.logo_color} />{escapeControls(domain.page_name)}
			</p>
		{/if}
		<strong>{escapeControls(title || (domain?.name ?? ''))}</strong>
		{#if text}<p class="soft">{escapeControls(text)}</p>{/if}
		{#each shown as button (button)}
			<p class="button">
				{#if button.picture}
					<img src={button.picture} alt="" width="32" height="32" />
				{:else}
					<Logo name={button.title} colour={domain?.logo_color} />
				{/if}
				{escapeControls(button.title)}
			</p>
		{/each}
	</div>
	{#if shown.length < named.length}<p class="second">{w().hidden(named.length - shown.length)}</p>{/if}
</figure>

<style>
	figure {
		display: grid;
		gap: 0.375rem;
		margin: 1rem 0;
	}
	div {
		display: grid;
		align-content: start;
		gap: 0.625rem;
		min-height: 14rem;
		padding: 1.25rem 1rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius-panel);
		overflow-wrap: anywhere;
	}
	strong {
		font: var(--page);
	}
	.brand,
	.button {
		display: flex;
		align-items: center;
		gap: 0.625rem;
		font-weight: 600;
	}
	.button {
		padding: 0.625rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
		background: var(--card);
	}
	img {
		border-radius: var(--radius);
	}
</style>
