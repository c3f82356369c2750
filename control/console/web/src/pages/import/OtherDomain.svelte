<script lang="ts">
	import { catalog } from '../../catalog/catalog.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import { escapeControls, number } from '../../text/format';
	import type { Import } from './job.svelte';
	import { importWords as w } from './words';

	/** Links on another service's domain, such as bit.ly. They stay there, and each can have a twin on
	 * one of our domains. The most clicked come first, as they should be replaced first. */
	let {
		one,
		to,
		onchoose,
		busy,
	}: {
		one: NonNullable<Import['elsewhere']>[number];
		to: string;
		onchoose: ((domain: string) => void) | undefined;
		busy: boolean;
	} = $props();

	const shown = 10;
	let all = $state(false);
	const most = $derived(all ? (one.most ?? []) : (one.most ?? []).slice(0, shown));
	const short = (slug: string) =>
		`${(catalog.domains.find((d) => d.name === to)?.base_url ?? to).replace(/^https?:\/\//, '')}/${slug}`;
</script>

<section>
	<h2>{w().elsewhere(number(one.links), escapeControls(one.domain))}</h2>
	<p class="soft">{w().elsewhereHow}</p>
	{#if onchoose}
		<label>
			<strong>{w().twins}</strong>
			<select value={to} disabled={busy} onchange={(event) => onchoose(event.currentTarget.value)}>
				<option value="">{w().noTwins}</option>
				{#each catalog.domains as domain (domain.name)}<option value={domain.name}>{domain.name}</option>{/each}
			</select>
		</label>
	{/if}
	{#if to}
		<div class="title">
			<h3>{one.clicks ? w().mostClicked : w().pairs}</h3>
			<CopyButton
				text={(one.most ?? []).map((t) => `${one.domain}/${t.slug}\t${short(t.slug)}\t${t.clicks}`).join('\n')}
				name={w().copyPairs}
			/>
		</div>
		<ol>
			{#each most as twin, i (i)}
				<li>
					<span class="soft clip">{escapeControls(`${one.domain}/${twin.slug}`)}</span>
					<strong class="clip">{escapeControls(short(twin.slug))}</strong>
					<span class="second clip">{escapeControls(twin.title ?? '')}</span>
					<span class="clicks">{twin.clicks ? w().clicks(twin.clicks) : ''}</span>
				</li>
			{/each}
		</ol>
		{#if (one.most ?? []).length > most.length}<button type="button" class="way" onclick={() => (all = true)}>
				{w().moreTwins((one.most ?? []).length - most.length)}
			</button>{/if}
	{/if}
</section>

<style>
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.5rem;
		margin-top: 1.75rem;
	}
	label {
		display: grid;
		gap: 0.375rem;
		max-width: 24rem;
		margin-block: 0.5rem;
	}
	label strong {
		font-weight: 600;
	}
	select {
		height: var(--field);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	.title {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
	}
	h3 {
		font: var(--text);
		font-weight: 650;
	}
	ol {
		border-top: 1px solid var(--line);
	}
	li {
		display: grid;
		grid-template-columns: minmax(0, 1fr) minmax(0, 1.2fr) minmax(0, 1fr) 8rem;
		gap: 1rem;
		align-items: center;
		min-height: 2.75rem;
		border-bottom: 1px solid var(--line);
	}
	.clicks {
		text-align: end;
	}
	.way {
		justify-self: start;
		min-height: 2.75rem;
		padding: 0;
		border: 0;
		background: none;
		text-decoration: underline;
	}
	@media (max-width: 719px) {
		li {
			grid-template-columns: minmax(0, 1fr) auto;
			gap: 0 0.75rem;
			padding-block: 0.5rem;
		}
		li > :first-child {
			grid-column: 1 / -1;
		}
		li > .second {
			display: none;
		}
	}
</style>
