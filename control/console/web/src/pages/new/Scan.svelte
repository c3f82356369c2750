<script lang="ts">
	import { common } from '../../text/common';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { read } from '../../subjects/qr/picture';
	import { newWords as w } from './words';

	/** Scans with the camera until a code contains a URL. Without a camera, or permission to use it,
	 * a picture can be chosen instead. */
	let { onurl, onpicture, onclose }: { onurl: (url: string) => void; onpicture: () => void; onclose: () => void } =
		$props();

	const frameInterval = 400; // ms between two frames
	let video: HTMLVideoElement | undefined = $state();
	let refused = $state(false);
	/** Why the code in view cannot be used. */
	let problem: string | undefined = $state();

	$effect(() => {
		const shown = video;
		if (!shown) {
			return;
		}
		let stream: MediaStream | undefined;
		let timer: ReturnType<typeof setTimeout> | undefined;
		let over = false;

		async function look(of: HTMLVideoElement) {
			const canvas = Object.assign(document.createElement('canvas'), {
				width: of.videoWidth,
				height: of.videoHeight,
			});
			canvas.getContext('2d')?.drawImage(of, 0, 0);
			const frame = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, 'image/jpeg', 0.85));
			const codes = frame && (await read(frame).catch(() => undefined)); // no code, or the server is busy
			const url = codes?.find((code) => code.url)?.url;
			if (over) {
				return;
			}
			if (url) {
				onurl(url);
			} else {
				problem = codes?.[0]?.problem;
				timer = setTimeout(() => void look(of), frameInterval);
			}
		}

		navigator.mediaDevices
			.getUserMedia({ video: { facingMode: 'environment', width: { ideal: 1280 } } })
			.then(async (found) => {
				stream = found;
				if (over) {
					return found.getTracks().forEach((track) => track.stop());
				}
				shown.srcObject = found;
				await shown.play();
				await look(shown);
			})
			.catch(() => (refused = !over));
		return () => {
			over = true;
			clearTimeout(timer);
			stream?.getTracks().forEach((track) => track.stop());
		};
	});
</script>

<Dialog open title={w().scan} {onclose}>
	{#if refused}
		<p>{w().noCamera}</p>
	{:else}
		<!-- svelte-ignore a11y_media_has_caption -->
		<video bind:this={video} muted playsinline></video>
		{#if problem}<Note kind="bad">{escapeControls(problem)}</Note>{:else}<p class="second">{w().scanHow}</p>{/if}
	{/if}
	{#snippet actions()}
		<Button kind="bare" onclick={onclose}>{common().cancel}</Button>
		<Button kind={refused ? 'main' : 'tool'} icon="picture" onclick={onpicture}>{w().picture}</Button>
	{/snippet}
</Dialog>

<style>
	video {
		display: block;
		width: 100%;
		aspect-ratio: 4 / 3;
		border-radius: var(--radius-large);
		background: var(--sunk);
		object-fit: cover;
	}
</style>
