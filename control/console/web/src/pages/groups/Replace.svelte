<script lang="ts">
	import { untrack } from 'svelte';
	import { api } from '../../api/client';
	import { errorMessage, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { route } from '../../app/route.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { describe, joins, meaningOf } from '../../catalog/meaning';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import Road from '../../parts/Road.svelte';
	import Segments from '../../parts/Segments.svelte';
	import State from '../../parts/State.svelte';
	import { common } from '../../text/common';
	import { escapeControls, moment, number } from '../../text/format';
	import { fromField, toField } from '../../text/local';
	import { dueOf, slotPath } from '../../subjects/group/groups';
	import { put, readCode, show, undo, type Code, type Group, type View } from './replace';
	import { todayWords } from '../../subjects/week/todayWords';
	import { replaceWords as w } from '../../subjects/group/replaceWords';

	/** Replaces a group's code in three taps: open the reminder, choose the picture, confirm. */
	let { domain, slug, slot, token }: { domain: string; slug: string; slot: string; token?: string } = $props();

	const group: Group = $derived({ domain, slug, slot: Number(slot), token });
	let view: View | undefined = $state.raw();
	let codes: (Code & { until: string })[] = $state([]);
	let members = $state('');
	/** Whether the code is of the same group or of another one; empty: not chosen yet. */
	let whose = $state('');
	let wrong = $state('');
	let busy = $state(false);
	/** The ETag after the replacement, for undo. */
	let made = $state('');
	/** It was the group's first code. */
	let first = $state(false);
	let picture: HTMLInputElement | undefined = $state();
	let photo: HTMLInputElement | undefined = $state();
	/** The next group that needs a code. */
	let next: ReturnType<typeof dueOf>[number] | undefined = $state.raw();

	/** The group is made for an invitation to customers, which is not finished yet. */
	const invites = $derived(route.query.has('invite'));
	const ends = $derived(view?.slot.ends);
	/** Few places left: the user must say whether the group is the same, and its member count. */
	const counted = $derived(members.trim() !== '');
	const places = $derived(view?.slot.size && counted ? view.slot.size - Number(members) : undefined);
	const answered = $derived(!view?.slot.few || whose === 'another' || (whose === 'same' && counted));

	/** Whether a code is of the kind that visitors expect: as the one before, or that of any group. */
	function fits(code: Code): boolean {
		const is = meaningOf(code.url);
		const was = view?.slot.url ? meaningOf(view.slot.url) : undefined;
		return was ? is.kind === was.kind && is.app === was.app : joins(is);
	}
	const title = ({ url, name = '' }: View['slot']) => (url ? w().title(name) : w().add(name));
	const doubtful = $derived(!codes.every((code) => fits(code) && code.used_by === null));

	/** The ETag of the version that was loaded. */
	let seen = $state('');

	async function read() {
		const { data, error, response } = (await show(group)) as { data?: View; error?: unknown; response?: Response };
		if (data) {
			view = data;
			seen = response?.headers.get('ETag') ?? '';
		}
		wrong = data ? '' : token && [401, 403, 404].includes(statusOf(error)) ? w().lost : errorMessage(error);
		return data;
	}
	$effect(() => {
		void group;
		untrack(() => {
			[view, codes, made, next] = [undefined, [], '', undefined];
			void read();
		});
	});

	const ask = () =>
		put(group, seen, {
			codes: codes.map((c) => {
				const until = fromField(c.until);
				return until ? { url: c.url, ends: until } : { url: c.url };
			}),
			...(counted ? { members: Number(members) } : {}),
			...(whose === 'another' ? { another: true } : {}),
		}) as Promise<{ data?: View; error?: unknown; response?: Response }>;

	async function chosen(event: Event & { currentTarget: HTMLInputElement }) {
		const files = [...(event.currentTarget.files ?? [])];
		event.currentTarget.value = '';
		busy = true;
		wrong = '';
		const found: typeof codes = [];
		for (const file of files) {
			const { code, wrong: why } = await readCode(group, file);
			if (code && !found.some((f) => f.url === code.url)) {
				found.push({ ...code, until: toField(code.ends) });
			} else if (why) {
				wrong = files.length > 1 ? `${file.name}: ${why}` : why;
				break;
			}
		}
		codes = wrong ? [] : found;
		whose = view?.slot.few ? '' : 'same';
		busy = false;
	}

	async function putUp() {
		busy = true;
		first = !view?.slot.url;
		let { data, error, response } = await ask();
		if (statusOf(error) === 412) {
			const before = view?.slot.url;
			if ((await read())?.slot.url === before) {
				({ data, error, response } = await ask()); // another group was changed
			} else {
				codes = [];
				busy = false;
				wrong = w().changed;
				return;
			}
		}
		busy = false;
		wrong = data ? '' : errorMessage(error);
		if (data) {
			view = data;
			seen = made = response?.headers.get('ETag') ?? '';
			codes = [];
			members = '';
			if (!token) {
				const due = dueOf((await settle(api.GET('/v1/live-codes'))).data?.live_codes ?? []).filter(
					(one) => one.code.domain !== domain || one.code.slug !== slug || one.slot.id !== Number(slot),
				);
				next = due.find(({ code }) => code.domain === domain && code.slug === slug) ?? due[0];
			}
		}
	}

	async function takeBack() {
		busy = true;
		const { data, error, response } = (await undo(group, made)) as {
			data?: View;
			error?: unknown;
			response?: Response;
		};
		busy = false;
		wrong = data ? '' : errorMessage(error);
		if (data) {
			view = data;
			seen = response?.headers.get('ETag') ?? '';
			made = '';
			toasts.show(first ? w().removed : w().undone);
		}
	}
</script>

<input type="file" accept="image/*" multiple hidden bind:this={picture} onchange={chosen} data-picture />
<input type="file" accept="image/*" capture="environment" hidden bind:this={photo} onchange={chosen} />

<article>
	{#if !view}
		{#if wrong}
			<Note kind="bad">{wrong}</Note>
			{#if wrong !== w().lost}<Button kind="second" onclick={() => read()}>{common().again}</Button>{/if}
		{/if}
	{:else if made}
		<Road kind="whole" />
		<h1>{view.slot.current ? (first ? w().added : w().done) : w().saved}</h1>
		<p>
			{view.slot.current
				? w()[view.pass ? 'donePass' : 'doneHow'](ends ? moment(ends) : '')
				: view.open
					? w().later
					: w().closed}
		</p>
		<dl>
			{#if view.slot.left !== undefined}<div>
					<dt>{w().places}</dt>
					<dd>{number(view.slot.left)}</dd>
				</div>{/if}
			{#if ends}<div>
					<dt>{w().next}</dt>
					<dd>{moment(ends)}</dd>
				</div>{/if}
			<div>
				<dt>
					<a class="way" href={view.short_url} target="_blank" rel="noopener noreferrer">
						{view.pass ? w().lookPass : w().look}
					</a>
				</dt>
				<dd><Icon name="next" /></dd>
			</div>
		</dl>
		{#if invites}<Button kind="main" large href="/customers?invite">{w().back}</Button>{/if}
		{#if next}<Button
				kind={invites ? 'second' : 'main'}
				large
				href={slotPath(next.code, next.slot) + (invites ? '?invite' : '')}
			>
				{w().goOn(next.slot.name ?? '')}
			</Button>{/if}
		{#if !token}<Button kind={next || invites ? 'second' : 'main'} large href="/today">
				{todayWords().back}
			</Button>{/if}
		<Button kind={token ? 'second' : 'bare'} icon="undo" large {busy} onclick={takeBack}>
			{first ? w().undoFirst : w().undo}
		</Button>
		{#if wrong}<Note kind="bad">{wrong}</Note>{/if}
	{:else if codes.length}
		<h1>{title(view.slot)}</h1>
		{#each codes as code, i (i)}
			<div class="read">
				<img src={code.picture} alt="" width="128" height="128" />
				<div>
					{#if code.used_by !== null}
						<Note title={w().used(escapeControls(code.used_by))}>{w().usedHow}</Note>
					{:else if fits(code)}
						<h2>{w().read}</h2>
						<ul>
							{#each [describe(meaningOf(code.url)), w().one, ...(code.same || !view.slot.url ? [] : [w().fresh])] as sign (sign)}<li>
									<Icon name="check" />{sign}
								</li>{/each}
						</ul>
					{:else}
						<Note title={describe(meaningOf(code.url))}>
							{w().unlike}<br /><span class="url">{escapeControls(code.url)}</span>
						</Note>
					{/if}
					{#if !doubtful}<button type="button" class="link way" onclick={() => picture?.click()}>
							{w().another}
						</button>{/if}
				</div>
			</div>
			{#if code.same}<Note>{w().sameCode}</Note>{/if}
			<Field
				label={w().ends}
				type="datetime-local"
				bind:value={code.until}
				help={code.wechat ? w().endsHow : w().endsOther}
			/>
		{/each}
		{#if view.slot.size}
			{#if view.slot.url || view.slot.few}
				<div>
					<p class="ask">{w().whose}</p>
					<Segments
						label={w().whose}
						bind:value={whose}
						options={[
							['same', w().same],
							['another', w().other],
						]}
					/>
					{#if view.slot.few}<p class="second few">{w().few(view.slot.left ?? 0)}</p>{/if}
				</div>
			{/if}
			{#if whose}
				<Field
					label={w().members}
					type="number"
					inputmode="numeric"
					min="0"
					optional={!view.slot.few || whose === 'another'}
					bind:value={() => members, (v) => (members = String(v ?? ''))}
					hint={places !== undefined && places > 0 ? w().left(places) : undefined}
				/>
			{/if}
		{/if}
		{#if wrong}<Note kind="bad">{wrong}</Note>{/if}
		<footer data-foot>
			{#if doubtful}<Button kind="main" large onclick={() => picture?.click()}>{w().another}</Button>{/if}
			<Button kind={doubtful ? 'second' : 'main'} large {busy} disabled={!answered} onclick={putUp}>
				{doubtful
					? w().anyway
					: codes.length > 1
						? w().putMany(codes.length)
						: view.slot.url
							? w().put
							: w().putFirst}
			</Button>
		</footer>
	{:else}
		<h1>{title(view.slot)}</h1>
		{#if view.slot.state === 'full' || view.slot.state === 'shown'}<p>
				<State kind="ended">{w()[view.slot.state]}</State>
			</p>{/if}
		<p>
			{!view.picture
				? w().waits
				: !ends
					? w().stays
					: Date.parse(ends) > Date.now()
						? w().now(moment(ends))
						: w().over(moment(ends))}
		</p>
		{#if view.picture}
			<figure>
				<figcaption>{view.slot.name}</figcaption>
				<img src={view.picture} alt="" width="200" height="200" />
			</figure>
		{/if}
		{#if wrong}<Note kind="bad">{wrong}</Note>{/if}
		<Button kind="main" icon="picture" large {busy} onclick={() => picture?.click()}>{w().choose}</Button>
		<Button kind="second" icon="camera" large onclick={() => photo?.click()}>{w().photo}</Button>
		<p class="second">{w().several}<br />{w().only}</p>
	{/if}
</article>

<style>
	article {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1rem;
		max-width: 30rem;
		margin-inline: auto;
	}
	article > :global(button) {
		white-space: normal;
	}
	figure {
		justify-self: center;
		padding: 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: #fff;
		color: #18201c;
		font-weight: 650;
		text-align: center;
	}
	img {
		display: block;
	}
	.ask {
		margin-bottom: 0.375rem;
		font-weight: 600;
	}
	.few {
		margin-top: 0.375rem;
	}
	.read {
		display: flex;
		gap: 1rem;
	}
	.read img {
		border-radius: var(--radius-panel);
	}
	li {
		display: flex;
		align-items: center;
		gap: 0.5rem;
	}
	li :global(svg) {
		color: var(--accent);
	}
	dl {
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	dl div {
		display: flex;
		align-items: center;
		justify-content: space-between;
		min-height: 3rem;
		margin-inline: 1rem;
	}
	dl div + div {
		border-top: 1px solid var(--line);
	}
	dd {
		font-weight: 650;
	}
	.link {
		min-height: 2.75rem;
		padding: 0;
		border: 0;
		background: none;
	}
	.url {
		overflow-wrap: anywhere;
	}
	footer {
		display: grid;
		gap: 0.5rem;
	}
	@media (max-width: 719px) {
		footer {
			position: fixed;
			z-index: 3;
			inset: auto 0 0;
			padding: 0.75rem 1rem calc(0.75rem + env(safe-area-inset-bottom));
			border-top: 1px solid var(--line);
			background: var(--paper);
		}
	}
</style>
