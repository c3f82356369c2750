<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { linkPath } from '../../app/route.svelte';
	import { withoutScheme } from '../../catalog/catalog.svelte';
	import { day, escapeControls, listed } from '../../text/format';
	import { timeOf } from '../../subjects/week/week';
	import { weekWords } from '../../subjects/week/words';
	import { kitWords as w } from './words';

	/** What a template makes, or has made. Answers are marked in the texts. */
	let { use, answers = [] }: { use: Schemas['KitUseBody']; answers?: string[] } = $props();

	/** The text in parts; every second one is an answer. */
	function parts(text: string): string[] {
		const given = answers
			.filter((a) => a.length > 1)
			.sort((a, b) => b.length - a.length)
			.map((a) => a.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
		return given.length ? escapeControls(text).split(new RegExp(`(${given.join('|')})`)) : [escapeControls(text)];
	}
</script>

{#snippet marked(text: string)}{#each parts(text) as part, i (i)}{#if i % 2}<mark>
				{part}
			</mark>{:else}{part}{/if}{/each}{/snippet}

{#each use.links ?? [] as l (l.short_url)}
	<section>
		<h3>
			{#if use.id}<a href={linkPath(l.domain, l.slug)}>{withoutScheme(l.short_url)}</a>{:else}{withoutScheme(
					l.short_url,
				)}{/if}
		</h3>
		<p>{@render marked(l.title)}</p>
		{#if l.live}
			{@const groups = l.live.slots ?? []}
			<p class="second">{@render marked(l.live.notice ?? '')}</p>
			<dl>
				<div>
					<dt>{w().groups(groups.length)}</dt>
					<dd>
						{@render marked(listed(groups.map((s) => s.name ?? '')))}{#if !use.id}<br /><span
								class="second"
							>
								{w().codes}
							</span>{/if}
					</dd>
				</div>
			</dl>
		{/if}
		{#if l.page}<p>{@render marked(listed((l.page.buttons ?? []).map((b) => b.title)))}</p>{/if}
		{#if l.week}
			<dl>
				{#each l.week.entries ?? [] as e, i (i)}
					<div>
						<dt>
							{e.date
								? day(e.date)
								: (e.days ?? []).map((d) => weekWords().days[d]).join(' ')}{#if e.hours}<br /><span
									class="second"
								>
									{timeOf(e)}
								</span>{/if}
						</dt>
						<dd>
							<strong>{escapeControls(e.title)}</strong><br />{@render marked(
								(e.text ?? '').replace('{link}', withoutScheme(l.short_url)),
							)}{#if !use.id && e.url}<br /><span class="second">
									→ {@render marked(withoutScheme(e.url))}
								</span>{/if}
						</dd>
					</div>
				{/each}
			</dl>
		{/if}
	</section>
{/each}
{#each use.campaigns ?? [] as name, i (name)}
	{@const goal = i ? `${w().goal} (${name})` : w().goal}
	<p class="second">
		{#if use.id}<a href={`/results/${name}`}>{goal}</a>{:else}{goal}{/if}
	</p>
{/each}

<style>
	section {
		padding-block: 1rem;
		border-top: 1px solid var(--line);
		overflow-wrap: anywhere;
	}
	h3 {
		font: var(--section);
	}
	dl {
		margin-top: 0.5rem;
	}
	dl div {
		display: grid;
		grid-template-columns: 6.5rem minmax(0, 1fr);
		gap: 0.75rem;
		padding-block: 0.5rem;
		border-top: 1px solid var(--line);
	}
	dt {
		font-weight: 650;
	}
	dd {
		margin: 0;
		white-space: pre-line;
	}
	mark {
		border-radius: 3px;
		background: var(--tint);
		color: var(--accent);
	}
</style>
