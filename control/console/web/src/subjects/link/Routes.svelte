<script lang="ts">
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import { emptyRoute, type Route } from './edit';
	import { conditions } from './route';
	import { linkWords as w } from './words';

	/** Other destinations for some visitors. The first route that matches applies. Conditions that
	 * cannot be edited here, such as hours, are shown and kept. */
	let { value = $bindable(), error }: { value: Route[]; error: (at: string) => string | undefined } = $props();

	/** What most routes are about comes first. */
	const phones = ['ios', 'android', 'harmonyos'];
	const order = (id: string, kind: string) =>
		phones.includes(id) ? phones.indexOf(id) : 10 + ['os', 'form', 'app'].indexOf(kind);
	const choices = $derived(
		catalog.platforms
			.filter((p) => ['os', 'form', 'app'].includes(p.kind))
			.sort((a, b) => order(a.id, a.kind) - order(b.id, b.kind)),
	);

	function change(i: number, route: Partial<Route>) {
		value = value.map((old, at) => (at === i ? { ...old, ...route } : old));
	}

	function toggle(i: number, id: string) {
		const when = value[i]?.when ?? {};
		const had = when.platforms ?? [];
		change(i, { when: { ...when, platforms: had.includes(id) ? had.filter((p) => p !== id) : [...had, id] } });
	}
</script>

<div class="routes">
	{#if value.length}<h3>{w().routes}</h3>{/if}
	{#each value as route, i (i)}
		{@const wrong = error(`routes[${i}].to`) ?? error(`routes[${i}].when`)}
		<div class="route">
			<Menu label={conditions(route.when) || w().who} look="tool" side="left" stay>
				{#snippet face()}<span class="clip">{conditions(route.when) || w().who}</span><Icon
						name="down"
						size={16}
					/>{/snippet}
				{#each choices as platform (platform.id)}
					<label>
						<input
							type="checkbox"
							checked={route.when?.platforms?.includes(platform.id) ?? false}
							onchange={() => toggle(i, platform.id)}
						/>{catalog.name(platform.id)}
					</label>
				{/each}
			</Menu>
			<Button
				kind="bare"
				icon="close"
				label={w().removeRoute}
				onclick={() => (value = value.filter((_, at) => at !== i))}
			/>
			<input
				class:wrong
				inputmode="url"
				aria-label={w().routeTo}
				placeholder="https://"
				value={route.to}
				oninput={(event) => change(i, { to: event.currentTarget.value })}
			/>
			{#if wrong}<p class="bad">{wrong}</p>{/if}
		</div>
	{/each}
	<span class="add">
		<Button kind="bare" icon="plus" onclick={() => (value = [...value, emptyRoute()])}>
			{value.length ? w().addRoute : w().routes}
		</Button>
	</span>
</div>

<style>
	.routes {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.5rem;
	}
	h3 {
		font: inherit;
		font-weight: 600;
	}
	.route {
		display: grid;
		grid-template-columns: minmax(0, 1fr) auto;
		align-items: center;
		gap: 0.375rem;
		padding-bottom: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
	.route > input {
		grid-column: 1 / -1;
		min-width: 0;
		height: var(--field);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	.route > input:focus {
		border-color: var(--accent);
		outline: none;
		box-shadow: 0 0 0 3px var(--glow);
	}
	.route > .wrong {
		border-color: var(--bad);
	}
	.bad {
		grid-column: 1 / -1;
		font: var(--second);
	}
	.add {
		margin-inline-start: -0.625rem;
	}
</style>
