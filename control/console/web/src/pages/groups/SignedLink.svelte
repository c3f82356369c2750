<script lang="ts">
	import Brand from '../../app/Brand.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { groupOf } from './replace';
	import Replace from './Replace.svelte';
	import { replaceWords as w } from '../../subjects/group/replaceWords';

	/** The page of a signed link: replaces one group's code without signing in. */
	const token = location.hash.slice(1);
	const group = groupOf(token);

	$effect(() => {
		document.title = common().product;
	});
</script>

<header><Brand /></header>
<main>
	{#if group}
		<Replace domain={group.domain} slug={group.slug} slot={String(group.slot)} {token} />
	{:else}
		<Note kind="bad">{w().lost}</Note>
	{/if}
</main>

<style>
	header {
		padding: 1rem var(--margin);
	}
	main {
		padding: 0 var(--margin) 7rem;
	}
</style>
