<script lang="ts">
	import { copy } from '../app/clipboard';
	import { common } from '../text/common';
	import Button from './Button.svelte';
	import type { IconName } from './icons';

	/** Copies a text and confirms it for two seconds, or until the text changes if it stays. If the browser refuses, shows
	 * the text to be copied by hand. */
	let {
		text,
		kind = 'tool',
		name,
		icon = 'copy',
		alone = false,
		stays = false,
	}: {
		text: string;
		kind?: 'main' | 'tool' | 'bare';
		name?: string;
		icon?: IconName;
		alone?: boolean;
		stays?: boolean;
	} = $props();

	/** What was copied, while that is confirmed. */
	let last: string | undefined = $state();
	const copied = $derived(last === text);
	let byHand = $state(false);
	let timer: ReturnType<typeof setTimeout> | undefined;

	async function press() {
		const now = text;
		byHand = !(await copy(now));
		last = byHand ? undefined : now;
		clearTimeout(timer);
		timer = stays ? undefined : setTimeout(() => (last = undefined), 2000);
	}
</script>

{#if alone}
	<Button
		{kind}
		icon={copied ? 'check' : icon}
		label={copied ? common().copied : `${common().copy} ${name ?? ''}`}
		onclick={() => void press()}
	/>
{:else}
	<Button {kind} icon={copied ? 'check' : icon} onclick={() => void press()}>
		{copied ? common().copied : (name ?? common().copy)}
	</Button>
{/if}
{#if byHand}<output>{text}</output>{/if}

<style>
	output {
		display: block;
		width: 100%;
		padding: 0.5rem 0.75rem;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		background: var(--card);
		font: var(--code);
		user-select: all;
	}
</style>
