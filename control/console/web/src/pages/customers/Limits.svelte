<script lang="ts">
	import { untrack } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage, fieldError, onlyAt } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { idOf, usual } from './ids';
	import Reading from './Reading.svelte';
	import { customersWords as w } from './words';

	/** How customers are sorted, and forgetting one of them. */
	let { domain, limits, done }: { domain: string; limits: Schemas['TierLimits']; done: () => void } = $props();

	let fields = $state(
		untrack(() => ({
			key: String(limits.key),
			high: String(limits.high),
			lost: String(limits.lost_after),
			who: '',
		})),
	);
	let reading = $state(usual());
	let error: unknown = $state.raw();

	/** Closes the dialog once a change is made. */
	async function change(make: () => Promise<{ error?: unknown }>, said = '') {
		error = (await settle(make())).error;
		if (error) {
			return;
		}
		if (said) {
			toasts.show(said);
		}
		done();
	}
	const save = () =>
		change(() =>
			api.PUT('/v1/customers/limits', {
				body: { domain, key: Number(fields.key), high: Number(fields.high), lost_after: Number(fields.lost) },
			}),
		);
	const forget = () =>
		change(
			async () =>
				api.POST('/v1/customers/forget', {
					body: { domain, customers: [await idOf(fields.who, domain, reading)] },
				}),
			w().forgotten,
		);
</script>

<Dialog open title={w().limits} onclose={done}>
	<p class="soft">{w().limitsHelp}</p>
	<Field label={w().keyLimit} type="number" bind:value={fields.key} error={fieldError(error, 'key')} />
	<Field label={w().highLimit} type="number" bind:value={fields.high} error={fieldError(error, 'high')} />
	<Field label={w().lostLimit} type="number" bind:value={fields.lost} error={fieldError(error, 'lost_after')} />
	<details>
		<summary>{w().forget}</summary>
		<p class="soft">{w().forgetHelp}</p>
		<Field label={w().who} bind:value={fields.who} />
		<Reading of={[fields.who]} bind:value={reading} />
		<Button kind="final" disabled={!fields.who.trim()} onclick={forget}>{w().forget}</Button>
	</details>
	{#if error && !onlyAt(error, ['key', 'high', 'lost_after'])}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#snippet actions()}<Button kind="bare" onclick={done}>{common().close}</Button><Button kind="main" onclick={save}>
			{w().save}
		</Button>{/snippet}
</Dialog>
