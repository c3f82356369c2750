<script lang="ts">
	import { catalog } from '../../catalog/catalog.svelte';
	import Kept from '../../parts/Kept.svelte';
	import { fieldName, show } from '../../subjects/link/fields';
	import { moreWords } from '../../subjects/link/moreWords';
	import { labelled } from '../../text/format';
	import type { Choice, Form } from './form.svelte';
	import { newWords as w } from './words';

	/** What the next link gets without having been chosen for it. */
	let { form }: { form: Form } = $props();

	function describe(choice: Choice): string {
		switch (choice) {
			case 'domain':
				return labelled(w().domain, form.more.domain);
			case 'guard':
			case 'allow':
				return labelled(fieldName(choice), show(choice, form.more[choice]));
			case 'tags':
			case 'title':
			case 'utm':
			case 'space':
				return labelled(moreWords().names[choice], show(choice, form.more[choice]));
			default:
				return moreWords().names[choice];
		}
	}

	const unusual = $derived(form.kept.filter((choice) => choice !== 'domain' || form.domain !== catalog.main));
</script>

<Kept choices={unusual.map((choice) => ({ text: describe(choice), drop: () => form.drop(choice) }))} />
