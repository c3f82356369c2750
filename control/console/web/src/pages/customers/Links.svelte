<script lang="ts">
	import { untrack } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { download } from '../../app/download.svelte';
	import { csv } from '../../app/files';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { day, escapeControls, listed, sentences } from '../../text/format';
	import Choice from '../../parts/Choice.svelte';
	import { accessOf } from '../../subjects/group/groups';
	import { condition } from '../../subjects/link/state';
	import { money } from '../../text/money';
	import { postOf } from '../../subjects/week/week';
	import GreetingList from './GreetingList.svelte';
	import { Greetings } from './greetings.svelte';
	import { called, contactOf, customerColumn, forgetContacts, idsOf, titled, usual } from './ids';
	import { keepInvitation, takeInvitation } from './invitation';
	import { all } from './list';
	import Names from './Names.svelte';
	import Reading from './Reading.svelte';
	import { readTable } from './table';
	import TableFile from './TableFile.svelte';
	import { customersWords as w, type Tier } from './words';

	/** Links that say who comes: for all customers of a tier, for those in a table, or for one, of whom it tells more. */
	interface Props {
		domain: string;
		tier?: Tier | undefined;
		/** The links are meant to be invitations to a group. */
		invites?: boolean;
		person?: Schemas['CustomerBody'] | undefined;
		currency?: string;
		done: () => void;
	}
	let { domain, tier, invites = false, person, currency = '', done }: Props = $props();

	/** A short link or live code that customers can get their own links to. */
	type Target = { slug: string; title: string; group?: boolean; pass?: boolean; waits?: boolean; ready?: boolean };
	let targets: Target[] | undefined = $state.raw();
	const greetings = untrack(() => tier && new Greetings(domain, tier));
	let chosen = $state('');
	let typed = $state('');
	let who = $state(untrack(() => person?.customer ?? ''));
	let reading = $state({ ...usual(), own: untrack(() => !!person) });
	let table: string[][] = $state.raw([]);
	let column = $state(0);
	/** What was typed instead of the suggested message. */
	let edited = $state(untrack(() => (invites && tier ? takeInvitation(tier) : undefined) ?? greetings?.round?.text));
	let brought = $state(false);
	let made = $state('');
	/** The customers of the tier with their links, to write to one by one. */
	let people: Schemas['CustomerBody'][] = $state.raw([]);
	let problem = $state('');
	const slug = $derived(chosen || typed.trim().replace(/^.*\//, ''));
	const link = $derived(`${domain}/${slug}`);
	const target = $derived(targets?.find((t) => t.slug === slug));
	const text = $derived(
		edited ?? (invites && (!target || target.group) ? w().invitation : w().greetings[tier ?? '']) ?? '',
	);
	/** Its destination does not get the click's id yet, which orders of friends are known by. */
	const lacksID = $derived(target && !target.group && !target.ready && session.may('update-link'));

	const newest = untrack(() => settle(api.GET('/v1/links', { params: { query: { domain, limit: 100 } } })));
	void Promise.all([settle(api.GET('/v1/live-codes')), newest]).then(([codes, latest]) => {
		const groups = (codes.data?.live_codes ?? [])
			.filter((c) => c.domain === domain && accessOf(c) === 'open')
			.map((c): Target => ({
				slug: c.slug,
				title: c.title,
				group: true,
				pass: c.pass,
				waits: !c.slots?.some((s) => s.url),
			}));
		const own = (latest.data?.links ?? []).filter((l) => !l.tags?.some((tag) => tag.startsWith('partner:'))); // partners would be paid for the shop's customers
		const others = own
			.filter((l) => !l.live && ['live', 'soon'].includes(condition(l).kind))
			.map((l): Target => ({ slug: l.slug, title: l.title, ready: !!l.click_parameter }));
		const invite = groups.filter((g) => g.pass);
		targets = invites ? [...invite, ...others, ...groups.filter((g) => !g.pass)] : [...others, ...groups];
		chosen = (invites ? invite : targets)[0]?.slug ?? '';
		const kept = greetings?.round?.slug;
		if (kept) {
			[chosen, typed] = targets.some((t) => t.slug === kept) ? [kept, ''] : ['', kept];
		}
	});

	$effect(() => {
		if (!tier || !targets || !slug) {
			return;
		}
		const query = { domain, tier, link };
		let current = true;
		const timer = setTimeout(
			async () => {
				const found = await all(query).catch(() => []);
				people = current ? found : people;
			},
			chosen ? 0 : 500,
		); // while somebody types
		return () => {
			current = false;
			clearTimeout(timer);
		};
	});

	$effect(() => {
		const ids = people.map((c) => c.customer).filter(contactOf);
		untrack(() => greetings?.keepContacts(ids));
	});

	function tick(id: string, copied: boolean): void {
		greetings?.change({ slug, text: edited });
		greetings?.tick(id, copied);
	}
	function edit(typed: string): void {
		edited = typed;
		greetings?.change({ text: typed });
	}
	function finish(): void {
		greetings?.end();
		forgetContacts();
		done();
	}

	async function read(file: File | undefined) {
		const rows = file && (await readTable(file));
		[table, problem] = [rows ?? [], rows ? '' : w().old];
		column = customerColumn(table);
	}
	/** Passes on who came, so that orders of friends are known, or stops it. */
	async function credit(): Promise<void> {
		const { error } = await settle(
			api.PATCH('/v1/links/{domain}/{slug}', {
				params: { path: { domain, slug } },
				body: { click_parameter: brought ? 'sclid' : '' },
			}),
		);
		[problem, brought] = error ? [errorMessage(error), !brought] : ['', brought];
	}
	/** What to send to a customer with a link. */
	const message = (url = '') =>
		url && postOf({ title: '', url, text: text.trim().replaceAll('【链接】', '{link}') || '{link}' }, url);
	/** Returns what has to be said about it. */
	async function make(): Promise<string> {
		if (tier) {
			const found = await all({ domain, tier, link });
			download(
				csv([
					[w().customerColumn, w().url, w().message, w().personName],
					...found.map((c) => [
						called(c.customer),
						c.url ?? '',
						message(c.url),
						contactOf(c.customer)?.name ?? '',
					]),
				]),
				`${w().names[tier]}.csv`,
			);
			return '';
		}
		const rows = table.length ? table.slice(1) : [[who]];
		const ids = await idsOf(
			rows.map((row) => row[column] ?? ''),
			domain,
			reading,
		);
		const hidden = [...ids].filter(([name, id]) => name && !id).length;
		if (hidden && !table.length) {
			throw { detail: w().unclear() };
		}
		const once = [...new Set(ids.values())].filter(Boolean);
		const urls = new Map<string, string>();
		for (let i = 0; i < once.length; i += 10_000) {
			const { data, error } = await settle(
				api.POST('/v1/customers/links', { body: { link, customers: once.slice(i, i + 10_000) } }),
			);
			if (!data) {
				throw error;
			}
			data.links?.forEach((l) => urls.set(l.customer, l.url));
		}
		const linked = rows.map((row) => urls.get(ids.get(row[column] ?? '') ?? '') ?? '');
		if (table.length) {
			download(
				csv([[...(table[0] ?? []), w().url], ...rows.map((row, i) => [...row, linked[i] ?? ''])]),
				`${w().links}.csv`,
			);
		} else {
			made = linked[0] ?? '';
		}
		return hidden ? w().unclear(hidden) : '';
	}
</script>

<Dialog open title={tier ? w().messages : person ? escapeControls(titled(person.customer)) : w().links} onclose={done}>
	{#if person}
		<p>
			{sentences(
				w().spent(person.orders, money({ amount: person.value, currency }, true)),
				!!person.brought && w().friendsBought(person.brought),
				w().last(day(person.last)),
				!!person.likes?.length && w().likes(escapeControls(listed(person.likes))),
			)}
		</p>
		<h3>{w().links}</h3>
	{/if}
	<p class="soft">{tier ? w().messagesHelp : w().linksHelp}</p>
	{#if tier}<Names {domain} of={people.map((c) => c.customer)} />{/if}
	{#if targets}
		{#if tier && invites && !targets.some((t) => t.pass)}<Note title={w().noGroup}>
				<a href="/groups?new&kind=vip&invite" onclick={() => keepInvitation({ tier, text: edited })}>
					{w().makeGroup}
				</a>
			</Note>{/if}
		<Choice
			label={w().to}
			options={[
				...targets.map((t): [string, string] => [t.slug, t.title ? `${t.title} (${t.slug})` : t.slug]),
				['', w().other],
			]}
			bind:value={chosen}
		/>
		{#if !chosen}<Field label={w().ending} before="{domain}/" bind:value={typed} required />{/if}
		{#if target?.waits}<Note title={w().waits}><a href="/groups">{w().upload}</a></Note>{/if}
		{#if target?.group}<p class="second soft">{target.pass ? w().passes : w().open}</p>{/if}
		{#if lacksID}<label>
				<input type="checkbox" bind:checked={brought} onchange={credit} />
				{w().friends}
			</label>{/if}
	{:else}<Loading />{/if}
	{#if tier}<Field
			label={w().message}
			lines
			bind:value={() => text, edit}
			help={w().messageHow}
			maxlength={500}
		/>{/if}
	{#if greetings}
		<GreetingList {people} copied={greetings.round?.copied ?? []} {message} ontick={tick} />
		{#if greetings.round}
			<p class="second soft">{w().keptHere}</p>
			<div><Button onclick={finish}>{w().finish}</Button></div>
		{/if}
	{/if}
	{#if !tier && !person}
		{#if table.length}
			<label>
				{w().customerColumn}
				<select bind:value={column}>
					{#each table[0] ?? [] as name, i (i)}<option value={i}>{escapeControls(name)}</option>{/each}
				</select>
			</label>
		{:else}<Field label={w().who} bind:value={who} />{/if}
		<p class="soft">{w().orTable}</p>
		<div><TableFile label={w().choose} onchoose={read} /></div>
		<Reading of={table.length ? table.slice(1).map((row) => row[column] ?? '') : [who]} bind:value={reading} />
	{/if}
	{#if made}<p class="clip">{made}</p>
		<CopyButton text={made} />{/if}
	{#if problem}<Note kind="bad">{problem}</Note>{/if}
	{#snippet actions()}<Button kind="bare" onclick={done}>{common().close}</Button><Button
			kind="main"
			disabled={!slug || !(tier || who.trim() || table.length)}
			onclick={() =>
				make().then(
					(said) => (problem = said),
					(error: unknown) => (problem = errorMessage(error)),
				)}
		>
			{tier || table.length ? w().list : w().make}
		</Button>{/snippet}
</Dialog>
