<script lang="ts">
	import { withoutScheme } from '../../../catalog/catalog.svelte';
	import Button from '../../../parts/Button.svelte';
	import CopyButton from '../../../parts/CopyButton.svelte';
	import { escapeControls } from '../../../text/format';
	import { guestWords as w } from '../../../text/guestWords';
	import type { GuestLink } from './lastLinks';

	interface Props {
		links: GuestLink[];
		onshow: (link: GuestLink) => void;
		onforget: () => void;
	}
	let { links, onshow, onforget }: Props = $props();
</script>

{#if links.length}
	<section>
		<h2>{w().last}</h2>
		<ul>
			{#each links as link (link.short_url)}
				{@const short = escapeControls(withoutScheme(link.short_url))}
				<li>
					<button type="button" onclick={() => onshow(link)}>
						<strong class="clip">{short}</strong>
						<span class="second clip">{escapeControls(link.title || link.url)}</span>
					</button>
					<CopyButton text={link.short_url} kind="bare" name={short} alone />
				</li>
			{/each}
		</ul>
		<p class="second">{w().lastHow}<Button kind="bare" onclick={onforget}>{w().forget}</Button></p>
	</section>
{/if}

<style>
	li,
	p {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 0.5rem;
	}
	li {
		border-bottom: 1px solid var(--line);
	}
	button {
		flex: 1;
		display: grid;
		min-width: 0;
		padding: 0.625rem 0;
		border: 0;
		background: none;
		text-align: start;
	}
</style>
