<script lang="ts">
	import type { Link } from '../../../api/client';
	import { errorMessage } from '../../../api/problem';
	import { isTaken } from '../../../api/version';
	import { toasts } from '../../../app/toast.svelte';
	import { templates } from '../../../catalog/templates.svelte';
	import Button from '../../../parts/Button.svelte';
	import Dialog from '../../../parts/Dialog.svelte';
	import Field from '../../../parts/Field.svelte';
	import { common } from '../../../text/common';
	import { listed } from '../../../text/format';
	import { fieldName, show } from '../../../subjects/link/fields';
	import { linkWords as w } from '../../../subjects/link/words';

	/** Saves what a link has in common with others like it. */
	let { link, onclose }: { link: Link; onclose: () => void } = $props();

	const shared = [
		'tags',
		'guard',
		'allow',
		'refused',
		'fallback_url',
		'preview',
		'forward',
		'filters',
		'status',
		'campaign',
		'space',
	] as const;
	const given = $derived(shared.filter((field) => show(field, link[field]) !== show(field, null)));
	let title = $state('');
	let busy = $state(false);
	let failed: unknown = $state.raw();

	async function save() {
		busy = true;
		failed = await templates.add(title.trim(), Object.fromEntries(given.map((field) => [field, link[field]])));
		busy = false;
		if (!failed) {
			toasts.show(w().templateSaved(title.trim()));
			onclose();
		}
	}
</script>

<Dialog open title={w().template} {onclose}>
	<Field
		label={w().templateName}
		bind:value={title}
		error={isTaken(failed) ? w().templateTaken : failed ? errorMessage(failed) : undefined}
		oninput={() => (failed = undefined)}
	/>
	<p class="second">{w().templateHas(listed(given.map(fieldName)))}</p>
	{#snippet actions()}
		<Button onclick={onclose}>{common().cancel}</Button>
		<Button kind="main" {busy} disabled={!title.trim()} onclick={save}>{common().save}</Button>
	{/snippet}
</Dialog>
