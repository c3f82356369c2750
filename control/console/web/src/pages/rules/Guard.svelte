<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { catalog } from '../../catalog/catalog.svelte';
	import Glyph from '../../catalog/Glyph.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import { escapeControls, number } from '../../text/format';
	import type { Surprise } from './rules.svelte';
	import { outcome, rulesWords as w } from './words';

	/** Asks before a version is put in force that would refuse or divert many visitors. */
	interface Props {
		name: string;
		surprise: Surprise;
		version: number;
		current: number;
		busy: string;
		/** Undefined: it cannot be tried, or is on trial already. */
		ontry: (() => void) | undefined;
		onconfirm: (name: string) => void;
		onkeep: () => void;
		/** Shows a line of the rules; undefined: the editor has others. */
		onshow: ((line: number) => void) | undefined;
	}
	let { name, surprise, version, current, busy, ontry, onconfirm, onkeep, onshow }: Props = $props();

	let typed = $state('');
	const forecast = $derived(surprise.forecast);
	/** Visitors who would be turned away, of how many; without enough visits, known browsers and apps. */
	const [hit, of] = $derived(
		forecast?.refused ? [forecast.refused, forecast.known ?? 0] : [forecast?.diverted ?? 0, forecast?.people ?? 0],
	);
	const share = $derived(of ? (hit / of) * 100 : 0);
	/** The rule that turns away most of them. */
	const blamed = $derived(
		(forecast?.rules ?? []).reduce<Schemas['RuleMatch'] | undefined>(
			(most, r) => ((r.diverts ?? 0) > (most?.diverts ?? 0) ? r : most),
			undefined,
		),
	);
	const rows = 5;
	const affected = $derived(forecast?.affected ?? []);
	const others = $derived(affected.slice(rows).reduce((n, a) => n + a.visits, 0));
	catalog.load();
	const panel = (section: HTMLElement) => section.focus();
</script>

<section tabindex="-1" aria-labelledby="guard" {@attach panel}>
	{#if share}
		<h2 id="guard">{forecast?.refused ? w().refuses(version, hit, of) : w().diverts(version, hit, of)}</h2>
		<p class="second">{forecast?.refused ? w().refusesHow : w().divertsHow(version)}</p>
		<svg viewBox="0 0 100 6" preserveAspectRatio="none" aria-hidden="true">
			<rect width="100" height="6" /><rect class="bad" x={100 - share} width={share} height="6" />
		</svg>
		<ul>
			{#each affected.slice(0, rows) as a (a)}
				<li>
					<Glyph id={a.who} size={20} /><span>
						{a.who ? escapeControls(catalog.name(a.who)) : w().unknownVisitors}
					</span><strong>{number(a.visits)}</strong>
					<span class="second change">{outcome(a.before)} → <b class="after">{outcome(a.after)}</b></span>
				</li>
			{/each}
			{#if others}<li>
					<Glyph id="more" size={20} /><span>{w().otherVisitors}</span><strong>{number(others)}</strong>
				</li>{/if}
		</ul>
		{#if blamed && onshow}<p>
				{w().blamed}
				<button type="button" class="way" onclick={() => onshow(blamed.line)}>
					{escapeControls(blamed.name)}
				</button>
			</p>{/if}
		{#if forecast?.note}<p class="hint">{w().caveat(escapeControls(forecast.note))}</p>{/if}
	{:else}
		<h2 id="guard">{w().uncertain(version)}</h2>
		{#each surprise.reasons as reason (reason)}<p class="second">{escapeControls(reason)}</p>{/each}
	{/if}
	<div class="ways">
		<Button kind="main" onclick={onkeep}>{current ? w().keepVersion(current) : w().notNow}</Button>
		{#if ontry && surprise.way !== 'canary'}<Button kind="second" busy={busy === 'canary'} onclick={ontry}>
				{w().tryOn()}
			</Button>{/if}
	</div>
	<form
		onsubmit={(event) => {
			event.preventDefault();
			onconfirm(typed.trim());
		}}
	>
		<Field label={w().typeName} placeholder={name} bind:value={typed} maxlength={63} />
		<Button kind="tool" type="submit" disabled={typed.trim() !== name} busy={busy === surprise.way}>
			{surprise.way === 'canary' ? w().tryOn() : w().useNow}
		</Button>
	</form>
</section>

<style>
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.75rem;
		padding: 1.25rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
		outline: none;
	}
	section > svg {
		width: 100%;
		height: 0.75rem;
		border-radius: 4px;
		fill: var(--quiet);
	}
	.bad {
		fill: var(--bad);
	}
	li {
		display: grid;
		grid-template-columns: auto minmax(0, 1fr) auto minmax(0, 1.6fr);
		align-items: center;
		gap: 0.5rem;
		min-height: 2.75rem;
		border-top: 1px solid var(--line);
	}
	.way {
		min-height: var(--control);
		padding: 0;
		border: 0;
		background: none;
		text-align: start;
	}
	.change {
		text-align: end;
	}
	.after {
		color: var(--bad);
	}
	.ways,
	form {
		display: flex;
		align-items: end;
		gap: 0.5rem;
	}
	.ways > :global(:first-child),
	form > :global(:first-child) {
		flex: 1;
		min-width: 0;
	}
	form {
		flex-wrap: wrap;
		padding-top: 0.75rem;
		border-top: 1px solid var(--line);
	}
	form > :global(:first-child) {
		flex-basis: 14rem;
	}
</style>
