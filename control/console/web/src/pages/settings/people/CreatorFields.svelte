<script lang="ts">
	import { templates } from '../../../catalog/templates.svelte';
	import Tags from '../../../parts/Tags.svelte';
	import Choice from '../../../parts/Choice.svelte';
	import type { Role } from '../../../subjects/access/roles';
	import { peopleWords as w } from './words';

	/** What all links of somebody who only makes links have in common. */
	let { value = $bindable() }: { value: Role } = $props();

	templates.load();

	function set(change: Partial<Role>) {
		const { template, tags, ...rest } = { ...value, ...change };
		value = { ...rest, ...(template ? { template } : {}), ...(tags?.length ? { tags } : {}) };
	}
</script>

<Choice
	label={w().invite.template}
	options={[['', w().invite.noTemplate], ...templates.options]}
	bind:value={() => value.template ?? '', (template) => set({ template })}
/>
<Tags label={w().invite.tags} bind:value={() => value.tags ?? [], (tags) => set({ tags })} />
