<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Domain, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { common } from '../../text/common';
	import Note from '../../parts/Note.svelte';
	import State from '../../parts/State.svelte';
	import { escapeControls } from '../../text/format';
	import { settingsWords as w } from './words';

	/** Checks what protects a domain from being blocked. */
	let { domain }: { domain: Domain } = $props();

	const looks = { ok: 'live', lacking: 'broken', advice: 'soon', skipped: 'paused' } as const;
	const wechat = /^MP_verify_\w+\.txt$/;
	/** The checks that platforms care about come first. */
	const order = ['dns', 'certificate', 'origin', 'footer', 'wechat', 'destinations'];

	let checks: Schemas['DomainCheck'][] | undefined = $state.raw();
	let error: unknown = $state.raw();
	const name = untrack(() => domain.name);
	const path = { domain: name };

	void read();

	async function read() {
		const [checked, files, lists] = await Promise.all([
			settle(api.GET('/v1/domains/{domain}/check', { params: { path } })),
			settle(api.GET('/v1/domains/{domain}/files', { params: { path } })),
			settle(api.GET('/v1/blocklists')),
		]);
		error = checked.error;
		if (!checked.data) {
			return;
		}
		const file = files.data?.files?.find((f) => wechat.test(f.path));
		const blocked = (lists.data?.lists ?? []).reduce((n, list) => n + list.hosts + list.urls, 0);
		const own = [
			{
				name: 'wechat',
				result: file ? 'ok' : 'advice',
				detail: file ? w().domains.found(file.path) : w().domains.wechatHow,
			},
			{
				name: 'destinations',
				result: blocked ? 'ok' : 'advice',
				detail: blocked ? w().domains.blocked(blocked) : w().domains.blocklistsHow,
			},
		];
		const place = (check: { name: string }) =>
			order.includes(check.name) ? order.indexOf(check.name) : order.length;
		checks = [...(checked.data.checks ?? []), ...own].sort((a, b) => place(a) - place(b));
	}

	async function upload(event: Event & { currentTarget: HTMLInputElement }) {
		const file = event.currentTarget.files?.[0];
		if (!file) {
			return;
		}
		const answer = await settle(
			api.PUT('/v1/domains/{domain}/files/{path}', {
				params: { path: { domain: name, path: file.name }, header: { 'Idempotency-Key': onceKey() } },
				headers: { 'Content-Type': 'application/octet-stream' },
				body: file as unknown as string,
				bodySerializer: (body) => body as unknown as Blob,
			}),
		);
		await read();
		error = answer.error ?? error;
	}
</script>

<h3>{w().domains.list}</h3>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if checks}
	<ul>
		{#each checks as check (check.name)}
			<li>
				<div>
					<strong>{w().domains.checks[check.name] ?? check.name}</strong>
					<p class="second">{escapeControls(check.detail)}</p>
					{#if check.name === 'wechat'}<label class="way">
							{w().domains.upload}<input
								class="visually-hidden"
								type="file"
								accept=".txt"
								onchange={upload}
							/>
						</label>{/if}
				</div>
				<State kind={looks[check.result as 'ok'] ?? 'paused'}>{w().domains[check.result as 'ok']}</State>
			</li>
		{/each}
	</ul>
{:else if !error}
	<p class="soft" role="status">{common().loading}</p>
{/if}

<style>
	h3 {
		margin-top: 0.75rem;
		font: var(--section);
	}
	ul {
		margin: 0.5rem 0 1rem;
		border-top: 1px solid var(--line);
	}
	li {
		display: flex;
		align-items: start;
		justify-content: space-between;
		gap: 1rem;
		padding-block: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
	label {
		display: inline-block;
		padding-block: 0.25rem;
		text-decoration: underline;
		cursor: pointer;
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
	}
</style>
