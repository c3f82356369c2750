<script lang="ts">
	import { escapeControls } from '../../text/format';
	import type { Kit, Use } from './kit';
	import { kitWords as w } from './words';

	/** A card for each template. */
	interface Props {
		kits: Kit[];
		uses: Use[];
		chosen: Kit | undefined;
		onchoose: (kit: Kit) => void;
	}
	let { kits, uses, chosen, onchoose }: Props = $props();

	/** Each built-in template is drawn as a road with its own turns. */
	const roads: Record<string, string> = {
		benefits: 'm3 21 9-15 9 15 9-15 9 15 9-15 9 15h9',
		'flash-sale': 'm3 21 21-17 21 17h21',
		branches: 'M3 13h18l18-9h27M21 13h45M21 13l18 9h27',
		course: 'M3 22h12l6-6h12l6-6h12l6-6h9',
		neighbours: 'M3 21c7 0 8-16 15-16s8 16 15 16 8-16 15-16 8 12 18 12',
	};
	const straightRoad = 'M3 13h63';

	/** Says how often a template was used, and who wrote an imported one. */
	function footnoteOf(kit: Kit): string {
		const used = w().used(kit.uses ?? uses.filter((use) => use.kit.name === kit.name).length);
		return kit.file && kit.author ? `${used} · ${w().by(escapeControls(kit.author))}` : used;
	}
</script>

<div class="kits" role="radiogroup" aria-label={w().title}>
	{#each kits as kit (kit.name + (kit.file ? '*' : ''))}
		{@const isChosen = kit.name === chosen?.name && kit.file === chosen.file}
		<label class:chosen={isChosen}>
			<input type="radio" name="kit" class="visually-hidden" checked={isChosen} onchange={() => onchoose(kit)} />
			<svg viewBox="0 0 72 26" aria-hidden="true"><path d={roads[kit.name] ?? straightRoad} /></svg>
			<strong>{escapeControls(kit.title)}</strong>
			<span class="second">{escapeControls(kit.about)}</span>
			<span class="second">{footnoteOf(kit)}</span>
		</label>
	{/each}
</div>

<style>
	.kits {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(13rem, 1fr));
		gap: 0.5rem;
		margin-block: 1.25rem 1.75rem;
	}
	.kits label {
		display: grid;
		align-content: start;
		padding: 0.75rem 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
		background: var(--card);
		cursor: pointer;
	}
	.kits .chosen {
		border-color: var(--accent);
		background: var(--tint);
		box-shadow: inset 0 0 0 1px var(--accent);
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	svg {
		width: 4.5rem;
		margin-bottom: 0.5rem;
		fill: none;
		stroke: var(--accent);
		stroke-width: 2.2;
	}
	@media (max-width: 719px) {
		.kits {
			grid-template-columns: repeat(2, minmax(0, 1fr));
		}
	}
</style>
