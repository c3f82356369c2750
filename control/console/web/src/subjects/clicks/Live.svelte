<script lang="ts">
	import { errorMessage } from '../../api/problem';
	import { linkPath } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Glyph from '../../catalog/Glyph.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { clock, escapeControls, number } from '../../text/format';
	import Chart from './Chart.svelte';
	import { countryName, regionName } from '../../text/region';
	import { minutes, visits, type Scope, type Series, type Visit } from './stats';
	import { numbersWords as w } from './words';

	/** Live figures: the last two hours by minute, and the newest visits. */
	let { scope }: { scope: Scope } = $props();

	const shown = 12;
	const refreshInterval = 2000; // ms
	let points: Series | undefined = $state.raw();
	let newest: Visit[] | undefined = $state.raw();
	let silent = $state(0);
	/** The list is paused. */
	let held = $state(false);
	let error: string | undefined = $state();

	const clicks = (of?: Series['points']) => (of ?? []).reduce((n, p) => n + p.people, 0);
	const place = (v: Visit) => (v.region ? regionName(v.region) : v.country ? countryName(v.country) : '');
	const from = (v: Visit) => [place(v), escapeControls(v.referrer ?? '')].filter(Boolean).join(' · ');

	/** Merges new visits into the list. Busy edges keep few of them, so visits already shown stay until
	 * newer ones replace them. */
	function join(now: Visit[], before: Visit[]): Visit[] {
		const known = new Set(now.map((v) => JSON.stringify(v)));
		return [...now, ...before.filter((v) => !known.has(JSON.stringify(v)))]
			.sort((a, b) => b.at.localeCompare(a.at))
			.slice(0, shown);
	}

	$effect(() => {
		const asked = scope;
		newest = undefined;
		let current = true;
		let timer: ReturnType<typeof setTimeout> | undefined;
		async function look() {
			if (!document.hidden && !session.expired) {
				try {
					const [series, last] = await Promise.all([minutes(asked), visits(asked, shown)]);
					if (current) {
						points = series;
						newest = held && newest ? newest : join(last.visits ?? [], newest ?? []);
						silent = last.silent_edges;
						error = undefined;
					}
				} catch (failed) {
					if (current) {
						error = errorMessage(failed);
					}
				}
			}
			if (current) {
				timer = setTimeout(() => void look(), refreshInterval);
			}
		}
		void look();
		return () => {
			current = false;
			clearTimeout(timer);
		};
	});
</script>

{#if error}<Note kind="bad">{error}</Note>{/if}
{#if points && newest}
	<div class="keys">
		<p>{w().lastMinutes}<strong>{number(clicks(points.points?.slice(-5)))}</strong></p>
		<p>{w().hours}<strong>{number(clicks(points.points))}</strong>{w().earlier(clicks(points.before))}</p>
	</div>
	<Chart series={points} compare={false} />
	<section>
		<header>
			<h2>{w().visits}</h2>
			{#if newest.length}<Button kind="bare" pressed={held} onclick={() => (held = !held)}>
					{held ? w().goOn : w().hold}
				</Button>{/if}
		</header>
		{#if silent}<Note>{w().silent(silent)}</Note>{/if}
		<ul>
			{#each newest as visit, i (i)}
				<li>
					<time datetime={visit.at}>{clock(visit.at)}</time>
					{#if !scope.slug}<a class="clip" href={linkPath(visit.domain, visit.slug)}>
							{escapeControls(visit.slug)}
						</a>{/if}
					<span class="who">
						{#if visit.platform}<Glyph id={visit.platform} size={18} />{catalog.name(
								visit.platform,
							)}{/if}{#if visit.bot}<span class="soft">{w().bot}</span>{/if}
					</span>
					<span class="from soft clip">{from(visit)}</span>
				</li>
			{:else}
				<li class="soft">{w().noVisits}</li>
			{/each}
		</ul>
		<p class="hint">{w().visitsHow}</p>
	</section>
{/if}

<style>
	.keys {
		display: flex;
		flex-wrap: wrap;
		gap: 1rem 2.5rem;
		margin-block: 1.25rem;
	}
	p {
		display: grid;
		font: var(--second);
	}
	strong {
		font: var(--key);
	}
	header {
		display: flex;
		align-items: center;
		justify-content: space-between;
		min-height: var(--control);
	}
	ul {
		margin-block: 0.25rem 0.5rem;
		border-top: 1px solid var(--line);
	}
	li {
		display: grid;
		grid-template-columns: 5.5rem minmax(0, 12rem) 12rem minmax(0, 1fr);
		align-items: center;
		gap: 0 1rem;
		min-height: 2.75rem;
		border-bottom: 1px solid var(--line);
	}
	li:not(:has(a)) {
		grid-template-columns: 5.5rem 12rem minmax(0, 1fr);
	}
	li:not(:has(time)) {
		grid-template-columns: minmax(0, 1fr);
	}
	time {
		color: var(--soft);
		font-variant-numeric: tabular-nums;
	}
	a {
		font-weight: 650;
		text-decoration: none;
	}
	.who {
		display: flex;
		align-items: center;
		gap: 0.375rem;
		white-space: nowrap;
	}
	@media (max-width: 719px) {
		li,
		li:not(:has(a)) {
			grid-template-columns: minmax(0, 1fr) auto;
			align-content: center;
			min-height: 4rem;
		}
		time {
			grid-area: 1 / 2;
		}
		/* On a link's page the app comes first. */
		a ~ .who {
			grid-area: 2 / 1;
			font: var(--second);
		}
		.from {
			grid-column: 1 / -1;
			font: var(--second);
		}
		a ~ .from {
			grid-area: 2 / 2;
			max-width: 50vw;
		}
		a {
			grid-area: 1 / 1;
		}
	}
</style>
