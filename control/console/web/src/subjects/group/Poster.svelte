<script lang="ts">
	import { untrack } from 'svelte';
	import { errorMessage } from '../../api/problem';
	import { download } from '../../app/download.svelte';
	import { keep, recall } from '../../app/draft';
	import { pdf, saved, type Sheet } from '../../app/files';
	import { onlyHere, withoutScheme } from '../../catalog/catalog.svelte';
	import FileButton from '../../parts/FileButton.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { noticeWords } from '../qr/noticeWords';
	import Choice from '../../parts/Choice.svelte';
	import type { LiveCode } from './groups';
	import { accent, drawPoster, sheetOf, type Poster } from './poster';
	import { posterWords as w } from './words';

	/** Makes a link's poster; for a live code, also one for each branch. Its texts are kept for the next one. */
	let {
		code,
		first,
		onclose,
	}: {
		code: Pick<LiveCode, 'domain' | 'slug' | 'short_url'> & {
			title?: string;
			slots?: { topic?: string }[] | null;
			pass?: boolean;
		};
		/** The branch whose poster is shown at first. */
		first?: string;
		onclose: () => void;
	} = $props();

	const kept = untrack(() => `poster ${code.domain}/${code.slug}`);
	const branches = untrack(() => [...new Set((code.slots ?? []).flatMap((s) => (s.topic ? [s.topic] : [])))]);
	const poster: Poster = $state(
		recall(kept, {
			size: 'a4',
			name: untrack(() => (code.slots ? code.title || code.slug : '')),
			lines: '',
			scan: untrack(() => (code.pass ? w().invited : code.slots ? w().scan : w().open)),
			foot: '',
			color: accent,
		}),
	);
	let branch = $state(untrack(() => first) ?? branches[0] ?? '');
	let photo: File | undefined = $state.raw();
	let shown = $state('');
	let error: unknown = $state.raw();
	/** What a file is called, so that those of several branches can be told apart. */
	const fileOf = (of: string[]) =>
		[poster.name, of.length === 1 ? of[0] : '', w().title]
			.filter(Boolean)
			.join(' ')
			.replace(/[^\p{L}\p{N}.-]+/gu, '-');

	const drawn = (of: string) => drawPoster(code, withoutScheme(code.short_url), $state.snapshot(poster), of, photo);

	$effect(() => {
		const [now, of] = [$state.snapshot(poster), branch];
		void photo;
		keep(kept, now);
		const timer = setTimeout(() => {
			drawn(of).then(
				(canvas) => ((shown = canvas.toDataURL('image/jpeg', 0.7)), (error = undefined)),
				(wrong: unknown) => (error = wrong ?? {}),
			);
		}, 200);
		return () => clearTimeout(timer);
	});

	async function save(of: string[]) {
		try {
			const sheets: Sheet[] = [];
			for (const one of of) {
				sheets.push(await sheetOf(await drawn(one), poster.size));
			}
			download(await pdf(sheets), `${fileOf(of)}.pdf`);
		} catch (wrong) {
			error = wrong ?? {};
		}
	}
</script>

<Dialog open title={w().title} wide {onclose}>
	{#if onlyHere(code.domain)}<Note>{noticeWords().localOnly}</Note>{/if}
	<div class="poster">
		{#if shown}<img src={shown} alt={w().title} />{/if}
		<div class="fields">
			{#if branches.length}<Choice
					label={w().branch}
					options={[['', w().all], ...branches.map((b): [string, string] => [b, b])]}
					bind:value={branch}
				/>{/if}
			<Choice
				label={w().size}
				options={Object.entries(w().sizes)}
				bind:value={() => poster.size, (size) => (poster.size = size as Poster['size'])}
			/>
			<Field label={w().name} bind:value={poster.name} />
			<Field label={w().text} lines bind:value={poster.lines} placeholder={w().lines} help={w().textHow} />
			<Field label={w().how} lines bind:value={poster.scan} />
			<Field label={w().foot} optional bind:value={poster.foot} />
			<label>{w().color} <input type="color" bind:value={poster.color} /></label>
			<FileButton
				label={w().picture}
				accept="image/png,image/jpeg,image/webp"
				chosen={photo?.name}
				onfile={(file) => (photo = file)}
			/>
		</div>
	</div>
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#snippet actions()}
		<Button kind="bare" onclick={onclose}>{common().close}</Button>
		{#if branches.length > 1}<Button icon="download" onclick={() => save(branches)}>
				{w().each(branches.length)}
			</Button>{/if}
		<Button
			icon="download"
			onclick={async () => download(await saved(await drawn(branch), 'image/png'), `${fileOf([branch])}.png`)}
		>
			PNG
		</Button>
		<Button kind="main" icon="download" onclick={() => save([branch])}>PDF</Button>
	{/snippet}
</Dialog>

<style>
	.poster {
		display: grid;
		grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
		gap: 1.5rem;
	}
	.fields {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		align-content: start;
		gap: 0.75rem;
	}
	img {
		width: 100%;
		border: 1px solid var(--line);
	}
	@media (max-width: 719px) {
		.poster {
			grid-template-columns: minmax(0, 1fr);
		}
	}
</style>
