<script lang="ts" generics="T">
	import type { Snippet } from 'svelte';
	import { errorMessage } from '../api/problem';
	import Button from './Button.svelte';
	import Empty from './Empty.svelte';
	import Loading from './Loading.svelte';
	import Note from './Note.svelte';

	/** A list of settings of one kind, with a button to add one. */
	interface Props {
		title: string;
		add: string;
		rows: T[] | undefined;
		error: unknown;
		none: string;
		noneHow: string;
		key: (row: T) => string;
		row: Snippet<[T]>;
		onadd: () => void;
	}
	let { title, add, rows, error, none, noneHow, key, row, onadd }: Props = $props();
</script>

<header>
	<h2>{title}</h2>
	<Button kind="main" icon="plus" onclick={onadd}>{add}</Button>
</header>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if rows?.length}
	<ul>
		{#each rows as one (key(one))}<li>{@render row(one)}</li>{/each}
	</ul>
{:else if rows}
	<Empty title={none}>{noneHow}</Empty>
{:else if !error}
	<Loading />
{/if}

<style>
	header {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
		margin-bottom: 0.75rem;
	}
	ul {
		border-top: 1px solid var(--line);
	}
	li {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 1rem;
		min-height: 3.5rem;
		padding-block: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
	li > :global(:first-child) {
		flex: 1;
		min-width: 12rem;
	}
	@media (max-width: 719px) {
		li > :global(:first-child) {
			flex-basis: 100%;
		}
	}
</style>
