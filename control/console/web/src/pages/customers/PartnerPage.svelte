<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { download } from '../../app/download.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Loading from '../../parts/Loading.svelte';
	import { escapeControls } from '../../text/format';
	import { partnerWords as w } from './partnerWords';
	import Statement from './Statement.svelte';

	/** A partner's own page, without signing in. The key follows the # of the address, which browsers send to nobody. */
	const key = location.hash.slice(1);
	let page: Schemas['StatementBody'] | undefined = $state.raw();
	let error: unknown = $state.raw();

	async function load(month = '') {
		const answer = await settle(api.POST('/v1/partners/read', { body: { key, ...(month ? { month } : {}) } }));
		error = answer.error;
		page = statusOf(error) === 404 ? undefined : (answer.data ?? page);
		document.title = page?.title ?? w().partner;
	}
	void load();
	const save = (url: string) =>
		download(
			new Blob([Uint8Array.from(atob(url.split(',')[1] ?? ''), (c) => c.charCodeAt(0))], { type: 'image/png' }),
			'qr.png',
		);
</script>

<main>
	{#if page}
		<header>
			<h1>{escapeControls(page.from)}</h1>
			<span class="second">{w().partner}</span>
		</header>
		<Statement of={page} choose={load}>
			{#each page.links ?? [] as l (l.url)}
				<section>
					{#if l.code}<img src={l.code} alt="" width="112" height="112" />{/if}
					<div>
						<strong>{w().mine}</strong>
						<p class="soft clip">{l.url.replace(/^https?:\/\//, '')}</p>
						<p class="second soft">
							{w().clicks(l.clicks, page.links?.length === 1 ? page.orders : undefined)}
						</p>
					</div>
					<CopyButton kind="main" text={l.url} name={w().copy} />{#if l.code}<Button
							icon="download"
							onclick={() => save(l.code ?? '')}
						>
							{w().saveCode}
						</Button>{/if}
				</section>
			{/each}
		</Statement>
	{:else if error}<Empty whole title={w().gone}>{errorMessage(error)}</Empty>{:else}<Loading />{/if}
</main>

<style>
	main {
		max-width: 30rem;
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
	h1 {
		font: var(--section);
	}
	section {
		display: grid;
		grid-template-columns: auto minmax(0, 1fr);
		align-items: center;
		gap: 0.75rem 1rem;
		padding-top: 1.25rem;
		margin-top: 1.25rem;
		border-top: 1px solid var(--line);
	}
	img {
		border-radius: var(--radius);
		background: #fff;
	}
</style>
