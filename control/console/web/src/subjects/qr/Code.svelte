<script lang="ts">
	import { untrack } from 'svelte';
	import { errorMessage } from '../../api/problem';
	import { download, inWeChat } from '../../app/download.svelte';
	import { onlyHere } from '../../catalog/catalog.svelte';
	import FileButton from '../../parts/FileButton.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import { rows } from '../link/address';
	import { noticeWords } from './noticeWords';
	import {
		contrast,
		draw,
		drawMany,
		fileName,
		keepLook,
		keepPlaces,
		lastLook,
		logoOf,
		placesOf,
		posterSize,
		type Look,
		type Named,
	} from './code';
	import { codeWords as w } from './codeWords';

	/** The designer for a link's QR code. Colours and shape are stored for the next one. */
	let { link, places: known = [], onclose }: { link: Named; places?: string[]; onclose: () => void } = $props();

	const look: Look = $state(lastLook());
	let size = $state(String(posterSize));
	let places = $state(untrack(() => [...new Set(known)].filter(Boolean).join('\n')));
	const typed = $derived(rows(places));
	/** Places that have codes already. */
	let earlier: string[] = $state.raw([]);
	const list = async () => (earlier = await placesOf(link));
	void untrack(list);
	let picture: string | undefined = $state();
	let error: string | undefined = $state();
	const name = $derived(fileName(link.slug));

	$effect(() => {
		const wanted = $state.snapshot(look);
		let current = true;
		let url: string | undefined;
		const timer = setTimeout(async () => {
			try {
				const drawn = await draw(link, wanted, 512, 'png');
				if (current) {
					keepLook(wanted);
					url = URL.createObjectURL(drawn);
					picture = url;
					error = undefined;
				}
			} catch (failed) {
				if (current) {
					error = errorMessage(failed);
				}
			}
		}, 150);
		return () => {
			current = false;
			clearTimeout(timer);
			if (url) {
				URL.revokeObjectURL(url);
			}
		};
	});

	async function choose(file: File) {
		const read = await logoOf(file);
		look.logo = read || look.logo;
		error = read ? undefined : noticeWords().notPicture;
	}

	async function drawTyped() {
		const data = await drawMany(link, look, Number(size), typed);
		keepPlaces(link, typed);
		void list();
		return data;
	}

	async function save(what: () => Promise<Blob>, file: string) {
		try {
			download(await what(), file);
		} catch (failed) {
			error = errorMessage(failed);
		}
	}

	const saveOne = (format: 'png' | 'svg') => save(() => draw(link, look, Number(size), format), `${name}.${format}`);
</script>

<Dialog open title={w().title} wide {onclose}>
	<div class="code">
		<div class="picture">
			{#if picture}<img src={picture} alt={w().title} />{/if}
		</div>
		<div class="look">
			<div class="colours">
				<label>{w().dark}<input type="color" bind:value={look.dark} /></label>
				<label>{w().light}<input type="color" bind:value={look.light} /></label>
			</div>
			<Segments
				label={w().shape}
				bind:value={() => look.style, (style) => (look.style = style as Look['style'])}
				options={Object.entries(w().shapes)}
			/>
			<Field
				label={w().label}
				bind:value={look.label}
				optional
				maxlength={40}
				help={look.label ? w().labelHow : undefined}
			/>
			<FileButton label={w().logo} accept="image/*" onfile={choose} />
			{#if look.logo}<Button kind="bare" onclick={() => (look.logo = '')}>{w().noLogo}</Button>{/if}
			<label class="size">
				{w().size}<select bind:value={size}>
					{#each Object.entries(w().sizes) as [pixels, text] (pixels)}<option value={pixels}>
							{text}
						</option>{/each}
				</select>
			</label>
		</div>
	</div>
	{#if onlyHere(link.domain)}<Note>{noticeWords().localOnly}</Note>{/if}
	{#if contrast(look.dark, look.light) < 3}<Note>{w().weak}</Note>{/if}
	{#if error}<Note kind="bad">{error}</Note>{/if}
	<Field label={w().many} lines bind:value={places} optional help={w().manyHow} />
	{#if earlier.length}
		<div class="earlier" role="group" aria-label={w().earlier}>
			<p>{w().earlier}</p>
			{#each earlier as place (place)}<Button
					icon="download"
					onclick={() =>
						save(
							() => draw(link, { ...look, label: '' }, Number(size), 'png', place),
							`${fileName(`${place} ${link.slug}`)}.png`,
						)}
				>
					{escapeControls(place)}
				</Button>{/each}
		</div>
	{/if}
	{#if inWeChat}<p class="second">{common().hold}</p>{/if}
	{#snippet actions()}
		<Button kind="bare" onclick={onclose}>{common().close}</Button>
		{#if !inWeChat && typed.length}
			<Button onclick={() => saveOne('svg')}>{w().without('SVG')}</Button>
			<Button onclick={() => saveOne('png')}>{w().without('PNG')}</Button>
		{:else if !inWeChat}
			<Button icon="download" onclick={() => saveOne('svg')}>SVG</Button>
			<Button kind="main" icon="download" onclick={() => saveOne('png')}>PNG</Button>
		{/if}
		{#if typed.length}
			<Button kind="main" icon="download" onclick={() => save(drawTyped, `${name}.zip`)}>
				{w().zip(typed.length)}
			</Button>
		{/if}
	{/snippet}
</Dialog>

<style>
	.code {
		display: grid;
		grid-template-columns: 15rem minmax(0, 1fr);
		gap: 1.5rem;
	}
	.picture {
		align-self: start;
		min-height: 15rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
		overflow: hidden;
	}
	img {
		display: block;
		width: 100%;
	}
	.look {
		display: grid;
		align-content: start;
		gap: 0.875rem;
	}
	.colours {
		display: flex;
		gap: 1.5rem;
	}
	label {
		font-weight: 600;
	}
	.colours label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
	}
	input[type='color'] {
		width: 3rem;
		height: var(--control);
		padding: 2px;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: none;
	}
	select {
		display: block;
		width: 100%;
		margin-top: 0.375rem;
		font-weight: 400;
	}
	select {
		height: var(--field);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	.earlier {
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
		max-height: 12rem;
		overflow: auto;
	}
	.earlier p {
		width: 100%;
		font-weight: 600;
	}
	@media (max-width: 719px) {
		.code {
			grid-template-columns: minmax(0, 1fr);
		}
		.picture {
			justify-self: center;
			width: 12rem;
			min-height: 12rem;
		}
	}
</style>
