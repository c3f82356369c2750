<script lang="ts">
	import type { Snippet } from 'svelte';

	/** A list below its title, a remark and perhaps a button. */
	interface Props {
		title: string;
		remark: string;
		action: Snippet;
		children: Snippet;
	}
	let { title, remark, action, children }: Props = $props();
</script>

<header>
	<h2>{title}</h2>
	<span class="second soft">{remark}</span>
	{@render action()}
</header>
<ul>{@render children()}</ul>

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		justify-content: space-between;
		gap: 0.5rem;
	}
	h2 + span {
		margin-inline-end: auto;
	}
	header + ul {
		border-top: 1px solid var(--line);
		margin-block: 0.5rem 1.75rem;
	}
</style>
