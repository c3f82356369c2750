<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { copy } from '../../app/clipboard';
	import { download } from '../../app/download.svelte';
	import { network } from '../../app/network.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import { common } from '../../text/common';
	import { fileName, tableOf, type TableKind } from './tables';
	import { resultsWords as w } from './words';

	/** The ways to take results away: as tables, or as the command that shows them. */
	interface Props {
		results: Schemas['Results'];
		/** What the names of files begin with. */
		subject: string;
		/** Empty: the user has no use for one. */
		command: string;
	}
	let { results, subject, command }: Props = $props();

	const kinds = $derived<TableKind[]>(results.posters?.length ? ['days', 'links', 'posters'] : ['days', 'links']);

	async function save(kind: TableKind): Promise<void> {
		try {
			const files = await network.load(() => import('../../app/files'));
			download(files.csv(tableOf(results, kind)), `${fileName(results, kind, subject)}.csv`);
		} catch (error) {
			toasts.show(common().failed(errorMessage(error)));
		}
	}

	async function copyCommand(): Promise<void> {
		toasts.show((await copy(command)) ? common().copied : command);
	}
</script>

<Menu label={w().export}>
	{#snippet face()}<Icon name="download" />{w().export}{/snippet}
	{#each kinds as kind (kind)}
		<button type="button" onclick={() => save(kind)}>{w().tables[kind]}</button>
	{/each}
	{#if command}
		<button type="button" onclick={copyCommand}>{common().copyCommand}</button>
	{/if}
</Menu>
