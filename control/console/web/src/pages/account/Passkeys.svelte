<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { addPasskey, hasPasskeys } from '../../app/passkey';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { day, escapeControls } from '../../text/format';
	import { accountWords as w } from './words';

	let passkeys: Schemas['PasskeyBody'][] = $state.raw([]);
	let error: unknown = $state.raw();

	void read();

	async function read() {
		const answer = await settle(api.GET('/v1/passkeys'));
		passkeys = answer.data?.passkeys ?? passkeys;
		error = answer.error;
	}

	async function after(wrong: unknown, done: string) {
		if (!wrong) {
			toasts.show(done);
			await read();
		}
		error = wrong ?? error;
	}

	const remove = async (id: string) =>
		after((await settle(api.DELETE('/v1/passkeys/{id}', { params: { path: { id } } }))).error, w().removed);
</script>

{#if hasPasskeys || passkeys.length}
	<section>
		<h2>{w().passkeys}</h2>
		<p class="soft">{w().passkeysHow}</p>
		{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
		<ul>
			{#each passkeys as one (one.id)}
				<li>
					<div>
						<strong>{escapeControls(one.name) || w().unknown}</strong>
						<p class="second">{w().made(day(one.created_at))}</p>
					</div>
					<Button label={`${w().remove} ${escapeControls(one.name)}`} onclick={() => remove(one.id)}>
						{w().remove}
					</Button>
				</li>
			{/each}
		</ul>
		{#if hasPasskeys}<Button icon="finger" onclick={async () => after(await addPasskey(), w().added)}>
				{w().add}
			</Button>{/if}
	</section>
{/if}
