<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import State from '../../parts/State.svelte';
	import { replaceWords as w } from '../../subjects/group/replaceWords';
	import { moment } from '../../text/format';
	import type { View } from './replace';
	import type { Replacement } from './replacement.svelte';

	/** The first step of a replacement shows the present code, and asks for a picture of the new one. */
	interface Props {
		replacement: Replacement;
		view: View;
		onchoosepicture: () => void;
		ontakephoto: () => void;
	}
	let { replacement, view, onchoosepicture, ontakephoto }: Props = $props();

	function validity(): string {
		const { ends } = view.slot;
		if (!view.picture) {
			return w().waits;
		}
		if (!ends) {
			return w().stays;
		}
		return Date.parse(ends) > Date.now() ? w().now(moment(ends)) : w().over(moment(ends));
	}
</script>

<h1>{replacement.title}</h1>
{#if view.slot.state === 'full' || view.slot.state === 'shown'}
	<p><State kind="ended">{w()[view.slot.state]}</State></p>
{/if}
<p>{validity()}</p>
{#if view.picture}
	<figure>
		<figcaption>{view.slot.name}</figcaption>
		<img src={view.picture} alt="" width="200" height="200" />
	</figure>
{/if}
{#if replacement.error}<Note kind="bad">{replacement.error}</Note>{/if}
<Button kind="main" icon="picture" large busy={replacement.busy} onclick={onchoosepicture}>{w().choose}</Button>
<Button kind="second" icon="camera" large onclick={ontakephoto}>{w().photo}</Button>
<p class="second">{w().only}</p>

<style>
	figure {
		justify-self: center;
		padding: 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: #fff;
		color: #18201c;
		font-weight: 650;
		text-align: center;
	}
	img {
		display: block;
	}
</style>
