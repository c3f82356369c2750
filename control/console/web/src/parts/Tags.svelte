<script lang="ts">
	import Suggestions from '../catalog/Suggestions.svelte';
	import { escapeControls } from '../text/format';
	import { words } from '../text/language.svelte';
	import Icon from './Icon.svelte';

	/** A list of tags. A click removes one; Enter, a comma or leaving the field adds one. With known,
	 * the tags of existing links are suggested. First in a dialog, it needs autofocus: otherwise Enter would remove a tag. */
	let {
		label,
		value = $bindable(),
		placeholder = '',
		known = true,
		autofocus = false,
	}: { label: string; value: string[]; placeholder?: string; known?: boolean; autofocus?: boolean } = $props();

	const w = words({
		en: { remove: (tag: string) => `Remove ${tag}` },
		zh: { remove: (tag: string) => `去掉 ${tag}` },
	});
	const id = $props.id();
	/** Stored drafts may have a tag twice. */
	const tags = $derived([...new Set(value)]);
	let typed = $state('');
	/** The field was focused, so suggestions are needed. */
	let asked = $state(false);

	function add() {
		const more = typed
			.split(/[,，;；]/)
			.map((t) => t.trim())
			.filter((t) => t && !tags.includes(t));
		typed = '';
		if (more.length) {
			value = [...new Set([...tags, ...more])];
		}
	}

	/** Adds a suggestion that was chosen. Spelling corrections cause the same event, but are not in the list. */
	function chosen(event: Event & { currentTarget: HTMLInputElement }) {
		const replaced = !(event instanceof InputEvent) || event.inputType === 'insertReplacementText';
		if (replaced && [...(event.currentTarget.list?.options ?? [])].some((o) => o.value === typed)) {
			add();
		}
	}

	function keys(event: KeyboardEvent) {
		if (event.isComposing) {
			return;
		}
		if (typed.trim() && (event.key === 'Enter' || event.key === ',' || event.key === '，')) {
			event.preventDefault();
			add();
		} else if (event.key === 'Backspace' && !typed) {
			value = tags.slice(0, -1);
		}
	}
</script>

<div>
	<label for={id}>{label}</label>
	<div class="box">
		{#each tags as tag (tag)}
			<button type="button" aria-label={w().remove(tag)} onclick={() => (value = value.filter((t) => t !== tag))}>
				{escapeControls(tag)}<Icon name="close" size={14} />
			</button>
		{/each}
		<!-- svelte-ignore a11y_autofocus -->
		<input
			{id}
			{autofocus}
			list={known ? `${id}-known` : undefined}
			{placeholder}
			bind:value={typed}
			oninput={chosen}
			autocomplete="off"
			autocorrect="off"
			spellcheck="false"
			enterkeyhint="done"
			onkeydown={keys}
			onfocus={() => (asked = true)}
			onblur={add}
		/>
		{#if known && asked}<Suggestions id="{id}-known" of="tag" {typed} />{/if}
	</div>
</div>

<style>
	label {
		display: block;
		margin-bottom: 0.375rem;
		font-weight: 600;
	}
	.box {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.375rem;
		min-height: var(--field);
		padding: 0.25rem 0.375rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	.box:focus-within {
		border-color: var(--accent);
		box-shadow: 0 0 0 3px var(--glow);
	}
	button {
		display: inline-flex;
		align-items: center;
		gap: 0.25rem;
		min-height: 1.625rem;
		padding: 0 0.5rem;
		border: 0;
		border-radius: var(--radius-tag);
		background: var(--sunk);
		font: var(--second);
	}
	input {
		flex: 1;
		min-width: 6rem;
		height: 1.75rem;
		padding: 0 0.375rem;
		border: 0;
		background: none;
		outline: none;
	}
	@media (pointer: coarse) {
		button {
			min-height: 2.75rem;
		}
	}
</style>
