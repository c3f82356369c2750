<script lang="ts">
	import { moment } from '../text/format';
	import { words } from '../text/language.svelte';
	import Note from './Note.svelte';

	/** Says that a form holds changes from an earlier visit, and offers to drop them. */
	interface Props {
		at: string | Date;
		/** Names the fields. */
		fields?: string;
		/** Somebody has saved other values since. */
		outdated?: boolean;
		ondiscard: () => void;
	}
	let { at, fields = '', outdated = false, ondiscard }: Props = $props();

	const w = words({
		en: {
			title: (when: string) => `You have unsaved changes from ${when}`,
			outdated: 'This has been changed since. Saving replaces that change.',
			discard: 'Discard them',
		},
		zh: {
			title: (when: string) => `${when}改过，还没有保存`,
			outdated: '之后有人改过这里，保存会覆盖那次修改。',
			discard: '放弃这些修改',
		},
	});
</script>

<Note title={w().title(moment(at))}>
	{#if fields}{fields}.{/if}
	{#if outdated}{w().outdated}{/if}
	<button type="button" class="way touch" onclick={ondiscard}>{w().discard}</button>
</Note>

<style>
	button {
		padding: 0;
		border: 0;
		background: none;
	}
</style>
