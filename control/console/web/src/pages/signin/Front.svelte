<script lang="ts">
	import type { Snippet } from 'svelte';
	import Brand from '../../app/Brand.svelte';
	import { common } from '../../text/common';
	import { language } from '../../text/language.svelte';

	/** The frame of pages for people who are not signed in. */
	let { children }: { children: Snippet } = $props();
</script>

<div class="page">
	<header>
		<Brand />
		<div>
			<a href={language.code === 'zh' ? '/manual/index.zh' : '/manual/index'} target="_blank">{common().help}</a>
			<button
				type="button"
				lang="zh-CN"
				aria-pressed={language.code === 'zh'}
				onclick={() => language.choose('zh')}
			>
				中文
			</button>
			<button type="button" lang="en" aria-pressed={language.code === 'en'} onclick={() => language.choose('en')}>
				English
			</button>
		</div>
	</header>
	<main>{@render children()}</main>
	<svg viewBox="0 0 1440 152" preserveAspectRatio="xMinYMin slice" aria-hidden="true">
		<path class="ground" d="M0 149.500h1440" vector-effect="non-scaling-stroke" />
		<path d="M-20 148 130 2l138 146L394 26l112 122 98-95 84 95 70-68 56 68 44-42 34 42 26-25 20 25" />
		<circle cx="972" cy="137" r="12" />
	</svg>
</div>

<style>
	.page {
		display: flex;
		flex-direction: column;
		min-height: 100svh;
		overflow: hidden;
	}
	header {
		display: flex;
		align-items: center;
		justify-content: space-between;
		padding: 1.625rem 3rem;
	}
	header div {
		display: flex;
		gap: 1.25rem;
	}
	header a {
		align-self: center;
		padding-block: 0.625rem;
		color: var(--soft);
	}
	header button {
		min-height: 2.75rem;
		padding: 0;
		border: 0;
		background: none;
		color: var(--soft);
	}
	header button[aria-pressed='true'] {
		color: var(--ink);
		font-weight: 650;
	}
	main {
		width: 27rem;
		max-width: 100%;
		margin: 3.25rem auto 2.5rem;
	}
	svg {
		flex: none;
		width: 100%;
		height: 152px;
		margin-bottom: auto;
		fill: none;
		stroke: var(--accent);
		stroke-width: 3;
		stroke-linecap: round;
		stroke-linejoin: round;
	}
	.ground {
		stroke: var(--line);
		stroke-width: 1;
	}
	@media (max-width: 719px) {
		header {
			padding: 0.375rem var(--margin);
		}
		main {
			margin-top: 1.5rem;
			padding-inline: var(--margin);
		}
	}
</style>
