<script lang="ts">
	import { untrack } from 'svelte';
	import Note from '../../parts/Note.svelte';
	import { complete } from '../../subjects/link/address';
	import { moreWords as w } from '../../subjects/link/moreWords';
	import Routes from '../../subjects/link/Routes.svelte';
	import Shares from '../../subjects/link/Shares.svelte';
	import type { Form } from './form.svelte';

	/** The split and the routes of a new link. They stand at its URL, because they come before it for visitors. */
	let { form, wrong }: { form: Form; wrong: (field: string) => string | undefined } = $props();

	const url = $derived(complete(form.url));
	const split = $derived(form.has('split') ? form.more.split : []);
	const unreached = $derived(!!url && split.length > 0 && !split.some((share) => share.url === url && share.weight));

	// The destination that was the URL stays the URL.
	let lastURL = untrack(() => url);
	$effect(() => {
		const share = untrack(() => form.more.split.find((one) => one.url === lastURL));
		lastURL = url;
		if (share) {
			share.url = url;
		}
	});
</script>

{#if form.has('split')}
	<Shares bind:value={form.more.split} own={url} error={wrong} onend={(last) => (form.url = last)} />
	{#if unreached}<Note>{w().unreached}</Note>{/if}
{/if}
{#if form.has('routes')}<Routes bind:value={form.more.routes} error={wrong} />{/if}
