<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { catalog } from '../../catalog/catalog.svelte';
	import Glyph from '../../catalog/Glyph.svelte';
	import Button from '../../parts/Button.svelte';
	import { escapeControls } from '../../text/format';
	import { recall, keep } from '../../app/draft';
	import { visitors, visitorWords } from '../../subjects/visitor/visitors';
	import { outcome, rulesWords as w } from './words';

	interface Props {
		/** The simulated visit; the page asks the API for the draft's verdict. */
		visit: Schemas['TriedVisit'];
		verdict: Schemas['Trial'] | undefined;
		valid: boolean;
		hasMistakes: boolean;
		forecast: Schemas['Forecast'] | undefined;
		busy: boolean;
		onrecent: () => void;
	}
	let { visit = $bindable(), verdict, valid, hasMistakes, forecast, busy, onrecent }: Props = $props();

	const kept = 'rules-visit';
	const who = [
		visitors[1],
		{
			id: 'qq' as const,
			agent: `${visitors[3]?.agent.replace('Chrome/137', 'Version/4.0 Chrome/137')} V1_AND_SQ_9.1.5_8200_YYB_D QQ/9.1.5.20905 NetType/WIFI`,
		},
		visitors[2],
		visitors[4],
		visitors[5],
	].filter((v) => v !== undefined);
	const name = (id: string) => (id === 'qq' ? 'QQ' : visitorWords().names[id as 'ios']);

	const form = $state(
		recall(kept, {
			who: 'wechat',
			hour: String(new Date().getHours()),
			country: 'CN',
			slug: '',
			from: '',
			address: '',
		}),
	);
	let shown = $state(false);
	const action = $derived(verdict?.action === 'pass' && verdict.rule ? 'passedOn' : (verdict?.action ?? ''));
	const details = $derived.by(() => {
		const { status, added, headers = {} } = verdict?.answer ?? {};
		return [
			...(status ? [`${w().answer.status} ${status}`] : []),
			...(added ? [`${w().answer.added} ${added}`] : []),
			...Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
		];
	});

	$effect(() => {
		const hour = Number.parseInt(form.hour, 10);
		const country = form.country.trim().toUpperCase();
		visit = {
			user_agent: who.find((v) => v.id === form.who)?.agent ?? '',
			slug: form.slug.trim(),
			...(hour >= 0 && hour < 24 ? { hour } : {}),
			...(/^[A-Z]{2}$/.test(country) ? { country } : {}),
			...(form.from.trim() ? { referrer: form.from.trim().replace(/^(?!\w+:\/\/)/, 'https://') } : {}),
			...(/^(\d+\.){3}\d+$|::|(:.*){7}/.test(form.address) ? { ip: form.address.trim() } : {}),
		};
		keep(kept, form);
	});
</script>

<section>
	<h2>{w().tryOut}</h2>
	<p class="second">{w().tryHow}</p>
	<div class="who" role="radiogroup" aria-label={w().tryOut}>
		{#each who as visitor (visitor.id)}
			<label class:chosen={form.who === visitor.id}>
				<input class="visually-hidden" type="radio" name="visitor" value={visitor.id} bind:group={form.who} />
				<Glyph id={visitor.id} size={24} /><span>{name(visitor.id)}</span>
			</label>
		{/each}
	</div>
	<div class="facts">
		<label><span>{w().hour}</span><input bind:value={form.hour} inputmode="numeric" maxlength="2" /></label>
		<label><span>{w().country}</span><input bind:value={form.country} maxlength="2" /></label>
		<label>
			<span>{w().link}</span><input
				bind:value={form.slug}
				maxlength="128"
				autocapitalize="off"
				spellcheck="false"
			/>
		</label>
		<label class="wide">
			<span>{w().from}</span><input
				bind:value={form.from}
				inputmode="url"
				maxlength="4096"
				autocapitalize="off"
				spellcheck="false"
				placeholder="example.com"
			/>
		</label>
		<label>
			<span>{w().address}</span><input
				bind:value={form.address}
				maxlength="45"
				autocapitalize="off"
				spellcheck="false"
			/>
		</label>
	</div>
	<div class="verdict" role="status">
		{#if verdict}
			<h2 class:bad={verdict.error}>{verdict.error ? w().broke : w().verdicts[action]}</h2>
			{#if verdict.error}
				<p class="second">{escapeControls(verdict.error)}</p>
			{:else if verdict.rule}
				<p class="second">
					{w().byRule(verdict.rule)}, {escapeControls(verdict.name ?? '')}{verdict.url
						? ` → ${escapeControls(verdict.url)}`
						: ''}
				</p>
				{#each details as detail (detail)}<p class="hint clip">{escapeControls(detail)}</p>{/each}
			{/if}
		{:else if hasMistakes}
			<p class="soft">{w().firstRight}</p>
		{/if}
	</div>
	{#if forecast}
		<div class="recent">
			<p>
				{#if forecast.unavailable}{escapeControls(forecast.unavailable)}
				{:else if !forecast.visits}{w().noVisits}
				{:else if !forecast.changed && forecast.note}{w().recent(forecast.visits)}{w().noneSeen}
				{:else}{w().recent(forecast.visits)}<strong>{w().differ(forecast.changed)}</strong>{/if}
			</p>
			{#if forecast.examples?.length}<Button kind="bare" onclick={() => (shown = !shown)}>
					{shown ? w().hide : w().show}
				</Button>{/if}
		</div>
		{#if forecast.note}<p class="hint">{w().caveat(escapeControls(forecast.note))}</p>{/if}
		{#if shown}
			<ul>
				{#each forecast.examples ?? [] as example, i (i)}
					<li>
						<strong>
							{escapeControls(outcome(example.before))} → {escapeControls(outcome(example.after))}
						</strong><span class="second">
							{escapeControls(
								[catalog.name(example.platform), example.country !== 'ZZ' && example.country]
									.filter(Boolean)
									.join(', '),
							)}
						</span><span class="hint clip">{escapeControls(example.user_agent)}</span>
					</li>
				{/each}
			</ul>
		{/if}
	{:else if valid || busy}
		<Button kind="bare" {busy} onclick={onrecent}>{w().ofRecent}</Button>
	{/if}
</section>

<style>
	section {
		display: grid;
		gap: 0.5rem;
	}
	section > .second {
		margin-top: -0.375rem;
	}
	.who,
	.facts {
		display: grid;
		grid-template-columns: repeat(5, minmax(0, 1fr));
		gap: 0.5rem;
	}
	.facts {
		grid-template-columns: repeat(3, minmax(0, 1fr));
	}
	.who label {
		display: grid;
		place-items: center;
		align-content: center;
		gap: 0.25rem;
		height: 4rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
		background: var(--card);
		color: var(--soft);
		font: var(--second);
		cursor: pointer;
	}
	.who span {
		color: var(--ink);
	}
	.who .chosen {
		border: 2px solid var(--accent);
		background: var(--tint);
		color: var(--accent);
	}
	.who .chosen span {
		font-weight: 650;
	}
	.who label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	.facts label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-width: 0;
		height: var(--field);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	.facts label:focus-within {
		border-color: var(--accent);
		box-shadow: 0 0 0 3px var(--glow);
	}
	.facts .wide {
		grid-column: span 2;
	}
	.facts span {
		color: var(--soft);
		white-space: nowrap;
	}
	.facts input {
		width: 100%;
		min-width: 0;
		padding: 0;
		border: 0;
		background: none;
		outline: none;
	}
	.verdict {
		min-height: 4.5rem;
		padding: 0.875rem 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	.recent {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 0.5rem;
		min-height: var(--control);
	}
	ul {
		border-top: 1px solid var(--line);
	}
	li {
		display: grid;
		padding-block: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
	section > :global(button) {
		justify-self: start;
		margin-inline-start: -0.625rem;
	}
	@media (max-width: 719px) {
		.facts label {
			flex-direction: column;
			align-items: start;
			justify-content: center;
			gap: 0;
			height: 3.75rem;
		}
		.facts span {
			font: var(--hint);
		}
	}
</style>
