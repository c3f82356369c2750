<script lang="ts">
	import { fieldName } from '../../../subjects/link/fields';
	import { siteWords as w } from '../../../subjects/link/site';

	/** Whether a link on a site applies only where the origin has no page. */
	let { value = $bindable() }: { value: boolean } = $props();
</script>

<div>
	<label><input type="checkbox" bind:checked={value} />{fieldName('if_missing')}</label>
	<p class="second">{w().ifMissingHow}</p>
</div>

<style>
	label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: var(--control);
		font-weight: 600;
	}
	input {
		width: 1.125rem;
		height: 1.125rem;
		margin: 0;
		accent-color: var(--accent);
	}
</style>
