<script lang="ts" generics="Values extends object">
	import { onDestroy, onMount, untrack } from 'svelte';
	import { draftOf, readDraft, sameValue, writeDraft } from '../app/draft';
	import { session } from '../app/session.svelte';
	import { enclosingDialog } from './Dialog.svelte';
	import Unsaved from './Unsaved.svelte';

	/**
	 * Keeps what is typed into a form on this device, brings it back, and says so. It goes first in the form, once the
	 * form has the values that it begins with. The draft of a dialog ends with any of its buttons; a form on a page
	 * calls saved().
	 */
	interface Props {
		/** Tells the form from all others, such as "domain go.example.com". */
		name: string;
		/** The form's fields, as JSON can hold them. Secrets and customers' data do not belong here. */
		values: Values;
	}
	let { name, values = $bindable() }: Props = $props();

	const key = untrack(() => `${session.me?.id ?? 'guest'} ${name}`);
	const dialog = enclosingDialog();
	const copy = (from: Values) => JSON.parse(JSON.stringify(from)) as Values;

	let began: Values | undefined = $state.raw();
	/** The draft that was brought back. */
	let restored = $state.raw(readDraft(key));

	const draft = $derived(began && draftOf(began, values));
	/** Somebody has saved other values for the draft's fields since it was typed. */
	const outdated = $derived(
		Object.entries(restored?.before ?? {}).some(([field, was]) => !sameValue(was, began?.[field as keyof Values])),
	);

	onMount(() => {
		began = copy(values);
		if (restored) {
			values = { ...values, ...restored.typed };
		}
	});

	$effect(() => {
		if (began) {
			const untouched = restored && sameValue(draft?.typed, restored.typed);
			writeDraft(key, untouched ? restored : draft);
		}
	});

	onDestroy(() => {
		if (dialog && !dialog.dismissed) {
			writeDraft(key, undefined);
		}
	});

	/** Ends the draft. What the form holds now is what it begins with. */
	export function saved(): void {
		began = copy(values);
		restored = undefined;
		writeDraft(key, undefined);
	}

	function discard(): void {
		restored = undefined;
		values = began ? copy(began) : values;
	}
</script>

{#if restored && draft}<Unsaved at={new Date(restored.at)} {outdated} ondiscard={discard} />{/if}
