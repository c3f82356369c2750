<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage, fieldError, onlyAt } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { ifMatch, isTaken } from '../../api/version';
	import { toWrong } from '../../app/focus';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import { idOf } from '../../text/id';
	import Applicants from './Applicants.svelte';
	import DeleteDialog from '../../parts/DeleteDialog.svelte';
	import Mail from './Mail.svelte';
	import ProviderTest from './ProviderTest.svelte';
	import { providerWords as p } from './providerWords';
	import SettingsList from '../../parts/SettingsList.svelte';
	import { itemWords } from '../../text/itemWords';
	import { settingsWords as w } from './words';

	type Provider = Schemas['ProviderBody'];
	type GroupRole = Schemas['GroupRole'];

	let providers: Provider[] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let edited: Provider | null | undefined = $state.raw();
	let gone: Provider | undefined = $state.raw();
	let tested: Provider | undefined = $state.raw();
	/** Where providers send people back to. Behind a proxy, only the server knows. */
	let consoleURL = $state(location.origin);
	let busy = $state(false);
	let wrong: unknown = $state.raw();
	/** What the page itself finds wrong. */
	let badName = $state(false);
	let badRole: string | undefined = $state();
	let noGroups = $state(false);

	let kind = $state('openid');
	let secret = $state('');
	let f = $state({
		name: '',
		title: '',
		issuer: '',
		client_id: '',
		scopes: '',
		groups: '',
		header: '',
		networks: '',
		roles: '',
		trust_addresses: false,
		only: false,
	});

	void read();

	async function read() {
		const answer = await settle(api.GET('/v1/providers'));
		[providers, error] = [answer.data?.providers ?? providers, answer.error];
		consoleURL = answer.data?.console_url ?? consoleURL;
	}

	/** A role as a line of text: "marketing = editor of go.example.com". */
	const line = (r: GroupRole) =>
		`${r.group ?? '*'} = ${r.role}${r.domain ? ` of ${r.domain}` : ''}${r.space ? ` in ${r.space}` : ''}`;

	const asRole = /^(.*?)\s*=\s*(owner|editor|member|creator|viewer)(?:\s+of\s+(\S+))?(?:\s+in\s+(\S+))?$/;

	function roleOf(text: string): GroupRole {
		const [, group = '', role = '', domain, space] = asRole.exec(text) ?? [];
		const same = edited?.roles?.find((r) => line(r) === text); // tags and templates are not in the line
		return (
			same ?? {
				role: role as 'viewer',
				...(group !== '*' && { group }),
				...(domain && { domain }),
				...(space && { space }),
			}
		);
	}

	function edit(one: Provider | null) {
		[badName, badRole, noGroups] = [false, undefined, false];
		[edited, wrong, secret, kind] = [one, undefined, '', one?.header ? 'proxy' : 'openid'];
		f = {
			name: one?.name ?? '',
			title: one?.title ?? '',
			issuer: one?.issuer ?? '',
			client_id: one?.client_id ?? '',
			scopes: one?.scopes?.join(' ') ?? '',
			groups: one?.groups ?? '',
			header: one?.header ?? '',
			networks: one?.networks?.join(' ') ?? '',
			roles: one?.roles?.map(line).join('\n') ?? '',
			trust_addresses: one?.trust_addresses ?? false,
			only: one?.only ?? false,
		};
	}

	const wordsIn = (text: string) => text.split(/[\s,]+/).filter(Boolean);

	async function save() {
		const lines = f.roles
			.split('\n')
			.map((one) => one.trim())
			.filter(Boolean);
		f.name = edited?.name ?? idOf(f.name);
		badName = !f.name;
		badRole = lines.find((one) => !asRole.test(one));
		noGroups = !f.groups.trim() && lines.some((one) => !one.startsWith('*'));
		if (badName || badRole || noGroups) {
			await toWrong();
			return;
		}
		busy = true;
		const { name, networks, roles: _, issuer, client_id, header, scopes, ...rest } = f;
		const by =
			kind === 'proxy'
				? { header: header.trim(), networks: wordsIn(networks) }
				: {
						issuer: issuer.trim(),
						client_id: client_id.trim(),
						scopes: wordsIn(scopes),
						...(secret && { client_secret: secret }),
					};
		const body = { ...rest, ...by, roles: lines.map(roleOf) };
		const answer = await settle(
			api.PUT('/v1/providers/{name}', {
				params: { path: { name: name.trim() }, header: { 'Idempotency-Key': onceKey(), ...ifMatch(edited) } },
				body,
			}),
		);
		[busy, wrong] = [false, answer.error];
		if (answer.data) {
			edited = undefined;
			toasts.show(w().saved(answer.data.name));
			await read();
		} else {
			await toWrong();
		}
	}

	async function remove(one: Provider) {
		const answer = await settle(
			api.DELETE('/v1/providers/{name}', {
				params: { path: { name: one.name }, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		await read();
		error = answer.error ?? error;
	}
</script>

<SettingsList
	title={p().title}
	add={p().add}
	rows={providers}
	{error}
	none={p().none}
	noneHow={p().noneHow}
	key={(one: Provider) => one.name}
	onadd={() => edit(null)}
>
	{#snippet row(one: Provider)}
		<div>
			<strong>{escapeControls(one.title || one.name)}</strong>
			<p class="second">
				{escapeControls(one.issuer || one.header || '')}{one.only ? ` · ${p().onlyShort}` : ''}
			</p>
			{#if one.needs_approval}<p class="second">{p().needsApproval}</p>{/if}
		</div>
		{#if one.issuer}
			<Button label={`${p().try} ${one.name}`} onclick={() => (tested = one)}>{p().try}</Button>
		{/if}
		<Button label={`${w().change} ${one.name}`} onclick={() => edit(one)}>{w().change}</Button>
	{/snippet}
</SettingsList>
<Applicants />
<Mail />

{#if edited !== undefined}
	{@const one = edited}
	<Dialog open title={one?.name ?? p().add} wide onclose={() => (edited = undefined)}>
		<Draft
			name="provider {one?.name ?? ''}"
			bind:values={() => ({ f, kind }), (draft) => ([f, kind] = [{ ...f, ...draft.f }, draft.kind])}
		/>
		{#if !one}
			<Field
				label={w().name}
				bind:value={f.name}
				help={p().nameHelp}
				error={badName ? p().nameHelp : isTaken(wrong) ? itemWords().taken(f.name) : undefined}
				oninput={() => ([wrong, badName] = [undefined, false])}
			/>
			<Segments
				label={p().kind}
				bind:value={() => kind, (chosen) => ([kind, wrong] = [chosen, undefined])}
				options={Object.entries(p().kinds)}
			/>
		{/if}
		<Field label={p().label} bind:value={f.title} optional />
		{#if kind === 'openid'}
			<Field
				label={p().issuer}
				bind:value={f.issuer}
				type="url"
				placeholder="https://login.example.com/realms/company"
				error={fieldError(wrong, 'issuer')}
			/>
			<Field
				label={p().client}
				bind:value={f.client_id}
				help={p().redirect(`${consoleURL}/signin/${f.name.trim() || '…'}/callback`)}
				error={fieldError(wrong, 'client_id')}
			/>
			<Field
				label={p().secret}
				bind:value={secret}
				type="password"
				autocomplete="new-password"
				optional
				help={one?.has_client_secret ? w().webhooks.secretHelp : undefined}
				error={fieldError(wrong, 'client_secret')}
			/>
			<Field label={p().scopes} bind:value={f.scopes} optional help={p().scopesHelp} />
		{:else}
			<Field
				label={p().header}
				bind:value={f.header}
				placeholder="X-Forwarded-Email"
				error={fieldError(wrong, 'header')}
			/>
			<Field
				label={p().networks}
				bind:value={f.networks}
				placeholder="10.1.2.3/32"
				help={p().networksHelp}
				error={fieldError(wrong, 'networks')}
			/>
		{/if}
		<Field
			label={kind === 'openid' ? p().claim : p().groups}
			bind:value={f.groups}
			optional
			placeholder={kind === 'openid' ? 'groups' : 'X-Forwarded-Groups'}
			error={noGroups ? p().noGroups : undefined}
			oninput={() => (noGroups = false)}
		/>
		<Field
			label={p().roles}
			bind:value={f.roles}
			lines
			optional
			help={p().rolesHelp}
			error={badRole && p().badRole(badRole)}
			oninput={() => (badRole = undefined)}
		/>
		<label><input type="checkbox" bind:checked={f.trust_addresses} />{p().trust}</label>
		<label><input type="checkbox" bind:checked={f.only} />{p().only}</label>
		{#if f.only}<Note>{p().wayBack}</Note>{/if}
		{#if wrong && !isTaken(wrong, one) && !onlyAt(wrong, kind === 'openid' ? ['issuer', 'client_id', 'client_secret'] : ['header', 'networks'])}<Note
				kind="bad"
			>
				{errorMessage(wrong)}
			</Note>{/if}
		{#snippet actions()}
			{#if one}<Button
					kind="bare"
					onclick={() => {
						gone = one;
						edited = undefined;
					}}
				>
					{itemWords().remove}
				</Button>{/if}
			<Button onclick={() => (edited = undefined)}>{common().cancel}</Button>
			<Button
				kind="main"
				{busy}
				disabled={!f.name.trim() || !(kind === 'openid' ? f.issuer : f.header).trim()}
				onclick={save}
			>
				{common().save}
			</Button>
		{/snippet}
	</Dialog>
{/if}
{#if tested}<ProviderTest name={tested.name} onclose={() => (tested = undefined)} />{/if}
{#if gone}
	{@const one = gone}
	<DeleteDialog
		title={itemWords().removeAsk(one.name)}
		how={p().removeHow}
		onyes={() => remove(one)}
		onclose={() => (gone = undefined)}
	/>
{/if}

<style>
	label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: 1.75rem;
	}
	input {
		flex: none;
	}
</style>
