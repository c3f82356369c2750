<script lang="ts">
	import { api, onceKey, type Link } from '../../api/client';
	import { settle } from '../../api/settle';
	import { copy } from '../../app/clipboard';
	import Lazy from '../../app/Lazy.svelte';
	import { linkPath, route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Field from '../../parts/Field.svelte';
	import { escapeControls, moment } from '../../text/format';
	import { fromField } from '../../text/local';
	import FormDialog from '../../parts/FormDialog.svelte';
	import Edit from './Edit.svelte';
	import Group from './Group.svelte';
	import {
		accessOf,
		isOver,
		kindName,
		nameOf,
		takeBack,
		spaceOf,
		type LiveCode,
		type Preset,
	} from '../../subjects/group/groups';
	import CopyDialog from './CopyDialog.svelte';
	import Next from './Next.svelte';
	import { groupWords as w } from '../../subjects/group/words';

	/** A live code with its groups and actions. urgent: only groups that need a new code. */
	let {
		code,
		urgent = false,
		codes,
		presets,
		onchange,
		onerror,
	}: {
		code: LiveCode;
		urgent?: boolean;
		codes: LiveCode[];
		presets: Preset[];
		onchange: () => Promise<void>;
		onerror: (error: unknown) => void;
	} = $props();

	let asking = $state('');
	// svelte-ignore state_referenced_locally
	let editing = $state(route.query.get('edit') === `${code.domain}/${code.slug}`);
	let poster: 'code' | 'poster' | '' = $state('');
	let next = $state('');
	let farewell = $state('');
	let sale = $state('');
	let until = $state('');
	let made: { title: string; how: string; text: string } | undefined = $state.raw();

	const path = $derived({ domain: code.domain, slug: code.slug });
	const access = $derived(accessOf(code));
	const leads = $derived(codes.find((c) => c.domain === code.domain && c.slug === code.next));
	const signs = $derived(
		[
			code.kind ? escapeControls(kindName(code.kind, presets)) : '',
			access !== 'open' ? w()[access] : code.not_after ? w().closes(moment(code.not_after)) : '',
			code.next ? w().leadsTo(escapeControls(leads ? nameOf(leads) : code.next)) : '',
		].filter(Boolean),
	);

	const patch = (body: object) =>
		settle(
			api.PATCH('/v1/links/{domain}/{slug}', {
				params: { path, header: { 'Idempotency-Key': onceKey() } },
				body,
			}),
		);

	function ask(what: string) {
		[asking, next, farewell, sale, until] = [what, code.next, code.farewell || w().farewellFirst, '', ''];
	}

	async function close() {
		const { error } = await patch({ state: 'archived', live: { next, farewell } });
		if (!error) {
			toasts.show(w().closedNow(nameOf(code)), async () => void (await reopen()));
			await onchange();
		}
		return error;
	}

	async function reopen() {
		const { error } = await patch({
			state: 'active',
			...(isOver(code) ? { not_after: fromField(until) ?? null } : {}),
		});
		onerror(error);
		if (!error) {
			toasts.show(w().reopened(nameOf(code)));
			await onchange();
		}
		return error;
	}

	async function edited(link?: Link) {
		editing = false;
		route.set({ edit: '' });
		if (link) {
			toasts.show(w().changed(nameOf(code)), async () => {
				const why = await takeBack(code, `"${link.revision}"`);
				await onchange();
				onerror(why);
			});
			await onchange();
		}
	}

	async function makePass() {
		const { data, error } = await settle(
			api.POST('/v1/live-codes/{domain}/{slug}/passes', { params: { path }, body: { name: sale.trim() } }),
		);
		if (data) {
			const copied = await copy(data.url);
			[asking, made] = ['', { title: w().passMade, how: copied ? w().passDone : w().passLasts, text: data.url }];
		}
		return error;
	}

	async function endPasses() {
		const { data, error } = await settle(
			api.POST('/v1/live-codes/{domain}/{slug}/pass-key', {
				params: { path, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		if (data) {
			[asking, made] = ['', { title: w().passesEnded, how: w().newKey, text: data.key }];
			await onchange();
		}
		return error;
	}
</script>

<section>
	{#if editing}
		<Edit {code} {codes} {presets} ondone={edited} />
	{:else}
		<h2><a href={linkPath(code.domain, code.slug)}>{escapeControls(nameOf(code))}</a></h2>
		{#if signs.length}<p class="second">{signs.join(' · ')}</p>{/if}
		<p class="second">{code.short_url}</p>
		<div class="posters">
			<Button icon="picture" onclick={() => (poster = 'poster')}>{w().makePoster}</Button>
			<Button icon="code" onclick={() => (poster = 'code')}>{w().poster}</Button>
		</div>
		<ul>
			{#each (code.slots ?? []).filter((s) => !urgent || s.due) as slot (slot.id)}<Group
					{code}
					{slot}
					{onchange}
					{onerror}
				/>{/each}
		</ul>
		{#if code.rules || code.welcome}
			<details>
				<summary>{w().staffTexts}</summary>
				{#if code.welcome}<p class="text">{escapeControls(code.welcome)}</p>
					<CopyButton text={code.welcome} />{/if}
				<p class="text">{escapeControls(code.rules)}</p>
			</details>
		{/if}
		{#if session.may('update-link')}
			<div class="ways">
				<Button kind="bare" onclick={() => (editing = true)}>{w().edit}</Button>
				{#if !code.space && access === 'open' && session.may('delete-space')}<Button
						kind="bare"
						href={`/settings/people?space=${encodeURIComponent(spaceOf(code))}`}
					>
						{w().share}
					</Button>{/if}
				{#if access === 'closed' || access === 'paused'}<Button
						kind="bare"
						onclick={() => (isOver(code) ? ask('open') : void reopen())}
					>
						{w().reopen}
					</Button>{/if}
				{#if access === 'open' || access === 'paused'}<Button kind="bare" onclick={() => ask('close')}>
						{w().close}
					</Button>{/if}
				{#if code.pass}
					<Button kind="bare" onclick={() => ask('pass')}>{w().makePass}</Button>
					<Button kind="bare" onclick={() => ask('key')}>{w().endPasses}</Button>
				{/if}
			</div>
		{/if}
	{/if}
</section>
{#if asking === 'close'}
	<FormDialog
		title={w().closeOf(nameOf(code))}
		how={w().closeHow}
		verb={w().close}
		done={close}
		onclose={() => (asking = '')}
	>
		<Next {codes} domain={code.domain} own={code.slug} bind:value={next} />
		<Field label={w().farewell} bind:value={farewell} maxlength={200} />
	</FormDialog>
{:else if asking === 'open'}
	<FormDialog title={w().reopen} how={w().reopenHow} verb={w().reopen} done={reopen} onclose={() => (asking = '')}>
		<Field label={w().openUntil} type="datetime-local" bind:value={until} optional />
	</FormDialog>
{:else if asking === 'pass'}
	<FormDialog
		title={w().makePass}
		how={w().passHow}
		verb={w().makePass}
		done={makePass}
		onclose={() => (asking = '')}
	>
		<Field label={w().passFor} bind:value={sale} maxlength={64} required />
	</FormDialog>
{:else if asking === 'key'}
	<FormDialog
		title={w().endPasses}
		how={w().endPassesHow}
		verb={w().endPasses}
		done={endPasses}
		onclose={() => (asking = '')}
	/>
{/if}
{#if poster === 'code'}
	<Lazy
		within
		load={() => import('../../subjects/qr/Code.svelte')}
		link={code}
		places={(code.slots ?? []).map((s) => s.topic ?? '')}
		onclose={() => (poster = '')}
	/>
{:else if poster}
	<Lazy within load={() => import('../../subjects/group/Poster.svelte')} {code} onclose={() => (poster = '')} />
{/if}
{#if made}<CopyDialog {...made} onclose={() => (made = undefined)} />{/if}

<style>
	section {
		margin-block: 1.75rem;
	}
	h2 a {
		text-decoration: none;
	}
	ul {
		margin-top: 0.5rem;
		border-top: 1px solid var(--line);
	}
	.text {
		margin-block: 0.5rem;
		white-space: pre-line;
	}
	summary {
		padding-block: 0.625rem;
	}
	.posters {
		display: flex;
		gap: 0.5rem;
		margin-top: 0.5rem;
	}
	.ways {
		display: flex;
		flex-wrap: wrap;
		margin-inline-start: -0.625rem;
	}
</style>
