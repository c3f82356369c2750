<script lang="ts">
	/** A square in a colour with the first letter of a name, as edges draw it on a domain's pages. */
	let { name, colour = '#0b6b56' }: { name: string; colour?: string | undefined } = $props();

	const initial = $derived(/[\p{L}\p{N}]/u.exec(name)?.[0].toUpperCase() ?? '');
	/** By the perceived brightness of ITU-R BT.601. */
	const isLight = $derived.by(() => {
		const rgb = parseInt(colour.slice(1), 16);
		return 299 * (rgb >> 16) + 587 * ((rgb >> 8) & 0xff) + 114 * (rgb & 0xff) > 150_000;
	});
</script>

<svg viewBox="0 0 32 32" width="32" height="32" aria-hidden="true">
	<rect width="32" height="32" rx="9" fill={colour} />
	<text x="16" y="22" text-anchor="middle" fill={isLight ? '#14181a' : '#fff'}>{initial}</text>
</svg>

<style>
	svg {
		flex: none;
		font-size: 17px;
		font-weight: 650;
	}
</style>
