<script lang="ts">
	/** Links between pages that belong together. */
	let { label, tabs, current }: { label: string; tabs: [path: string, name: string][]; current: string | undefined } =
		$props();

	let nav: HTMLElement | undefined = $state();
	$effect(() => {
		if (current) {
			nav?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'nearest' }); // phones show some of them
		}
	});
</script>

<nav bind:this={nav} aria-label={label}>
	{#each tabs as [path, name] (path)}<a href={path} aria-current={current === path ? 'page' : undefined}>
			{name}
		</a>{/each}
</nav>

<style>
	nav {
		display: flex;
		gap: 1.5rem;
		margin-bottom: 1rem;
		border-bottom: 1px solid var(--line);
		/* A shade on each side that has more: what scrolls along hides it at the end. */
		background:
			linear-gradient(to right, var(--paper) 40%, transparent) local left / 3rem 100% no-repeat,
			linear-gradient(to left, var(--paper) 40%, transparent) local right / 3rem 100% no-repeat,
			linear-gradient(to right, var(--line), transparent) left / 1rem 100% no-repeat,
			linear-gradient(to left, var(--line), transparent) right / 1rem 100% no-repeat;
		overflow-x: auto;
		scrollbar-width: none;
		white-space: nowrap;
	}
	a {
		flex: none;
		padding-block: 0.625rem;
		border-bottom: 2px solid transparent;
		color: var(--soft);
		text-decoration: none;
	}
	a[aria-current] {
		border-color: var(--accent);
		color: var(--ink);
		font-weight: 650;
	}
</style>
