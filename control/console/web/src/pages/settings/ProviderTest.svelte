<script lang="ts">
	import { onMount } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage, fieldError, onlyAt } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { providerTestWords as w } from './providerTestWords';

	/** A sign-in at a provider that opens no session, and shows what the provider sends. */
	let { name, onclose }: { name: string; onclose: () => void } = $props();

	const askEveryMs = 1000;

	let begun: Schemas['ProviderTestBody'] | undefined = $state.raw();
	let result: Schemas['ProviderResultBody'] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let address = $state('');
	let isAsking = false;

	onMount(() => {
		void begin();
		const timer = setInterval(() => void ask(), askEveryMs);
		return () => clearInterval(timer);
	});

	async function begin() {
		begun = result = error = undefined;
		address = '';
		const answer = await settle(api.POST('/v1/providers/{name}/test', { params: { path: { name } } }));
		begun = answer.data;
		error = answer.error;
	}

	async function ask() {
		if (!begun || result || error || isAsking) {
			return;
		}
		isAsking = true;
		const body = { state: begun.state, url: address.trim() };
		const answer = await settle(api.POST('/v1/providers/{name}/test/result', { params: { path: { name } }, body }));
		isAsking = false;
		error = answer.error;
		result = answer.data?.waiting ? undefined : answer.data;
	}

	const listed = (texts?: string[] | null) => escapeControls(texts?.join(', ') || w().none);
	const roleText = (role: Schemas['RoleFields']) => [role.role, role.domain, role.space].filter(Boolean).join(' · ');
</script>

{#snippet claims(label: string, sent?: Record<string, unknown>)}
	<dt>{label}</dt>
	{#each Object.entries(sent ?? {}) as [claim, value] (claim)}
		<dd><code>{escapeControls(`${claim}: ${JSON.stringify(value)}`)}</code></dd>
	{:else}
		<dd>{w().none}</dd>
	{/each}
{/snippet}

<Dialog open title={w().title(name)} wide {onclose}>
	{#if result}
		{#if result.let_in}
			<strong>{(result.new_user ? w().newUser : w().letIn)(escapeControls(result.user ?? ''))}</strong>
		{:else}
			<Note kind="bad" title={w().refused}>{escapeControls(result.problem ?? '')}</Note>
		{/if}
		{#each result.advice ?? [] as advice (advice)}<Note>{escapeControls(advice)}</Note>{/each}
		{#if result.id_token}
			<dl>
				<dt>{w().roles}</dt>
				<dd>{listed(result.roles?.map(roleText))}</dd>
				<dt>{w().groups}</dt>
				<dd>{listed(result.groups)}</dd>
				<dt>{w().scopes}</dt>
				<dd>{listed(result.scopes)}</dd>
				{@render claims('ID token', result.id_token)}
				{@render claims('userinfo', result.userinfo)}
			</dl>
		{/if}
	{:else if begun}
		<p>{w().how}</p>
		<p class="second">{w().redirect(begun.redirect_url)}</p>
		<Button kind="main" href={begun.url} target="_blank">{w().open}</Button>
		<Field
			label={w().address}
			bind:value={address}
			optional
			help={w().addressHelp}
			error={fieldError(error, 'url')}
			oninput={() => (error = undefined)}
		/>
	{:else if !error}
		<Loading />
	{/if}
	{#if error && !onlyAt(error, ['url'])}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#snippet actions()}
		{#if result || error}<Button onclick={begin}>{w().again}</Button>{/if}
		<Button onclick={onclose}>{w().close}</Button>
	{/snippet}
</Dialog>

<style>
	dt {
		margin-top: 0.75rem;
		font-weight: 600;
	}
	dd,
	p {
		margin: 0;
		overflow-wrap: anywhere;
	}
</style>
