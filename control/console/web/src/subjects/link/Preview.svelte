<script lang="ts">
	import FileButton from '../../parts/FileButton.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Icon from '../../parts/Icon.svelte';
	import { moreWords as w } from './moreWords';
	import { shrink } from './picture';
	import { pictureWords } from './pictureWords';
	import type { Card } from './edit';

	/** The card that chats show for a link; empty fields: that of the destination. */
	let { value = $bindable(), error }: { value: Card; error?: string | undefined } = $props();

	/** The picture is stored with the link. */
	const own = $derived(value.image.startsWith('data:'));
	let unread = $state(false);

	async function upload(file: File) {
		const source = URL.createObjectURL(file);
		const made = await shrink(source, 12_288, [360, 300, 240, 160], ['image/jpeg']); // which all chats can read
		URL.revokeObjectURL(source);
		value.image = made || value.image;
		unread = !made;
	}
</script>

<fieldset>
	<legend>{w().names.preview}</legend>
	<Field label={w().preview.title} bind:value={value.title} {error} />
	<Field label={w().preview.text} bind:value={value.text} />
	{#if own}<div><Button onclick={() => (value.image = '')}>{pictureWords().without}</Button></div>
	{:else}<Field
			label={w().preview.image}
			bind:value={value.image}
			type="url"
			placeholder="https://"
			error={unread ? pictureWords().noPicture : undefined}
		/>{/if}
	<FileButton label={w().preview.upload} accept="image/*" onfile={upload} />
	{#if own && unread}<p role="alert">{pictureWords().noPicture}</p>{/if}
	{#if value.title || value.text || value.image}
		<figure>
			<figcaption class="second">{w().preview.look}</figcaption>
			<div class="card">
				<div>
					<strong>{value.title}</strong>
					<p class="second">{value.text}</p>
				</div>
				{#if own}<img src={value.image} alt="" width="56" height="56" />{:else if value.image}<Icon
						name="picture"
						size={56}
					/>{/if}
			</div>
		</figure>
	{/if}
</fieldset>

<style>
	fieldset {
		grid-column: 1 / -1;
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(12rem, 1fr));
		gap: 0.75rem 1rem;
		min-width: 0;
	}
	legend {
		margin-bottom: 0.5rem;
		padding: 0;
		font-weight: 600;
	}
	.card {
		display: grid;
		grid-template-columns: minmax(0, 1fr) auto;
		gap: 0.75rem;
		max-width: 18rem;
		margin-top: 0.375rem;
		padding: 0.75rem;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		background: var(--card);
		overflow-wrap: anywhere;
	}
</style>
