<script lang="ts">
	import { untrack } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Field from '../../parts/Field.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import Road from '../../parts/Road.svelte';
	import { dayRange, escapeControls, lastDay } from '../../text/format';
	import { passwordWords } from '../../text/passwordWords';
	import Judgement from '../../subjects/results/Judgement.svelte';
	import { resultsWords as w } from '../../subjects/results/words';

	/** Results as clients and sponsors see them, without signing in. The key follows the # of the address, which
	 * browsers send to nobody. */
	const key = location.hash.slice(1);
	const again = 60_000; // ms
	const soon = 3000; // ms, if the server could not answer

	let page: Schemas['SharedResults'] | undefined = $state.raw();
	let password = $state('');
	let error: unknown = $state.raw();
	let shown = $state(false);
	let tried = $state(false);
	const results = $derived(page?.results);
	const status = $derived(statusOf(error));
	/** The server can be reached again soon, or has answers again: thousands of people may have opened the page at once. */
	const busy = $derived(error && (status === 0 || status >= 500) ? error : undefined);

	async function load() {
		tried = password !== '';
		const answer = await settle(api.POST('/v1/shares/read', { body: { key, ...(password ? { password } : {}) } }));
		error = answer.error;
		page = answer.data ?? (busy ? page : undefined);
		document.title = page?.results?.title ?? w().title;
	}
	$effect(() => {
		void untrack(load); // not with each letter of the password
		const timer = setInterval(() => page && !document.hidden && void load(), again);
		return () => clearInterval(timer);
	});
	$effect(() => {
		const timer = busy && setTimeout(() => void load(), soon * (1 + Math.random()));
		return () => clearTimeout(timer);
	});
</script>

<main>
	<header class="second"><span>{escapeControls(page?.from ?? '')}</span><span>{w().readOnly}</span></header>
	{#if page && results}
		<h1>{escapeControls(results.title) || w().title}</h1>
		{#if results.ends}<p class="soft">{dayRange(results.starts ?? results.from, results.ends)}</p>{/if}
		<Judgement {results} shared />
		{#if page.until}<p class="hint">{w().ends(lastDay(page.until))}</p>{/if}
	{:else if status === 401 || status === 429}
		<form
			onsubmit={(event) => {
				event.preventDefault();
				void load();
			}}
		>
			<Road kind="folded" />
			<h1>{w().title}</h1>
			<p class="soft">{w().protected}</p>
			<Field
				label={w().password}
				type={shown ? 'text' : 'password'}
				bind:value={password}
				large
				required
				error={status === 429 ? errorMessage(error) : tried ? w().wrong : undefined}
				oninput={() => (tried = false)}
			>
				<button type="button" class="second" aria-pressed={shown} onclick={() => (shown = !shown)}>
					{shown ? passwordWords().hide : passwordWords().show}
				</button>
			</Field>
			<Button kind="main" type="submit" large>{w().see}</Button>
		</form>
	{:else if busy}<Note>{errorMessage(busy)}</Note><Loading />{:else if error}<Empty whole title={w().gone}>
			{errorMessage(error)}
		</Empty>{:else}<Loading />{/if}
</main>

<style>
	main {
		max-width: 75rem;
		margin-inline: auto;
		padding: 0 var(--margin) 3rem;
	}
	header {
		display: flex;
		justify-content: space-between;
		padding-block: 1rem;
		margin-bottom: 1.25rem;
		border-bottom: 1px solid var(--line);
	}
	form {
		display: grid;
		gap: 1rem;
		max-width: 24rem;
		margin: 4rem auto;
	}
	button {
		min-height: 2.75rem;
		padding: 0 0.125rem 0 0.75rem;
		border: 0;
		background: none;
	}
</style>
