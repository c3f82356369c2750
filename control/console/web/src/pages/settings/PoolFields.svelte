<script lang="ts">
	import { partError } from '../../api/problem';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import type { SiteForm } from './site';
	import { siteWords as w } from './siteWords';

	/** The fields of a site with several servers. error is the API's answer to the last try. */
	let { site = $bindable(), error }: { site: SiteForm; error: unknown } = $props();
</script>

<Field
	label={w().others}
	bind:value={site.others}
	lines
	placeholder="http://10.0.0.6:8080"
	help={w().othersHelp}
	error={partError(error, 'origins')}
/>
<div class="two">
	<Field label={w().host} bind:value={site.host} help={w().hostHelp} error={partError(error, 'origin_host')} />
	<Field
		label={w().health}
		bind:value={site.health}
		placeholder="/healthz"
		help={w().healthHelp}
		error={partError(error, 'origin_health')}
	/>
</div>
{#each site.paths as pool, i (pool)}
	{@const errorAt = (field: string) => partError(error, `origin_paths[${i}].${field}`)}
	<fieldset class="two" aria-label={w().pool(i + 1)}>
		<Field
			label={w().path}
			bind:value={pool.path}
			placeholder="/blog"
			help={w().pathHelp}
			error={errorAt('path')}
		/>
		<Field label={w().servers} bind:value={pool.origins} lines help={w().serversHelp} error={errorAt('origins')} />
		<Field label={w().host} bind:value={pool.host} optional error={errorAt('host')} />
		<Field label={w().health} bind:value={pool.health} optional error={errorAt('health')} />
		<p><Button kind="bare" icon="trash" onclick={() => site.paths.splice(i, 1)}>{w().removePath}</Button></p>
	</fieldset>
{/each}
<p>
	<Button icon="plus" onclick={() => site.paths.push({ path: '', origins: '', host: '', health: '' })}>
		{w().addPath}
	</Button>
</p>

<style>
	.two {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(17rem, 100%), 1fr));
		align-items: start;
		gap: 0.75rem;
	}
	fieldset {
		min-width: 0;
		padding-top: 0.75rem;
		border-top: 1px solid var(--line);
	}
	fieldset p {
		grid-column: 1 / -1;
	}
</style>
