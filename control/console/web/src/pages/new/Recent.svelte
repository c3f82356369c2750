<script lang="ts">
	import type { Link } from '../../api/client';
	import { linkPath } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import { escapeControls, number } from '../../text/format';
	import Sparkline from '../../parts/Sparkline.svelte';
	import { newWords as w } from './words';

	let { links }: { links: Link[] } = $props();

	const counts = $derived(session.may('get-click-totals'));
</script>

{#if links.length}
	<section>
		<div class="head">
			<h2>{w().recent}</h2>
			{#if counts}<span class="second">{w().today}</span>{/if}
		</div>
		<ul>
			{#each links as link (link.id)}
				<li>
					<a href={linkPath(link.domain, link.slug)}>
						<strong class="clip">{escapeControls(link.slug)}</strong><span class="soft clip">
							{escapeControls(link.title || link.url.replace(/^https?:\/\//, ''))}
						</span>
					</a>
					{#if counts && link.clicks}<span class="days">
							<Sparkline values={link.clicks.days ?? []} />
						</span><strong class="today">{number(link.clicks.days?.at(-1) ?? 0)}</strong>{/if}
					<CopyButton text={link.short_url} kind="bare" name={escapeControls(link.slug)} alone />
				</li>
			{/each}
		</ul>
	</section>
{/if}

<style>
	.head {
		display: flex;
		align-items: baseline;
		justify-content: space-between;
	}
	.today {
		min-width: 4rem;
		text-align: end;
	}
	ul {
		margin-top: 0.5rem;
		border-top: 1px solid var(--line);
	}
	li {
		display: flex;
		align-items: center;
		height: 2.75rem;
		border-bottom: 1px solid var(--line);
	}
	li:hover {
		background: var(--card);
	}
	a {
		flex: 1;
		display: grid;
		grid-template-columns: 7rem minmax(0, 1fr);
		gap: 0.875rem;
		align-items: center;
		min-width: 0;
		height: 100%;
		text-decoration: none;
	}
	@media (max-width: 719px) {
		.days {
			display: none;
		}
		li {
			height: 4rem;
		}
		a {
			grid-template-columns: minmax(0, 1fr);
			align-content: center;
			gap: 0;
		}
	}
</style>
