<script lang="ts">
	import { api, onceKey } from '../../api/client';
	import { statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Field from '../../parts/Field.svelte';
	import { common } from '../../text/common';
	import { language } from '../../text/language.svelte';
	import { zoneName, zones } from '../../text/zone';
	import Choice from '../../parts/Choice.svelte';
	import FormDialog from '../../parts/FormDialog.svelte';
	import { accountWords as w } from './words';

	/** Changes one's own name, address, language and time zone. */
	let { onclose }: { onclose: () => void } = $props();

	let name = $state(session.me?.name ?? '');
	let address = $state(session.me?.address ?? '');
	let spoken = $state(session.me?.language ?? '');
	let zone = $state(session.me?.time_zone ?? '');
	let password = $state('');
	const moved = $derived(address.trim() !== (session.me?.address ?? ''));

	async function save() {
		const body = {
			name: name.trim(),
			language: spoken as 'en',
			time_zone: zone,
			...(moved ? { address: address.trim(), current_password: password } : {}),
		};
		const { data, error } = await settle(
			api.PATCH('/v1/me', { params: { header: { 'Idempotency-Key': onceKey() } }, body }),
		);
		if (data) {
			language.follow(data, spoken !== (session.me?.language ?? ''));
			session.me = data;
		}
		return statusOf(error) === 401 ? { detail: w().wrong } : error;
	}
</script>

<FormDialog title={w().details} how={w().detailsHow} verb={common().save} done={save} {onclose}>
	<Draft
		name="account"
		bind:values={() => ({ name, address, spoken, zone }), (draft) => ({ name, address, spoken, zone } = draft)}
	/>
	<Field label={w().name} bind:value={name} autocomplete="username" maxlength={200} />
	<Field label={w().address} type="email" bind:value={address} optional maxlength={254} />
	<Choice
		label={w().language}
		options={[
			['', w().browser],
			['zh', '中文'],
			['en', 'English'],
		]}
		bind:value={spoken}
	/>
	<Choice
		label={w().zone}
		options={[['', w().browser], ...zones.map((one): [string, string] => [one, zoneName(one)])]}
		bind:value={zone}
	/>
	{#if moved && session.me?.has_password}<Field
			label={w().old}
			type="password"
			autocomplete="current-password"
			bind:value={password}
		/>{/if}
</FormDialog>
