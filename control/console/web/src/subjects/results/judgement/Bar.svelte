<script lang="ts">
	/** The bar behind a row, whose length is the row's size compared with the largest. */
	interface Props {
		size: number;
		largest: number;
	}
	let { size, largest }: Props = $props();
</script>

<i class="bar" style:width="{(100 * size) / (largest || 1)}%"></i>

<style>
	.bar {
		position: absolute;
		inset: 2px auto 2px 0;
		max-width: 100%;
		border-radius: var(--radius-tag);
		background: var(--tint);
		print-color-adjust: exact;
	}
</style>
