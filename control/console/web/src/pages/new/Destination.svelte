<script lang="ts">
	import { session } from '../../app/session.svelte';
	import { describe, joins, meaningOf } from '../../catalog/meaning';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { complete } from '../../subjects/link/address';
	import type { Form } from './form.svelte';
	import type { Intake } from './intake.svelte';
	import PictureButtons from './PictureButtons.svelte';
	import TakenTitle from './TakenTitle.svelte';
	import { newWords as w } from './words';

	/** The field for the URL. For a group's invitation, it suggests a live code instead of a link. */
	interface Props {
		form: Form;
		intake: Intake;
		input: HTMLInputElement | HTMLTextAreaElement | undefined;
		/** The user has no link yet. */
		first: boolean;
		/** A link has just been made. */
		afterLink: boolean;
		busy: boolean;
	}
	let { form, intake, input = $bindable(), first, afterLink, busy }: Props = $props();

	const url = $derived(complete(form.url));
	const meaning = $derived(meaningOf(url));
	const liveCodePath = $derived(`/groups?${new URLSearchParams({ new: url, made: String(intake.takenAt) })}`);

	function clear(): void {
		intake.clear();
		input?.focus();
	}
</script>

<Field
	label={w().url}
	hint={w().urlHint}
	large={!first}
	huge={first}
	bind:value={form.url}
	bind:input
	inputmode="url"
	error={intake.error}
	placeholder={afterLink ? w().urlNext : 'https://'}
	oninput={intake.typed}
	onpaste={intake.pasteInField}
>
	{#if form.url}
		<span class="phone"><Button kind="bare" icon="close" label={w().clear} onclick={clear} /></span>
	{:else if intake.mayReadClipboard}
		<span class="phone"><Button kind="bare" onclick={intake.readClipboard}>{w().paste}</Button></span>
	{/if}
	{#if first}
		<span class="desk go"><Button kind="main" type="submit" large {busy}>{w().create}</Button></span>
	{:else}
		<span class="desk">
			<PictureButtons icons onpicture={intake.takePicture} onurl={intake.takeURL} busy={intake.readingPicture} />
		</span>
	{/if}
</Field>
<TakenTitle {intake} />
{#if joins(meaning) && session.may('create-live-code')}
	<Note title={describe(meaning)}>
		{w().groupHow}
		<a class="way" href={liveCodePath}>{w().makeLive}</a>
	</Note>
{/if}

<style>
	.desk {
		display: flex;
		align-items: center;
	}
	.go > :global(button) {
		min-width: 7rem;
	}
	.phone {
		display: none;
	}
	@media (max-width: 719px) {
		.desk {
			display: none;
		}
		.phone {
			display: block;
		}
	}
</style>
