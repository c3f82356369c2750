<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage, unanswered } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session, type Scope } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import { spaces } from '../../catalog/spaces.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { common } from '../../text/common';
	import { day, escapeControls, listed, moment } from '../../text/format';
	import { who } from '../../text/who';
	import Choice from '../../parts/Choice.svelte';
	import DeleteDialog from '../../parts/DeleteDialog.svelte';
	import SettingsList from '../../parts/SettingsList.svelte';
	import { tokenWords as w } from './tokenWords';

	/** own: the list is of the user's own tokens, not of all. */
	let { own = false }: { own?: boolean } = $props();

	type Token = Schemas['TokenBody'];
	const scopes: Scope[] = [
		'links:read',
		'links:write',
		'clicks:read',
		'sales:write',
		'customers:read',
		'customers:write',
		'filters:push',
		'platforms:write',
		'fleet:read',
		'backup',
		'admin',
	];
	/** Tokens with other scopes cannot be limited to domains. A limit that was chosen before stays in sight, and the
	 * API refuses it. */
	const within: Scope[] = [
		'links:read',
		'links:write',
		'clicks:read',
		'sales:write',
		'customers:read',
		'customers:write',
	];
	/** The same holds for a limit to a space. */
	const withinSpace: Scope[] = ['links:read', 'links:write', 'clicks:read', 'sales:write'];

	let tokens: Token[] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let adding = $state(false);
	let gone: Token | undefined = $state.raw();

	/** A token of one's own never reaches further than oneself. */
	const offered = $derived(
		scopes.filter((scope) => !own || session.me?.scopes?.some((mine) => mine === scope || mine === 'admin')),
	);
	let name = $state('');
	let may: Scope[] = $state([]);
	let domains: string[] = $state([]);
	let space = $state('');
	let life = $state('0');
	let busy = $state(false);
	let wrong: unknown = $state.raw();
	let made: string | undefined = $state();

	catalog.load();
	spaces.load();
	void read();

	async function read() {
		const answer = await settle(api.GET('/v1/tokens'));
		tokens = answer.data?.tokens?.filter((one) => !own || one.user === session.me?.id) ?? tokens;
		error = answer.error;
	}

	function add() {
		[name, made, wrong, domains, adding] = ['', undefined, undefined, [], true];
		space = '';
		life = '0';
		may = offered.filter((scope) => ['links:read', 'links:write'].includes(scope));
	}

	async function make() {
		busy = true;
		const body = {
			name: name.trim(),
			scopes: [...may],
			own,
			...(domains.length ? { domains: [...domains] } : {}),
			...(space ? { space } : {}),
			...(Number(life) ? { expires_in: Number(life) * 86_400 } : {}),
		};
		const answer = await settle(api.POST('/v1/tokens', { body }));
		busy = false;
		made = answer.data?.token;
		wrong = answer.error;
		await read();
	}

	async function revoke(token: Token) {
		const answer = await settle(
			api.DELETE('/v1/tokens/{id}', {
				params: { path: { id: token.id }, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		await read();
		if (answer.error) {
			error = answer.error;
		} else {
			toasts.show(w().tokens.revoked(escapeControls(token.name)));
		}
	}
</script>

<SettingsList
	title={own ? w().tokens.own : w().tokens.title}
	add={w().tokens.add}
	rows={tokens}
	{error}
	none={w().tokens.none}
	noneHow={w().tokens.ownHow}
	key={(t: Token) => t.id}
	onadd={add}
>
	{#snippet row(token: Token)}
		<div>
			<strong>{escapeControls(token.name)}</strong>{#if token.id === session.me?.id}<span class="second">
					&ensp;{w().tokens.yours}
				</span>{/if}
			<p class="second">
				{own
					? ''
					: `${token.user ? w().tokens.of(who(token.user, token.user_name)) : w().tokens.service} · `}{listed(
					(token.scopes ?? []).map((s) => w().tokens.names[s] ?? s),
				)}{token.domains?.length ? ` · ${token.domains.join(', ')}` : ''}{token.space
					? ` · ${spaces.title(token.space)}`
					: ''}
			</p>
		</div>
		<span class="second">
			{token.expires_at ? `${w().tokens.until(day(token.expires_at))} · ` : ''}{token.last_used_at
				? `${w().tokens.used} ${moment(token.last_used_at)}`
				: w().tokens.unused}
		</span>
		<Button kind="bare" label={`${w().tokens.revoke} ${escapeControls(token.name)}`} onclick={() => (gone = token)}>
			{w().tokens.revoke}
		</Button>
	{/snippet}
</SettingsList>

<Dialog bind:open={adding} title={w().tokens.add} must={!!made}>
	{#if made}
		<p>{w().tokens.made}</p>
		<output>{made}</output>
	{:else}
		<Draft
			name={own ? 'own token' : 'token'}
			bind:values={
				() => ({ name, may, domains, space, life }), (draft) => ({ name, may, domains, space, life } = draft)
			}
		/>
		<Field label={w().tokens.name} bind:value={name} />
		<fieldset>
			<legend>{w().tokens.scopes}</legend>
			{#each offered as scope (scope)}<label>
					<input type="checkbox" value={scope} bind:group={may} />{w().tokens.names[scope]}
				</label>{/each}
		</fieldset>
		{#if domains.length || (catalog.domains.length > 1 && may.every((scope) => within.includes(scope)))}
			<fieldset>
				<legend>{w().tokens.limit}</legend>
				{#each catalog.domains as domain (domain.name)}<label>
						<input type="checkbox" value={domain.name} bind:group={domains} />{domain.name}
					</label>{/each}
			</fieldset>
		{/if}
		{#if space || (spaces.all.length && may.every((scope) => withinSpace.includes(scope)))}
			<Choice
				label={w().tokens.space}
				options={[['', w().tokens.anySpace], ...spaces.options]}
				bind:value={space}
			/>
		{/if}
		<strong>{w().tokens.ends}</strong>
		<Segments
			label={w().tokens.ends}
			bind:value={life}
			options={[7, 90, 365, 0].map((n) => [String(n), w().tokens.days(n)])}
		/>
		{#if wrong}<Note kind="bad">{unanswered(wrong) ? w().tokens.unsure : errorMessage(wrong)}</Note>{/if}
	{/if}
	{#snippet actions()}
		{#if made}
			<Button onclick={() => (adding = false)}>{common().close}</Button><CopyButton text={made} kind="main" />
		{:else}
			<Button onclick={() => (adding = false)}>{common().cancel}</Button>
			<Button kind="main" {busy} disabled={!name.trim() || !may.length} onclick={make}>{w().tokens.add}</Button>
		{/if}
	{/snippet}
</Dialog>
{#if gone}
	{@const token = gone}
	<DeleteDialog
		title={w().tokens.revokeAsk(escapeControls(token.name))}
		how={w().tokens.revokeHow}
		verb={w().tokens.revoke}
		onyes={() => revoke(token)}
		onclose={() => (gone = undefined)}
	/>
{/if}

<style>
	output {
		padding: 0.625rem 0.75rem;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		font: var(--code);
		user-select: all;
	}
	legend {
		margin-bottom: 0.25rem;
		padding: 0;
		font-weight: 600;
	}
	label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: var(--control);
	}
</style>
