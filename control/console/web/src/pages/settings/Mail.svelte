<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage, fieldError, onlyAt } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { ifMatch } from '../../api/version';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { common } from '../../text/common';
	import { providerWords as p } from './providerWords';
	import { settingsWords as w } from './words';

	/** The server that invitations and links for forgotten passwords are sent through. */
	let stored: Schemas['MailBody'] | undefined = $state.raw();
	let f = $state({ host: '', security: 'starttls', user: '', from: '' });
	let password = $state('');
	let to = $state(session.me?.address ?? '');
	let wrong: unknown = $state.raw();
	let unsaved: { saved: () => void } | undefined = $state.raw();
	let unsent: unknown = $state.raw();
	/** The ports that the server takes if none is given. The field shows others behind the host. */
	const ports: Record<string, number> = { starttls: 587, tls: 465, none: 25 };

	void settle(api.GET('/v1/mail')).then((answer) => show(answer.data));

	function show(mail?: Schemas['MailBody']) {
		stored = mail ?? stored;
		const port =
			stored?.host && stored.port && stored.port !== ports[stored.security ?? 'starttls']
				? `:${stored.port}`
				: '';
		f = {
			host: (stored?.host ?? '') + port,
			security: stored?.security ?? 'starttls',
			user: stored?.user ?? '',
			from: stored?.from ?? '',
		};
	}

	/** Chooses the encryption that a well-known port calls for, as soon as that is typed. */
	function setHost(host: string) {
		const usual = ['starttls', 'tls'].find((security) => host.trim().endsWith(`:${ports[security]}`));
		f.host = host;
		f.security = usual ?? f.security;
	}

	async function save() {
		const [, host = f.host.trim(), port] = /^([^:]+):(\d+)$/.exec(f.host.trim()) ?? [];
		const body = {
			...f,
			host,
			...(port && { port: Number(port) }),
			security: f.security as 'tls',
			...(password && { password }),
		};
		const answer = await settle(
			api.PUT('/v1/mail', { params: { header: { 'Idempotency-Key': onceKey(), ...ifMatch(stored) } }, body }),
		);
		wrong = answer.error;
		if (answer.data) {
			show(answer.data);
			unsaved?.saved();
			password = '';
			toasts.show(answer.data.host ? w().saved(p().mail) : p().mailOff);
		}
	}

	async function test() {
		const answer = await settle(api.POST('/v1/mail/test', { body: { to: to.trim() } }));
		unsent = answer.error;
		if (!unsent) {
			toasts.show(p().tested);
		}
	}
</script>

<h2>{p().mail}</h2>
<p class="soft">{p().mailHow}</p>
<form
	onsubmit={(event) => {
		event.preventDefault();
		void save();
	}}
>
	{#if stored}<Draft bind:this={unsaved} name="mail" bind:values={f} />{/if}
	<Field
		label={p().host}
		bind:value={() => f.host, setHost}
		placeholder="smtp.example.com"
		help={p().hostHelp}
		error={fieldError(wrong, 'host') ?? fieldError(wrong, 'port')}
	/>
	<Segments label={p().security} bind:value={f.security} options={Object.entries(p().securities)} />
	<Field label={p().user} bind:value={f.user} optional />
	<Field
		label={p().password}
		bind:value={password}
		type="password"
		autocomplete="new-password"
		optional
		help={stored?.has_password ? w().webhooks.secretHelp : undefined}
		error={fieldError(wrong, 'password')}
	/>
	<Field
		label={p().from}
		bind:value={f.from}
		placeholder="Suodi <links@example.com>"
		error={fieldError(wrong, 'from')}
	/>
	{#if wrong && !onlyAt(wrong, ['host', 'port', 'password', 'from'])}<Note kind="bad">
			{errorMessage(wrong)}
		</Note>{/if}
	<Button kind="main" type="submit" disabled={!f.host.trim() && !stored?.host}>{common().save}</Button>
</form>
{#if stored?.host}
	<form
		onsubmit={(event) => {
			event.preventDefault();
			void test();
		}}
	>
		<Field
			label={p().to}
			bind:value={to}
			type="email"
			error={fieldError(unsent, 'to')}
			oninput={() => (unsent = undefined)}
		/>
		{#if unsent && !onlyAt(unsent, ['to'])}<Note kind="bad">{errorMessage(unsent)}</Note>{/if}
		<Button type="submit" disabled={!to.trim()}>{p().test}</Button>
	</form>
{/if}

<style>
	h2 {
		margin-top: 2.5rem;
	}
	form {
		display: grid;
		gap: 1rem;
		max-width: 32rem;
		margin-top: 1rem;
	}
</style>
