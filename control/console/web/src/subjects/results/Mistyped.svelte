<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import { top } from '../clicks/stats';
	import type { Named } from '../qr/code';
	import { near, searches } from './near';
	import { resultsWords as w } from './words';

	/** Visits to endings that do not exist but are one slip away from these links', such as a misprint on a poster.
	 * whole: these are all links that somebody has reached. */
	let { links, whole }: { links: Named[]; whole: boolean } = $props();

	let missing: Schemas['ClickTopOutputBody']['values'] = $state.raw([]);
	/** Links that nobody has reached, perhaps because all visitors were sent to a misprint. */
	let unreached: Named[] = $state.raw([]);

	async function read() {
		missing = (await top({ missing: true }, { days: 28 }, 'slug', 100).catch(() => undefined))?.values ?? [];
		if (whole) {
			const queries = missing
				.filter((v) => !v.linked && v.people)
				.slice(0, 3)
				.flatMap(({ domain, value }) => searches(value).map((q) => ({ domain, q, limit: 50 })));
			const answers = await Promise.all(
				queries.map((query) => settle(api.GET('/v1/links', { params: { query } }))),
			);
			unreached = answers.flatMap(({ data }) => data?.links ?? []);
		}
	}
	void read();

	const found = $derived(
		(missing ?? [])
			.flatMap((v) => {
				const link =
					v.linked || !v.people
						? undefined
						: [...links, ...unreached].find((l) => l.domain === v.domain && near(l.slug, v.value));
				return link ? [{ typed: v.value, people: v.people, link }] : [];
			})
			.slice(0, 3),
	);

	/** Lets the link open at the mistyped ending, too. */
	async function open(typed: string, { domain, slug }: Named) {
		const path = { domain, slug };
		const { data, error: unread } = await settle(api.GET('/v1/links/{domain}/{slug}', { params: { path } }));
		const { error } = data
			? await settle(
					api.PATCH('/v1/links/{domain}/{slug}', {
						params: { path, header: { 'If-Match': `"${data.revision}"`, 'Idempotency-Key': onceKey() } },
						body: { aliases: [...(data.aliases ?? []), typed] },
					}),
				)
			: { error: unread };
		toasts.show(error ? common().failed(errorMessage(error)) : w().opensToo(typed));
		missing = error ? missing : (missing?.filter((v) => v.value !== typed) ?? []);
	}
</script>

{#each found as { typed, people, link } (typed)}
	<Note title={w().mistyped(people, escapeControls(typed))}>
		<Button kind="bare" onclick={() => open(typed, link)}>{w().alsoOpen(escapeControls(link.slug))}</Button>
	</Note>
{/each}
