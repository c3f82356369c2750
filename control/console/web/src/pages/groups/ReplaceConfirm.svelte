<script lang="ts">
	import { describe, joins, meaningOf } from '../../catalog/meaning';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { replaceWords as w } from '../../subjects/group/replaceWords';
	import { escapeControls } from '../../text/format';
	import type { Code, View } from './replace';
	import type { Replacement } from './replacement.svelte';

	/** The second step of a replacement shows the codes that were read, and asks what pictures cannot tell. */
	interface Props {
		replacement: Replacement;
		view: View;
		onchoosepicture: () => void;
	}
	let { replacement, view, onchoosepicture }: Props = $props();

	const { slot } = $derived(view);
	const { codes, whose, memberCount } = $derived(replacement);
	/** A picture is probably not the one that the user meant. */
	const doubtful = $derived(codes.some((code) => !isExpected(code) || code.used_by !== null));
	const freePlaces = $derived(slot.size && memberCount !== undefined ? slot.size - memberCount : 0);
	/** When few places are left, the user must say whether the group is the same, and if so, how many are in it. */
	const answered = $derived(!slot.few || whose === 'another' || (whose === 'same' && memberCount !== undefined));

	/** Whether a code is of the kind that visitors expect: like the one before, or else that of any group. */
	function isExpected(code: Code): boolean {
		const meaning = meaningOf(code.url);
		if (!slot.url) {
			return joins(meaning);
		}
		const before = meaningOf(slot.url);
		return meaning.kind === before.kind && meaning.app === before.app;
	}

	/** What tells the user that a code is the right one. */
	function goodSigns(code: Code): string[] {
		const signs = [describe(meaningOf(code.url)), w().one];
		return slot.url && !code.same ? [...signs, w().fresh] : signs;
	}

	function confirmLabel(): string {
		if (doubtful) {
			return w().anyway;
		}
		return slot.url ? w().put : w().putFirst;
	}
</script>

<h1>{replacement.title}</h1>
{#each replacement.codes as code, index (index)}
	<div class="read">
		<img src={code.picture} alt="" width="128" height="128" />
		<div>
			{#if code.used_by !== null}
				<Note title={w().used(escapeControls(code.used_by))}>{w().usedHow}</Note>
			{:else if isExpected(code)}
				<h2>{w().read}</h2>
				<ul>
					{#each goodSigns(code) as sign (sign)}
						<li><Icon name="check" />{sign}</li>
					{/each}
				</ul>
			{:else}
				<Note title={describe(meaningOf(code.url))}>
					{w().unlike}<br /><span class="url">{escapeControls(code.url)}</span>
				</Note>
			{/if}
			{#if !doubtful}
				<button type="button" class="link way" onclick={onchoosepicture}>{w().another}</button>
			{/if}
		</div>
	</div>
	{#if code.same}<Note>{w().sameCode}</Note>{/if}
	<Field
		label={w().ends}
		type="datetime-local"
		bind:value={code.until}
		help={code.wechat ? w().endsHow : w().endsOther}
	/>
{/each}
{#if slot.size}
	{#if slot.url || slot.few}
		<div>
			<p class="ask">{w().whose}</p>
			<Segments
				label={w().whose}
				bind:value={replacement.whose}
				options={[
					['same', w().same],
					['another', w().other],
				]}
			/>
			{#if slot.few}<p class="second few">{w().few(slot.left ?? 0)}</p>{/if}
		</div>
	{/if}
	{#if whose}
		<Field
			label={w().members}
			type="number"
			inputmode="numeric"
			min="0"
			optional={!slot.few || whose === 'another'}
			bind:value={() => replacement.members, (count) => (replacement.members = String(count ?? ''))}
			hint={freePlaces > 0 ? w().left(freePlaces) : undefined}
		/>
	{/if}
{/if}
{#if replacement.error}<Note kind="bad">{replacement.error}</Note>{/if}
<footer data-foot>
	{#if doubtful}
		<Button kind="main" large onclick={onchoosepicture}>{w().another}</Button>
	{/if}
	<Button
		kind={doubtful ? 'second' : 'main'}
		large
		busy={replacement.busy}
		disabled={!answered}
		onclick={() => replacement.confirm()}
	>
		{confirmLabel()}
	</Button>
</footer>

<style>
	img {
		display: block;
	}
	.ask {
		margin-bottom: 0.375rem;
		font-weight: 600;
	}
	.few {
		margin-top: 0.375rem;
	}
	.read {
		display: flex;
		gap: 1rem;
	}
	.read img {
		border-radius: var(--radius-panel);
	}
	li {
		display: flex;
		align-items: center;
		gap: 0.5rem;
	}
	li :global(svg) {
		color: var(--accent);
	}
	.link {
		min-height: 2.75rem;
		padding: 0;
		border: 0;
		background: none;
	}
	.url {
		overflow-wrap: anywhere;
	}
	footer {
		display: grid;
		gap: 0.5rem;
	}
	@media (max-width: 719px) {
		footer {
			position: fixed;
			z-index: 3;
			inset: auto 0 0;
			padding: 0.75rem 1rem calc(0.75rem + env(safe-area-inset-bottom));
			border-top: 1px solid var(--line);
			background: var(--paper);
		}
	}
</style>
