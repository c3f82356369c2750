<script lang="ts">
	import { untrack } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { settle } from '../../api/settle';
	import { ifMatch } from '../../api/version';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Field from '../../parts/Field.svelte';
	import FormDialog from '../../parts/FormDialog.svelte';
	import { common } from '../../text/common';
	import { recipientWords as w } from './recipientWords';

	/** Chooses who gets a campaign's reports. Owners can add a chat's robot here, which then gets nothing else. */
	interface Props {
		name: string;
		recipients: Schemas['RecipientsBody'];
		onsave: (saved: Schemas['RecipientsBody']) => void;
		onclose: () => void;
	}
	let { name, recipients, onsave, onclose }: Props = $props();

	const robotFormats = new Map<string, 'wecom' | 'dingtalk' | 'feishu' | 'slack'>([
		['qyapi.weixin.qq.com', 'wecom'],
		['oapi.dingtalk.com', 'dingtalk'],
		['open.feishu.cn', 'feishu'],
		['open.larksuite.com', 'feishu'],
		['hooks.slack.com', 'slack'],
	]);

	const old = untrack(() => recipients);
	const hooks = old.choices ?? [];
	let addresses = $state((old.mail ?? []).join(', '));
	let chosen = $state(old.webhooks ?? []);
	let robot = $state('');

	/** Makes a webhook of the robot, and chooses it. Returns the error, if any. */
	async function addRobot(url: string): Promise<unknown> {
		const format = URL.canParse(url) ? robotFormats.get(new URL(url).hostname) : undefined;
		if (!format) {
			return { detail: w().notRobot };
		}
		const hook = `${name.slice(0, 40)}-${format}-${Date.now().toString(36).slice(-4)}`;
		const { error } = await settle(
			api.PUT('/v1/webhooks/{name}', {
				params: { path: { name: hook }, header: ifMatch(undefined) },
				body: { url, format, events: ['none'] },
			}),
		);
		if (!error) {
			chosen.push(hook);
			robot = ''; // Saving again after another error must not add it twice.
		}
		return error;
	}

	async function save(): Promise<unknown> {
		const robotError = robot.trim() ? await addRobot(robot.trim()) : undefined;
		if (robotError) {
			return robotError;
		}
		const body = { mail: addresses.split(/[\s,;，；、]+/).filter(Boolean), webhooks: chosen };
		const { data, error } = await settle(
			api.PUT('/v1/campaigns/{name}/recipients', { params: { path: { name } }, body }),
		);
		if (data) {
			toasts.show(w().saved);
			onsave(data);
		}
		return error;
	}

	function toggle(hook: string): void {
		chosen = chosen.includes(hook) ? chosen.filter((other) => other !== hook) : [...chosen, hook];
	}
</script>

<FormDialog title={w().title} how={w().how} verb={common().save} done={save} {onclose}>
	{#if old.can_mail || old.mail?.length}
		<Field label={w().mail} help={w().mailHow} bind:value={addresses} optional />
	{:else}
		<p class="second">{w().noMail}</p>
	{/if}
	{#if hooks.length}
		<fieldset>
			<legend>{w().chats}</legend>
			{#each hooks as hook (hook.name)}
				<label>
					<input
						type="checkbox"
						checked={hook.always || chosen.includes(hook.name)}
						disabled={hook.always}
						onchange={() => toggle(hook.name)}
					/>
					{hook.name}
					{#if hook.always}<span class="second">{w().always}</span>{/if}
					{#if hook.paused}<span class="second">{w().paused}</span>{/if}
				</label>
			{/each}
		</fieldset>
	{/if}
	{#if session.may('put-webhook')}
		<Field label={w().robot} help={w().robotHow} type="url" bind:value={robot} optional />
	{/if}
</FormDialog>

<style>
	fieldset {
		padding: 0;
		border: 0;
	}
	legend {
		font-weight: 650;
	}
	label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: var(--control);
	}
</style>
