<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Schemas } from '../../../api/client';
	import { settle } from '../../../api/settle';
	import { toasts } from '../../../app/toast.svelte';
	import { common } from '../../../text/common';
	import { escapeControls } from '../../../text/format';
	import Choice from '../../../parts/Choice.svelte';
	import FormDialog from '../../../parts/FormDialog.svelte';
	import { peopleWords as w } from './words';

	/** Lets somebody leave, after saying what happens to the links. That and the name can also be settled later. */
	let { user, onremoved, onclose }: { user: Schemas['UserBody']; onremoved: () => void; onclose: () => void } =
		$props();

	const gone = untrack(() => !!user.left_at);
	let to = $state('');
	let forget = $state(false);
	let colleagues: [string, string][] = $state.raw([]);
	/** How many links there are; undefined: not known. */
	let links: number | undefined = $state();
	const name = untrack(() => escapeControls(user.name));

	void settle(api.GET('/v1/links', { params: { query: { person: untrack(() => user.id), limit: 1 } } })).then(
		({ data }) => (links = data?.total),
	);

	async function list(cursor = '') {
		const { data } = await settle(api.GET('/v1/users', { params: { query: cursor ? { cursor } : {} } }));
		colleagues = [
			...colleagues,
			...(data?.users ?? [])
				.filter((one) => one.id !== user.id)
				.map((one): [string, string] => [one.id, one.name]),
		];
		if (data?.next_cursor) {
			await list(data.next_cursor);
		}
	}
	void list();

	async function remove() {
		if (gone && !to && !forget) {
			return undefined;
		}
		const answer = await settle(
			api.DELETE('/v1/users/{id}', {
				params: {
					path: { id: user.id },
					query: { ...(to ? { to } : {}), ...(forget ? { forget } : {}) },
					header: { 'Idempotency-Key': onceKey() },
				},
			}),
		);
		if (!answer.error) {
			toasts.show(gone ? w().roles.saved : w().leave.done(name));
			onremoved();
		}
		return answer.error;
	}
</script>

<FormDialog
	title={gone ? name : w().leave.title(name)}
	how={gone ? w().leave.later : links === 0 ? w().leave.none : w().leave.how(links)}
	verb={gone ? common().save : w().leave.verb}
	done={remove}
	{onclose}
>
	{#if links !== 0 && !user.heir}<Choice
			label={w().leave.to}
			options={[['', w().leave.nobody], ...colleagues]}
			bind:value={to}
		/>{/if}
	{#if user.name}<label><input type="checkbox" bind:checked={forget} /> {w().leave.forget}</label>{/if}
</FormDialog>
