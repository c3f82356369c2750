<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { describe } from '../../app/agent';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { onlyHere } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Note from '../../parts/Note.svelte';
	import { placeName } from '../../text/region';
	import { accountWords as w } from './words';

	/** Signs in a phone that scans a code, once one has confirmed here that it is one's own. */
	let { onsignedin }: { onsignedin: () => void } = $props();

	/** How long the code is valid, in seconds. */
	const life = 600;
	/** Between two looks whether a phone has used it, in ms. */
	const pause = 1000;

	let code: Schemas['SessionCodeOutputBody'] | undefined = $state.raw();
	let over = $state(false);
	/** When it ends, by this browser's clock. */
	let ends = 0;
	/** The phone that has used the code, and this browser. */
	let phone: Schemas['SessionBody'] | undefined = $state.raw();
	let here: Schemas['SessionBody'] | undefined = $state.raw();
	let error: unknown = $state.raw();
	const loopback = onlyHere(location.hostname);

	async function show() {
		const answer = await settle(api.POST('/v1/sessions/codes', { body: { confirm: true, expires_in: life } }));
		[code, error, over, ends] = [answer.data, answer.error, false, Date.now() + life * 1000];
	}

	$effect(() => {
		if (!code || over) {
			return;
		}
		const timer = setInterval(async () => {
			const { data } = await settle(api.GET('/v1/sessions'));
			const seen = data?.sessions?.find((one) => one.waits && (one.user ?? one.token) === session.me?.id);
			here = data?.sessions?.find((one) => one.current);
			over = !!data && !seen && (!!phone || Date.now() > ends);
			phone = data ? seen : phone;
		}, pause);
		return () => clearInterval(timer);
	});

	async function decide(one: Schemas['SessionBody'], mine: boolean) {
		const params = { path: { id: one.id } };
		const answer = await settle(
			mine ? api.POST('/v1/sessions/{id}/confirm', { params }) : api.DELETE('/v1/sessions/{id}', { params }),
		);
		[error, code, phone] = [answer.error, undefined, undefined];
		if (!error) {
			toasts.show(mine ? w().signedIn : w().turnedDown);
			onsignedin();
		}
	}
</script>

<section>
	<h2>{w().phone}</h2>
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#if phone}
		{@const one = phone}
		<div class="asks" role="alert">
			<strong>{w().asks(describe(one.agent) || w().unknown)}</strong>
			<p class="second">
				{one.address === here?.address ? w().same : w().from(placeName(one.place ?? '') || (one.address ?? ''))}
			</p>
			<Button onclick={() => decide(one, false)}>{w().notMe}</Button>
			<Button kind="main" onclick={() => decide(one, true)}>{w().isMe}</Button>
		</div>
	{:else if code && !over}
		{#if loopback}<Note>{w().loopback}</Note>{/if}
		<img
			src="data:image/svg+xml,{encodeURIComponent(code.picture ?? '')}"
			alt={w().code}
			width="200"
			height="200"
		/>
		<p class="soft" role="status">{w().scan}</p>
		<div><CopyButton text={location.origin + code.path} name={w().copyLink} /></div>
	{:else}
		<p class="soft">{over ? w().over : w().phoneHow}</p>
		<div><Button icon="code" onclick={show}>{over ? w().anew : w().showCode}</Button></div>
	{/if}
</section>

<style>
	section > :global(:not(h2)) {
		display: block;
		margin-top: 0.75rem;
	}
	img {
		border-radius: var(--radius);
	}
	.asks p {
		margin-bottom: 0.75rem;
	}
	.asks {
		padding: 1.25rem;
		border-radius: var(--radius-panel);
		background: var(--tint);
	}
</style>
