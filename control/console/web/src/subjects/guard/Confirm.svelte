<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { guardWords as w } from './words';

	/** Says how a change of a list, a platform or a domain would harm many visitors, and asks for its name. */
	interface Props {
		name: string;
		risks: string[];
		busy: boolean;
		onconfirm: () => void;
	}
	let { name, risks, busy, onconfirm }: Props = $props();

	let typed = $state('');
	const reveal = (panel: HTMLElement) => panel.scrollIntoView({ block: 'nearest' });
</script>

<div {@attach reveal}>
	{#each risks as risk (risk)}<Note kind="bad" title={w().risky}>{escapeControls(risk)}</Note>{/each}
	<Field label={w().typeToChange(name)} bind:value={typed} maxlength={253} />
	<Button kind="tool" disabled={typed.trim() !== name} {busy} onclick={onconfirm}>{w().changeAnyway}</Button>
</div>

<style>
	div {
		display: grid;
		gap: 0.5rem;
	}
</style>
