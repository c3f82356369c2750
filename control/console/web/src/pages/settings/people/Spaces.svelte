<script lang="ts">
	import { api, onceKey, type Schemas } from '../../../api/client';
	import { errorMessage } from '../../../api/problem';
	import { settle } from '../../../api/settle';
	import { session } from '../../../app/session.svelte';
	import { toasts } from '../../../app/toast.svelte';
	import { spaces, type Space } from '../../../catalog/spaces.svelte';
	import Button from '../../../parts/Button.svelte';
	import Draft from '../../../parts/Draft.svelte';
	import Field from '../../../parts/Field.svelte';
	import Icon from '../../../parts/Icon.svelte';
	import Initials from '../../../parts/Initials.svelte';
	import Menu from '../../../parts/Menu.svelte';
	import Note from '../../../parts/Note.svelte';
	import { common } from '../../../text/common';
	import { escapeControls, number } from '../../../text/format';
	import FormDialog from '../../../parts/FormDialog.svelte';
	import DeleteDialog from '../../../parts/DeleteDialog.svelte';
	import { settingsWords } from '../words';
	import { peopleWords as w } from './words';

	/** The spaces with their members. */
	let {
		users,
		links,
		onchange,
	}: { users: Schemas['UserBody'][]; links: Record<string, number>; onchange: () => void } = $props();

	/** Members whose initials are shown; the others are counted. */
	const shown = 5;
	/** Null: a new one. */
	let edited: Space | null | undefined = $state.raw();
	let gone: Space | undefined = $state.raw();
	let title = $state('');
	let error: unknown = $state.raw();

	/** The spaces whose people the user manages. */
	const own = $derived(
		spaces.all.filter(
			({ name }) =>
				session.may('delete-space') ||
				session.me?.roles?.some((role) => role.role === 'owner' && role.space === name),
		),
	);
	const members = (space: Space) => users.filter((user) => user.roles?.some((role) => role.space === space.name));

	function edit(space: Space | null) {
		[title, edited] = [space?.title || space?.name || '', space];
	}

	async function save(was: Space | null) {
		if (!title.trim()) {
			return { detail: w().space.noName };
		}
		const { error: wrong } = await spaces.put(title.trim(), was);
		if (!wrong) {
			toasts.show(settingsWords().saved(escapeControls(title.trim())));
		}
		return wrong;
	}

	async function remove(space: Space) {
		const answer = await settle(
			api.DELETE('/v1/spaces/{name}', {
				params: { path: { name: space.name }, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		error = answer.error;
		await spaces.read();
		onchange();
	}
</script>

{#if own.length || session.may('delete-space')}
	<section>
		<header>
			<h2>{w().spaces}</h2>
			<span class="second">{w().space.how}</span>
			{#if session.may('delete-space')}<Button kind="bare" icon="plus" onclick={() => edit(null)}>
					{w().space.add}
				</Button>{/if}
		</header>
		{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
		<ul>
			{#each own as space (space.name)}
				{@const of = members(space)}
				<li>
					<strong>{spaces.title(space.name)}</strong>
					<span class="members">
						{#each of.slice(0, shown) as user (user.id)}<Initials text={user.initials} />{/each}
					</span>
					<span class="second">{of.length ? w().space.people(of.length) : w().space.empty}</span>
					<a
						class="number"
						href="/links?space={space.name}"
						aria-label="{number(links[space.name] ?? 0)} {w().links}"
					>
						{number(links[space.name] ?? 0)}
					</a>
					<Menu label={`${common().more}: ${spaces.title(space.name)}`}>
						{#snippet face()}<Icon name="more" />{/snippet}
						<a href="/links?space={space.name}"><Icon name="list" />{w().links}</a>
						<button type="button" onclick={() => edit(space)}>
							<Icon name="settings" />{w().space.change}
						</button>
						{#if session.may('delete-space')}<button type="button" onclick={() => (gone = space)}>
								<Icon name="trash" />{w().space.remove}
							</button>{/if}
					</Menu>
				</li>
			{:else}
				<li class="soft">{w().space.none}</li>
			{/each}
		</ul>
	</section>
{/if}

{#if edited !== undefined}
	{@const space = edited}
	<FormDialog
		title={space ? w().space.change : w().space.add}
		how={w().space.how}
		verb={w().space.save}
		done={() => save(space)}
		onclose={() => (edited = undefined)}
	>
		<Draft name="space {space?.name ?? ''}" bind:values={() => ({ title }), (draft) => ({ title } = draft)} />
		<Field label={w().space.name} bind:value={title} help={w().space.nameHelp} maxlength={200} />
	</FormDialog>
{/if}
{#if gone}
	{@const space = gone}
	<DeleteDialog
		title={w().space.removeAsk(spaces.title(space.name))}
		how={w().space.removeHow}
		onyes={() => remove(space)}
		onclose={() => (gone = undefined)}
	/>
{/if}

<style>
	section {
		margin-top: 2.25rem;
	}
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0 0.75rem;
		margin-bottom: 0.5rem;
	}
	header > :global(button) {
		margin-inline-start: auto;
	}
	ul {
		border-top: 1px solid var(--line);
	}
	li {
		display: grid;
		grid-template-columns: minmax(0, 1fr) auto 5.5rem 3rem auto;
		align-items: center;
		gap: 0.75rem;
		min-height: 3.25rem;
		border-bottom: 1px solid var(--line);
	}
	.number {
		text-align: end;
	}
	.members {
		display: flex;
	}
	.members > :global(span + span) {
		margin-inline-start: -0.25rem;
	}
	@media (max-width: 719px) {
		.members {
			display: none;
		}
		li {
			grid-template-columns: minmax(0, 1fr) auto auto auto;
		}
	}
</style>
