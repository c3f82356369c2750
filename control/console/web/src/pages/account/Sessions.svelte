<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { day, escapeControls, moment } from '../../text/format';
	import { describe } from '../../app/agent';
	import { placeName } from '../../text/region';
	import { accountWords as w } from './words';

	type Session = Schemas['SessionBody'];

	let sessions: Session[] = $state.raw([]);
	let error: unknown = $state.raw();
	const person = $derived(session.me?.kind === 'user');

	$effect(() => void read());

	async function read() {
		const result = await settle(api.GET('/v1/sessions'));
		// Admins get everybody's.
		const own = result.data?.sessions?.filter((one) => !one.waits && (!person || one.user === session.me?.id));
		sessions = own?.reverse() ?? sessions;
		error = result.error;
	}

	async function end(one: Session) {
		if (one.current) {
			await session.signOut();
			return;
		}
		const result = await settle(api.DELETE('/v1/sessions/{id}', { params: { path: { id: one.id } } }));
		await after(result.error, w().ended);
	}

	async function endOthers() {
		const result = await settle(api.DELETE('/v1/sessions'));
		await after(result.error, w().endedOthers);
	}

	async function after(wrong: unknown, done: string) {
		if (!wrong) {
			toasts.show(done);
			await read();
		}
		error = wrong ?? error;
	}

	const about = (one: Session): string =>
		[
			person ? '' : escapeControls(one.name),
			one.address ? w().from([placeName(one.place ?? ''), one.address].filter(Boolean).join(', ')) : '',
			w().since(day(one.created_at ?? '')),
			one.last_used_at && !one.current ? w().used(moment(one.last_used_at)) : '',
		]
			.filter(Boolean)
			.join(' · ');
</script>

<svelte:element this={person ? 'h2' : 'h1'}>{w().sessions}</svelte:element>
{#if !person}<p class="soft">{w().ofToken}</p>{/if}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
<ul>
	{#each sessions as one (one.id)}
		<li>
			<div>
				<strong>{describe(one.agent) || w().unknown}</strong>{#if one.current}<span class="way">
						&ensp;{w().here}
					</span>{/if}
				<p class="second">{about(one)}</p>
			</div>
			<Button onclick={() => end(one)}>{w().end}</Button>
		</li>
	{/each}
</ul>
{#if person && sessions.length > 1}<Button kind="bare" onclick={endOthers}>{w().endOthers}</Button>{/if}
