<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { moment } from '../../text/format';
	import { who } from '../../text/who';
	import { rulesWords as w } from './words';

	/** A filter's history, with buttons to open its versions. */
	let {
		name,
		open = $bindable(),
		onopen,
	}: { name: string; open: boolean; onopen: (version: number) => void } = $props();

	let events: Schemas['EventBody'][] = $state.raw([]);
	let kept: number[] = $state.raw([]);
	let error: unknown = $state.raw();

	async function read() {
		const path = { name };
		const [happened, versions] = await Promise.all([
			settle(api.GET('/v1/filters/{name}/history', { params: { path } })),
			settle(api.GET('/v1/filters/{name}/versions', { params: { path } })),
		]);
		events = happened.data?.events ?? [];
		kept = (versions.data?.versions ?? []).filter((v) => v.source !== undefined).map((v) => v.number);
		error = happened.error;
	}
	$effect(() => {
		if (open) {
			void read();
		}
	});
</script>

<Dialog bind:open title={w().history}>
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	<ol>
		{#each events as event (event.number)}
			<li>
				<div>
					<strong>{w().version(event.version)}</strong>
					{w().events[event.what]}
					<p class="second">
						{[moment(event.at), who(event.by, event.by_name), event.reason].filter(Boolean).join(' · ')}
					</p>
				</div>
				{#if event.what === 'pushed' && kept.includes(event.version)}
					<Button
						kind="bare"
						onclick={() => {
							open = false;
							onopen(event.version);
						}}
					>
						{w().open}
					</Button>
				{/if}
			</li>
		{/each}
	</ol>
	{#snippet actions()}<Button onclick={() => (open = false)}>{common().close}</Button>{/snippet}
</Dialog>

<style>
	li {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
		min-height: 3.5rem;
		border-bottom: 1px solid var(--line);
	}
</style>
