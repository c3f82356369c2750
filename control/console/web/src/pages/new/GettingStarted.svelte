<script lang="ts">
	import { errorMessage } from '../../api/problem';
	import { example } from '../../app/example.svelte';
	import { session } from '../../app/session.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import { catalog, onlyHere } from '../../catalog/catalog.svelte';
	import { noticeWords } from '../../subjects/qr/noticeWords';
	import { newWords as w } from './words';

	/** Shown before the first link: other ways to start, and a warning if only this computer can open
	 * links. */
	let { onpicture }: { onpicture: (file: File) => void } = $props();

	const ways = $derived([
		...(session.may('import-links')
			? [['/links/import', 'download', w().fromService, w().fromServiceHow] as const]
			: []),
		...(session.may('create-live-code')
			? [['/groups?new', 'people', w().fromGroup, w().fromGroupHow] as const]
			: []),
	]);
	let busy = $state(false);
	let error: unknown = $state.raw();

	async function show() {
		busy = true;
		error = await example.show(true);
		busy = !error;
	}

	const local = $derived(onlyHere(catalog.main?.name ?? ''));
</script>

<section>
	<h2>{w().otherWays}</h2>
	<ul>
		<li>
			<label>
				<input
					type="file"
					accept="image/*"
					capture="environment"
					class="visually-hidden"
					onchange={(event) => {
						const file = event.currentTarget.files?.[0];
						if (file) onpicture(file);
					}}
				/>
				<span class="way"><Icon name="camera" /></span>
				<span><strong>{w().fromPhoto}</strong><br /><span class="soft">{w().fromPhotoHow}</span></span>
				<Icon name="next" />
			</label>
		</li>
		{#if session.may('begin-example') && !example.shown}
			<li>
				<button type="button" disabled={busy} onclick={show}>
					<span class="way"><Icon name="today" /></span>
					<span>
						<strong>{w().example}</strong><br /><span class="soft">
							{busy ? w().exampleBusy : w().exampleHow}
						</span>
					</span>
					<Icon name="next" />
				</button>
			</li>
		{/if}
		{#each ways as [href, icon, name, how] (href)}
			<li>
				<a {href}>
					<span class="way"><Icon name={icon} /></span>
					<span><strong>{name}</strong><br /><span class="soft">{how}</span></span>
					<Icon name="next" />
				</a>
			</li>
		{/each}
	</ul>
</section>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if local}
	<Note title={noticeWords().localOnly}>
		{#if session.may('put-domain')}{w().localOnlyHow}<a class="way" href="/settings/domains">{w().addDomain}</a>{w()
				.localOnlyEnd}{:else}{w().localOnlyAsk}{/if}
	</Note>
{/if}

<style>
	ul {
		margin-top: 0.75rem;
		border-top: 1px solid var(--line);
	}
	li {
		border-bottom: 1px solid var(--line);
	}
	label,
	button,
	a:not(.way) {
		width: 100%;
		padding: 0;
		border: 0;
		background: none;
		text-align: start;
		display: flex;
		align-items: center;
		gap: 1rem;
		min-height: 4.25rem;
		cursor: pointer;
	}
	li span:nth-of-type(2) {
		flex: 1;
	}
	a:not(.way) {
		text-decoration: none;
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
	}
</style>
