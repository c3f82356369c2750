<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage, fieldError } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { day, escapeControls } from '../../text/format';
	import Choice from '../../parts/Choice.svelte';
	import Front from './Front.svelte';
	import { guestWords as w } from '../../text/guestWords';

	/** Makes a link for somebody who has not signed in, on domains that are open to everybody. */
	let domains: Schemas['GuestDomain'][] | undefined = $state.raw();
	let domain = $state('');
	let url = $state('');
	let made: Schemas['GuestLink'] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let empty = $state(false);
	let input: HTMLInputElement | HTMLTextAreaElement | undefined = $state();
	const short = $derived(made?.short_url.replace(/^https?:\/\//, '') ?? '');
	const wrong = $derived(empty ? w().empty : fieldError(error, 'url'));

	void settle(api.GET('/v1/guests/domains')).then((answer) => {
		domains = answer.data?.domains ?? undefined;
		domain = domains?.[0]?.name ?? '';
		error = answer.error;
	});

	$effect(() => {
		document.title = `${w().title} · ${common().product}`;
	});
	$effect(() => input?.focus());

	async function make(event: SubmitEvent) {
		event.preventDefault();
		empty = !url.trim();
		if (!empty) {
			const typed = url.trim();
			const answer = await settle(
				api.POST('/v1/guests/links', {
					body: { url: /^[a-z][a-z0-9+.-]*:/i.test(typed) ? typed : `https://${typed}`, domain },
				}),
			);
			[made, error] = [answer.data, answer.error];
		}
	}
</script>

<Front>
	{#if made}
		<h1 class="short">
			<a href={made.short_url}>
				{escapeControls(short.slice(0, short.indexOf('/') + 1))}<wbr />{escapeControls(
					short.slice(short.indexOf('/') + 1),
				)}
			</a>
		</h1>
		<p class="soft clip">{escapeControls(made.url)}</p>
		<p class="soft">{w().until(day(made.ends_at))}</p>
		<div class="ways">
			<CopyButton text={made.short_url} kind="main" /><Button onclick={() => ([made, url] = [undefined, ''])}>
				{w().another}
			</Button>
		</div>
	{:else if domains?.length === 0}
		<Empty whole title={w().closed}><a class="way" href="/" target="_self">{w().signIn}</a></Empty>
	{:else}
		<h1>{w().title}</h1>
		<form onsubmit={make}>
			<Field
				label={w().url}
				bind:value={url}
				bind:input
				large
				inputmode="url"
				error={wrong}
				oninput={() => ([error, empty] = [undefined, false])}
			/>
			{#if domains && domains.length > 1}<Choice
					label={w().domain}
					options={domains.map((one) => [one.name, one.name])}
					bind:value={domain}
				/>{/if}
			{#if error && !wrong}<Note kind="bad">{errorMessage(error)}</Note>{/if}
			<Button kind="main" type="submit" large>{w().create}</Button>
		</form>
	{/if}
</Front>

<style>
	h1 {
		margin-bottom: 1.25rem;
		font: var(--first);
		overflow-wrap: anywhere;
	}
	.short {
		font: var(--key);
	}
	form {
		display: grid;
		gap: 1rem;
	}
	.ways {
		display: flex;
		gap: 0.5rem;
		margin-top: 1.25rem;
	}
</style>
