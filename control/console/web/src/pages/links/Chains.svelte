<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import ChainList from '../../subjects/link/ChainList.svelte';
	import { siteWords as w } from '../../subjects/link/site';

	/** The links whose destination is another link, of one domain or of all. */
	let { domain, onclose }: { domain: string | undefined; onclose: () => void } = $props();
</script>

<Dialog open wide title={w().chains} {onclose}>
	<ChainList {domain} limit={100} />
	{#snippet actions()}<Button onclick={onclose}>{w().close}</Button>{/snippet}
</Dialog>
