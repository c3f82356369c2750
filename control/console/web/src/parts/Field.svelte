<script lang="ts">
	import type { Snippet } from 'svelte';
	import type { HTMLInputAttributes } from 'svelte/elements';
	import { common } from '../text/common';

	interface Props {
		label: string;
		value: string;
		/** Text at the right of the label. */
		hint?: string | undefined;
		/** Text below the field. */
		help?: string | undefined;
		/** Says what is wrong and how to fix it. */
		error?: string | undefined;
		/** Applies the fix that the error offers: the whole sentence is the button. */
		repair?: (() => void) | undefined;
		/** Fixed text before the value, such as a domain. */
		before?: string | undefined;
		/** A control in its place, such as a choice of domains. */
		lead?: Snippet | undefined;
		optional?: boolean;
		/** The form cannot be submitted without it. */
		required?: boolean;
		large?: boolean;
		/** The only field of the first start. The page's heading is its visible label. */
		huge?: boolean;
		/** Allows several lines, and grows with them. */
		lines?: boolean;
		/** Holds one line, which wraps so that all of it is seen. */
		wraps?: boolean;
		code?: boolean;
		readonly?: boolean;
		placeholder?: string;
		type?: 'text' | 'url' | 'search' | 'password' | 'number' | 'datetime-local' | 'date' | 'time' | 'email';
		autocomplete?: HTMLInputAttributes['autocomplete'];
		inputmode?: HTMLInputAttributes['inputmode'];
		min?: string;
		list?: string;
		maxlength?: number;
		oninput?: (event: Event) => void;
		onpaste?: (event: ClipboardEvent) => void;
		onkeydown?: (event: KeyboardEvent) => void;
		/** Buttons within the field, after the value. */
		children?: Snippet;
		/** The input itself, to focus it. */
		input?: HTMLInputElement | HTMLTextAreaElement | undefined;
	}
	let {
		label,
		value = $bindable(),
		hint,
		help,
		error,
		repair,
		before,
		lead,
		optional = false,
		required = false,
		large = false,
		huge = false,
		lines = false,
		wraps = false,
		code = false,
		readonly = false,
		placeholder = '',
		type = 'text',
		autocomplete = 'off',
		inputmode,
		min,
		list,
		maxlength,
		oninput,
		onpaste,
		onkeydown,
		children,
		input = $bindable(),
	}: Props = $props();

	const id = $props.id();
	/** Browsers refuse addresses without https://, which people leave out; Chinese keyboards also type １２ for 12. */
	function correct() {
		if (inputmode === 'numeric') {
			value = String(value ?? '').normalize('NFKC');
		}
		if (type === 'url' && /^[^:/?#\s]+\.[^\s]+$/.test(value.trim())) {
			value = `https://${value.trim()}`;
		}
	}
	const described = $derived(error || help ? `${id}-help` : undefined);
</script>

<div class="field">
	<div class={['head', { 'visually-hidden': huge }]}>
		<label for={id}>
			{label}{#if optional}<span class="soft">&nbsp;{common().optional}</span>{/if}
		</label>
		{#if hint}<span class="second hint-right">{hint}</span>{/if}
	</div>
	<div class={['box', { large, huge, wrong: error, readonly, code, lines }]}>
		{@render lead?.()}
		{#if before}<span class="before" aria-hidden="true">{before}</span>{/if}
		{#if lines || wraps}
			<textarea
				{id}
				bind:value
				bind:this={input}
				{placeholder}
				{readonly}
				{required}
				{maxlength}
				{inputmode}
				rows="1"
				data-one-line={wraps ? '' : undefined}
				enterkeyhint={wraps ? 'done' : undefined}
				autocapitalize={wraps ? 'off' : undefined}
				spellcheck="false"
				aria-invalid={error ? true : undefined}
				aria-describedby={described}
				{oninput}
				{onpaste}
				{onkeydown}></textarea>
		{:else}
			<input
				{id}
				{type}
				bind:value
				bind:this={input}
				{placeholder}
				{readonly}
				{required}
				{autocomplete}
				{inputmode}
				{min}
				{list}
				{maxlength}
				onchange={correct}
				spellcheck="false"
				autocapitalize="off"
				aria-invalid={error ? true : undefined}
				aria-describedby={described}
				{oninput}
				{onpaste}
				{onkeydown}
			/>
		{/if}
		{@render children?.()}
	</div>
	{#if error}
		{#if repair}
			<button type="button" class="error" id={described} onclick={repair}>{error}</button>
		{:else}
			<p class="error" id={described} role="alert">{error}</p>
		{/if}
	{:else if help}
		<p class="second help" id={described}>{help}</p>
	{/if}
</div>

<style>
	.field {
		min-width: 0;
	}
	.head {
		display: flex;
		align-items: baseline;
		justify-content: space-between;
		gap: 1rem;
		margin-bottom: 0.375rem;
	}
	label {
		font-weight: 600;
		white-space: nowrap;
	}
	label .soft {
		font-weight: 400;
	}
	.box {
		display: flex;
		align-items: center;
		min-height: var(--field);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
		transition:
			border-color var(--quick),
			box-shadow var(--quick);
	}
	.large {
		min-height: 3rem;
		border-radius: var(--radius-large);
		font: var(--large);
	}
	.huge {
		font: var(--large);
		min-height: 4rem;
		padding-inline: 1rem 0.5rem;
	}
	.box:focus-within {
		border-color: var(--accent);
		box-shadow: 0 0 0 3px var(--glow);
	}
	.box.wrong {
		border-color: var(--bad);
	}
	.readonly {
		border-color: var(--line);
		background: none;
	}
	.code {
		font-family: ui-monospace, SFMono-Regular, Menlo, Consolas, monospace;
	}
	input,
	textarea {
		flex: 1;
		min-width: 0;
		height: 100%;
		min-height: calc(var(--field) - 2px);
		padding: 0;
		border: 0;
		background: none;
		outline: none;
		text-overflow: ellipsis;
	}
	textarea {
		field-sizing: content;
		max-height: 12rem;
		padding-block: calc((var(--field) - 2px - 1lh) / 2);
		resize: none;
	}
	input::placeholder,
	textarea::placeholder {
		color: var(--soft);
		opacity: 1;
	}
	input::-webkit-search-cancel-button {
		display: none;
	}
	.before {
		flex: none;
		max-width: 55%;
		color: var(--soft);
		overflow: hidden;
		text-overflow: ellipsis;
		white-space: nowrap;
	}
	.error,
	.help {
		margin-top: 0.375rem;
	}
	.error {
		display: block;
		color: var(--bad);
		font: var(--second);
		text-align: start;
	}
	button.error {
		padding: 0;
		border: 0;
		background: none;
		text-decoration: underline;
		text-underline-offset: 0.2em;
	}
	@media (max-width: 719px) {
		.hint-right {
			display: none;
		}
		label {
			white-space: normal;
		}
	}
	@media (pointer: coarse) {
		button.error {
			min-height: 2.75rem;
		}
	}
</style>
