<script lang="ts">
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import { files, type File } from '../../subjects/link/file';
	import { linksWords as w } from '../../subjects/link/listWords';

	/** Files about links to download. */
	let { onfile, side = 'left' }: { onfile: (file: File) => Promise<void>; side?: 'left' | 'right' } = $props();
</script>

<Menu label={w().files} {side}>
	{#snippet face()}{w().files}<Icon name="down" size={16} />{/snippet}
	{#each Object.keys(files) as File[] as file (file)}<button type="button" onclick={() => void onfile(file)}>
			{w().file[file]}
		</button>{/each}
</Menu>
