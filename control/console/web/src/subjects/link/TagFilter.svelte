<script lang="ts">
	import { onMount } from 'svelte';
	import { route } from '../../app/route.svelte';
	import { suggest } from '../../catalog/suggestions';
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import { escapeControls } from '../../text/format';
	import { linksWords as w } from './listWords';

	/** Filters by tags; any of them matches. With one, there is at most one. */
	let { chosen, one = false }: { chosen: string[]; one?: boolean } = $props();

	/** The most tags named on the button; the others are counted. */
	const named = 2;
	let typed = $state('');
	let found: string[] = $state.raw([]);
	let turn = 0;
	/** Chosen tags stay in the list, so that they can be removed there. */
	const offered = $derived([...chosen, ...found.filter((tag) => !chosen.includes(tag))]);

	async function look() {
		const mine = ++turn;
		const tags = await suggest('tag', typed.trim());
		if (mine === turn) {
			found = tags;
		}
	}
	onMount(look);

	const toggle = (tag: string) =>
		route.set({ tag: chosen.includes(tag) ? chosen.filter((t) => t !== tag) : [...chosen, tag] });
</script>

{#if offered.length || typed}
	<Menu label={w().tag} look={chosen.length ? 'chosen' : 'tool'} side="left" stay={!one}>
		{#snippet face()}
			<span class="names">
				{w().tag}{#if chosen.length}: {chosen.slice(0, named).map(escapeControls).join(', ')}{/if}
			</span>{#if chosen.length > named}<span>+{chosen.length - named}</span>{/if}<Icon name="down" size={16} />
		{/snippet}
		<input
			type="search"
			placeholder={w().findTag}
			aria-label={w().findTag}
			bind:value={typed}
			oninput={look}
			onclick={(event) => event.stopPropagation()}
		/>
		{#if chosen.length}<button type="button" onclick={() => route.set({ tag: [] })}>{w().anyTag}</button>{/if}
		{#each offered as tag (tag)}
			{#if one}<button type="button" aria-pressed={chosen.includes(tag)} onclick={() => route.set({ tag })}>
					{escapeControls(tag)}
				</button>
			{:else}<label>
					<input type="checkbox" checked={chosen.includes(tag)} onchange={() => toggle(tag)} /><span>
						{escapeControls(tag)}
					</span>
				</label>{/if}
		{/each}
	</Menu>
{/if}

<style>
	.names {
		overflow: hidden;
		text-overflow: ellipsis;
		white-space: nowrap;
		max-width: 14rem;
	}
	input[type='search'] {
		min-height: var(--control);
		margin: 0.25rem;
		padding: 0 0.5rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius-tag);
		background: var(--card);
	}
	label span {
		overflow-wrap: anywhere;
	}
</style>
