<script lang="ts">
	import { untrack } from 'svelte';
	import { SvelteSet } from 'svelte/reactivity';
	import Button from '../../../parts/Button.svelte';
	import Icon from '../../../parts/Icon.svelte';
	import Note from '../../../parts/Note.svelte';
	import { labelled } from '../../../text/format';
	import { fieldName, show } from '../../../subjects/link/fields';
	import type { Conflict, Field, Values } from '../../../subjects/link/edit';
	import { linkWords as w } from '../../../subjects/link/words';

	/** Shows both versions of each field that two people changed, to choose from. */
	let {
		conflict,
		mine,
		by,
		busy,
		onchoose,
	}: { conflict: Conflict; mine: Values; by: string; busy: boolean; onchoose: (keepMine: Field[]) => void } =
		$props();

	/** The fields whose own version is kept; initially all. */
	const keep = new SvelteSet<Field>(untrack(() => conflict.both));

	/** Splits a version into three parts; the middle one differs from the other version. */
	function parts(field: Field, version: Values, other: Values): [string, string, string] {
		// Split by code points, so that no character is cut in half.
		const [a, b] = [version, other].map((v) => [...show(field, v[field]).replace(/^https?:\/\//, '')]) as [
			string[],
			string[],
		];
		let from = 0;
		while (from < a.length && a[from] === b[from]) {
			from++;
		}
		let end = 0;
		while (end < Math.min(a.length, b.length) - from && a.at(-1 - end) === b.at(-1 - end)) {
			end++;
		}
		// Differences are easier to see in whole words and numbers.
		while (from > 0 && /[\p{L}\p{N}]/u.test(a[from - 1] ?? '')) {
			from--;
		}
		while (end > 0 && /[\p{L}\p{N}]/u.test(a.at(-end) ?? '')) {
			end--;
		}
		return [a.slice(0, from).join(''), a.slice(from, a.length - end).join(''), a.slice(a.length - end).join('')];
	}

	const name = $derived(by || w().someone);
</script>

<div class="conflict">
	<Note title={w().conflict(name)}>{w().conflictHow}</Note>
	{#each conflict.both as field (field)}
		<fieldset>
			<legend>{fieldName(field)}</legend>
			{#each [[true, w().yours, mine], [false, name, conflict.theirs]] as const as [own, title, version] (own)}
				{@const text = parts(field, version, own ? conflict.theirs : mine)}
				<label class:chosen={keep.has(field) === own}>
					<input
						class="visually-hidden"
						type="radio"
						name={field}
						checked={keep.has(field) === own}
						onchange={() => (own ? keep.add(field) : keep.delete(field))}
					/>
					<span class="version"><strong>{title}</strong><br />{text[0]}<b>{text[1]}</b>{text[2]}</span>
					{#if keep.has(field) === own}<Icon name="check" />{/if}
				</label>
			{/each}
		</fieldset>
	{/each}
	{#if conflict.mine.length + conflict.their.length}
		<section>
			<h2>{w().also}</h2>
			<ul>
				{#each conflict.their as field (field)}<li>
						<span>{labelled(fieldName(field), show(field, conflict.theirs[field]))}</span><span
							class="second"
						>
							{w().theirs}
						</span>
					</li>{/each}
				{#each conflict.mine as field (field)}<li>
						<span>{labelled(fieldName(field), show(field, mine[field]))}</span><span class="second">
							{w().yours}
						</span>
					</li>{/each}
			</ul>
		</section>
	{/if}
	<Button kind="main" {busy} onclick={() => onchoose([...keep])}>{w().save}</Button>
</div>

<style>
	.conflict {
		display: grid;
		gap: 1.25rem;
		padding: 1.25rem;
	}
	fieldset {
		display: grid;
		gap: 0.5rem;
	}
	legend {
		margin-bottom: 0.5rem;
		padding: 0;
		font: var(--section);
	}
	label {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 0.75rem;
		padding: 0.75rem 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
		cursor: pointer;
	}
	.version {
		min-width: 0;
		overflow-wrap: anywhere;
	}
	b {
		font-weight: 650;
	}
	.chosen {
		padding: calc(0.75rem - 1px) calc(1rem - 1px);
		border: 2px solid var(--accent);
		background: var(--tint);
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	li {
		display: flex;
		justify-content: space-between;
		gap: 1rem;
		padding-block: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
	@media (max-width: 719px) {
		.conflict {
			padding: 0;
		}
	}
</style>
