<script lang="ts">
	import { untrack } from 'svelte';
	import { errorMessage, statusOf } from '../../api/problem';
	import { copy } from '../../app/clipboard';
	import { download, inWeChat } from '../../app/download.svelte';
	import { session } from '../../app/session.svelte';
	import FileButton from '../../parts/FileButton.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import Choice from '../../parts/Choice.svelte';
	import { readPicture, removePicture, storePicture } from './ownPicture';
	import { draw, hasLink, linkFrom, postIn, postOf, recordPost, type Group, type Shown, type Week } from './week';
	import { weekWords } from './words';
	import { todayWords as w } from './todayWords';

	/** Sends an entry of a week to groups, one after the other: the text with the group's own link is copied, the picture
	 * is shown to be sent by hand. */
	interface Props {
		week: Week;
		entry: Shown;
		when: string;
		/** None: the text has the plain link. */
		groups: Group[];
		first?: number;
		/** The group can be chosen, instead of going through all. */
		choose?: boolean;
		/** Reads the week again, after its picture or its posts have changed. */
		onchange: () => Promise<void>;
		/** Says which group's turn it is. */
		onbegin?: (group: Group | undefined) => void;
		onclose: () => void;
	}
	let { week, entry, when, groups, first = 0, choose = false, onchange, onbegin, onclose }: Props = $props();

	let at = $state(untrack(() => first));
	let copied = $state(true);
	let own: Blob | undefined = $state.raw();
	let picture: { blob: Blob; url: string } | undefined = $state.raw();
	let busy = $state(false);
	let error: unknown = $state.raw();
	const group = $derived(groups[at]);
	const post = $derived(postIn(entry, group));
	const next = $derived(choose ? undefined : groups.slice(at + 1).find((one) => !postIn(entry, one)));
	const linked = $derived(hasLink(entry));
	const text = $derived(postOf(entry, linkFrom(week.short_url, group?.from ?? '')));

	async function begin(index: number) {
		at = index;
		onbegin?.(groups[index]);
		copied = await copy(text); // right after a tap: browsers allow it only then
	}
	const load = async () => void (own = await readPicture(week, entry));
	untrack(() => void begin(first));
	untrack(() => void load());

	$effect(() => {
		let current = true;
		let url = '';
		const drawn = linked ? draw(week, entry.title, when, weekWords().scan, own, group?.from) : Promise.resolve(own);
		drawn.then(
			(blob) => {
				if (current) {
					url = blob ? URL.createObjectURL(blob) : '';
					picture = blob && { blob, url };
				}
			},
			(wrong: unknown) => (error = wrong ?? {}),
		);
		return () => {
			current = false;
			URL.revokeObjectURL(url);
		};
	});

	/** Applies a change of the picture. If the week has changed meanwhile but this entry has not, retries with the new
	 * version; otherwise shows what is stored. */
	async function change(how: () => Promise<unknown>) {
		busy = true;
		const seen = entry.picture;
		error = await how();
		await onchange();
		if (statusOf(error) === 412 && entry.picture === seen) {
			error = await how();
			await onchange();
		}
		if (statusOf(error) === 412) {
			await load();
		}
		busy = false;
	}

	async function keep(file: File | undefined) {
		if (file) {
			own = file;
			await change(async () => (await storePicture(week, entry, file)).error);
		}
	}

	async function remove() {
		await change(() => removePicture(week, entry));
		own = error ? own : undefined;
	}

	async function done(skipped: boolean) {
		const [to, after] = [group, next];
		if (after) {
			void begin(groups.indexOf(after));
		}
		error = to && (await recordPost(week, entry, to, skipped));
		await onchange();
		if (!after && !error) {
			onclose();
		}
	}
</script>

<Dialog open title={group ? w().sendTo(group.name) : entry.title} {onclose}>
	{#if choose && groups.length > 1}<Choice
			label={w().group}
			options={groups.map((g, i) => [String(i), g.name])}
			bind:value={() => String(at), (index) => void begin(Number(index))}
		/>{/if}
	{#if post}<Note>{w().post(post)}</Note>{/if}
	{#if copied}<p class="copied">
			<Icon name="check" />{!linked ? w().copiedText : group ? w().copied : w().copiedPlain}
		</p>{:else}<p>{w().uncopied}</p>
		<output>{text}</output>{/if}
	{#if picture}<img src={picture.url} alt={weekWords().pictureOf(entry.title)} />{/if}
	<p class="how">
		{#if linked || picture}<strong>{matchMedia('(pointer: coarse)').matches ? w().hold : w().drag}</strong><br
			/><span class="soft">{w().then}</span>
		{:else}<strong>{w().paste}</strong>{/if}
	</p>
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#if week.whole && session.may('put-week-picture')}
		<FileButton
			label={linked ? weekWords().own : weekWords().picture}
			accept="image/png,image/jpeg,image/gif,image/webp"
			disabled={busy}
			onfile={keep}
		/>
		{#if own}<div>
				<Button kind="bare" icon="trash" {busy} onclick={remove}>{weekWords().removeOwn}</Button>
			</div>{/if}
	{/if}
	{#if !inWeChat && picture}{@const { blob } = picture}<Button
			kind="bare"
			icon="download"
			onclick={() => download(blob, `${entry.title}.png`)}
		>
			{weekWords().save}
		</Button>{/if}
	{#snippet actions()}
		<Button kind="bare" onclick={onclose}>{common().close}</Button>
		{#if !choose}<Button kind="bare" onclick={() => done(true)}>{w().skip}</Button>{/if}
		<Button kind="main" large onclick={() => done(false)}>{next ? w().goOn(next.name) : w().last}</Button>
	{/snippet}
</Dialog>

<style>
	.copied {
		display: flex;
		align-items: center;
		gap: 0.5rem;
	}
	.copied :global(svg) {
		flex: none;
		color: var(--accent);
	}
	output {
		white-space: pre-wrap;
		overflow-wrap: anywhere;
	}
	img {
		justify-self: center;
		max-width: 100%;
		max-height: 20rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
	}
	.how {
		text-align: center;
	}
</style>
