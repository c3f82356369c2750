<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Link, type Schemas } from '../../../api/client';
	import { errorMessage, statusOf } from '../../../api/problem';
	import { settle } from '../../../api/settle';
	import { example } from '../../../app/example.svelte';
	import { handover } from '../../../app/handover';
	import Lazy from '../../../app/Lazy.svelte';
	import { linkPath, route } from '../../../app/route.svelte';
	import { session } from '../../../app/session.svelte';
	import { toasts } from '../../../app/toast.svelte';
	import { withoutScheme, catalog } from '../../../catalog/catalog.svelte';
	import { spaces } from '../../../catalog/spaces.svelte';
	import Button from '../../../parts/Button.svelte';
	import CopyButton from '../../../parts/CopyButton.svelte';
	import Empty from '../../../parts/Empty.svelte';
	import Icon from '../../../parts/Icon.svelte';
	import Loading from '../../../parts/Loading.svelte';
	import Menu from '../../../parts/Menu.svelte';
	import Note from '../../../parts/Note.svelte';
	import State from '../../../parts/State.svelte';
	import { common } from '../../../text/common';
	import { day, escapeControls, labelled } from '../../../text/format';
	import { detoursOf } from '../../../subjects/link/detours';
	import { fieldName, show } from '../../../subjects/link/fields';
	import { who } from '../../../text/who';
	import { condition } from '../../../subjects/link/state';
	import { linksWords } from '../../../subjects/link/listWords';
	import VisitorViews from '../../../subjects/visitor/VisitorViews.svelte';
	import Figures from '../../../subjects/results/Figures.svelte';
	import Code from '../../../subjects/qr/Code.svelte';
	import Edit from './Edit.svelte';
	import History from './History.svelte';
	import SaveTemplate from './SaveTemplate.svelte';
	import { linkWords as w } from '../../../subjects/link/words';

	let { domain, slug }: { domain: string; slug: string } = $props();

	/** Until it is read again, as the list showed it. */
	let link: Link | undefined = $state.raw(
		untrack(() => (handover.link?.domain === domain && handover.link.slug === slug ? handover.link : undefined)),
	);
	handover.link = undefined;
	let failed: unknown = $state.raw();
	/** The error of the last change, if any. */
	let wrong: unknown = $state.raw();
	/** Of a missing link: one that differs only by case. */
	let like = $state('');
	/** What visitors see is looked up after the figures, which are above it. */
	let counted = $state(!session.may('get-results'));
	let showCode = $state(false);
	let saveTemplate = $state(false);
	let poster = $state(false);
	let form: HTMLFormElement | undefined = $state();
	let versions: Schemas['LinkVersion'][] = $state.raw([]);

	const path = $derived({ domain, slug });
	const now = $derived(link && condition(link));
	const marks = $derived(
		versions.flatMap((v) => (v.changed?.includes('url') ? [{ at: v.at, text: w().moved }] : [])),
	);
	const of = $derived({ link: [`${domain}/${slug}`] });
	const mayChange = $derived(!!link && session.mayChange(link));

	catalog.load();
	spaces.load();
	$effect(() => void read());

	async function read() {
		const { data, error } = await settle(api.GET('/v1/links/{domain}/{slug}', { params: { path } }));
		if (
			data
				? data.id !== link?.id ||
					data.revision !== link.revision ||
					!data.dead !== !link.dead ||
					!data.chain !== !link.chain
				: statusOf(error) === 404
		) {
			link = data;
		}
		failed = data ? undefined : (error ?? {});
		const lower = slug.toLowerCase();
		like =
			statusOf(error) === 404 &&
			lower !== slug &&
			(await settle(api.GET('/v1/links/{domain}/{slug}', { params: { path: { domain, slug: lower } } }))).data
				? lower
				: '';
	}

	/** On phones, the form is below all figures. */
	function toForm() {
		form?.scrollIntoView();
		form?.querySelector<HTMLElement>('textarea, input')?.focus({ preventScroll: true });
	}

	// Results send people here to change a destination that is gone.
	$effect(() => {
		if (form && route.query.has('edit')) {
			route.set({ edit: '' });
			toForm();
		}
	});

	async function set(state: 'active' | 'paused') {
		const { data, error } = await settle(
			api.PATCH('/v1/links/{domain}/{slug}', {
				params: { path, header: { 'Idempotency-Key': onceKey() } },
				body: { state },
			}),
		);
		wrong = error;
		if (!data) {
			return;
		}
		link = data;
		toasts.show(state === 'paused' ? w().paused : w().resumed, () => set(state === 'paused' ? 'active' : 'paused'));
	}

	async function remove() {
		const { error } = await settle(
			api.DELETE('/v1/links/{domain}/{slug}', { params: { path, header: { 'Idempotency-Key': onceKey() } } }),
		);
		wrong = error;
		if (error) {
			return;
		}
		const here = route.path;
		route.go('/links');
		toasts.show(w().deleted, async () => {
			const { error } = await settle(
				api.POST('/v1/links/{domain}/{slug}/restore', {
					params: { path, header: { 'Idempotency-Key': onceKey() } },
				}),
			);
			toasts.show(error ? common().failed(errorMessage(error)) : w().restored);
			if (!error) {
				route.go(here);
			}
		});
	}
</script>

{#if link}
	<header data-bar>
		<span class="back"><Button kind="bare" icon="back" href="/links" label={w().links} /></span>
		<a class="soft" href="/links">{w().links}</a><span class="soft slash">/</span>
		<h1>{escapeControls(withoutScheme(link.short_url))}</h1>
		<div class="tools">
			<CopyButton text={link.short_url} />
			<Button icon="code" onclick={() => (showCode = true)}>{w().code}</Button>
			<Button icon="open" href={link.short_url} target="_blank" label={w().open} />
		</div>
		<span class="copy"><CopyButton text={link.short_url} kind="bare" alone /></span>
		<span class="now">
			{#if now}<State kind={now.kind}>{now.text}</State>{/if}
			<span class="second">
				{escapeControls(link.title)}{link.title ? ' · ' : ''}{w().made(
					day(link.created_at),
					who(link.created_by, link.created_by_name),
				)}{#if link.space}{' · '}<a href="/links?space={link.space}">{spaces.title(link.space)}</a>{/if}
			</span>
		</span>
		<span>
			<Menu label={common().more}>
				{#snippet face()}<Icon name="more" />{/snippet}
				{#if mayChange}<button class="narrow" type="button" onclick={toForm}>
						<Icon name="pen" />{w().edit}
					</button>{/if}
				<button class="narrow" type="button" onclick={() => (showCode = true)}>
					<Icon name="code" />{w().code}
				</button>
				<a class="narrow" href={link?.short_url} target="_blank" rel="noopener noreferrer">
					<Icon name="open" />{w().open}
				</a>
				{#if session.may('link-qr')}<button type="button" onclick={() => (poster = true)}>
						<Icon name="picture" />{w().poster}
					</button>{/if}
				{#if session.may('put-template')}<button type="button" onclick={() => (saveTemplate = true)}>
						<Icon name="copy" />{w().template}
					</button>{/if}
				{#if mayChange}
					{#if link?.state === 'active'}<button type="button" onclick={() => void set('paused')}>
							<Icon name="pause" />{w().pause}
						</button>{/if}
					{#if link?.state === 'paused'}<button type="button" onclick={() => void set('active')}>
							<Icon name="next" />{w().resume}
						</button>{/if}
					<button type="button" onclick={() => void remove()}><Icon name="trash" />{w().delete}</button>
				{/if}
			</Menu>
		</span>
	</header>
	{#if wrong}<Note kind="bad">{errorMessage(wrong)}</Note>{/if}
	{#if saveTemplate}<SaveTemplate {link} onclose={() => (saveTemplate = false)} />{/if}
	<div class="link">
		<div class="left">
			{#if session.may('get-results')}<div>
					<Figures {of} {marks} onchange={read} onread={() => (counted = true)} />
				</div>{/if}
			{#if counted && !example.shown}<VisitorViews {link} />{/if}
		</div>
		<aside>
			{#if mayChange}{#key link.id}<Edit
						bind:form
						{link}
						onsave={(saved) => (link = saved)}
					/>{/key}{:else}<section>
					<h2>{linksWords().columns.leads}</h2>
					{#if !link.split && !link.page && !link.live}<p>{escapeControls(link.url)}</p>{/if}
					{#each detoursOf(link) as detour (detour)}<p>
							{labelled(fieldName(detour), show(detour, link[detour]))}
						</p>{/each}
				</section>{/if}
			<History {link} onchange={(changed) => (link = changed)} onversions={(all) => (versions = all)} />
		</aside>
	</div>
	{#if poster}<Lazy
			within
			load={() => import('../../../subjects/group/Poster.svelte')}
			code={link}
			onclose={() => (poster = false)}
		/>{/if}
	{#if showCode}<Code {link} onclose={() => (showCode = false)} />{/if}
{:else if statusOf(failed) === 404}
	<Empty title={w().gone} whole>
		{#if like}{w().like} <a class="way" href={linkPath(domain, like)}>{escapeControls(like)}</a>{w().likeHow}
			<a class="way" href="/settings">{w().settings}</a><br />{/if}
		<a class="way" href="/links">{w().all}</a>
	</Empty>
{:else if failed}
	<Note kind="bad">{errorMessage(failed)}</Note>
	<Button onclick={() => read()}>{common().again}</Button>
{:else}
	<Loading />
{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 0.75rem;
		margin-bottom: 1.25rem;
	}
	header > a {
		text-decoration: none;
	}
	.tools {
		display: flex;
		gap: 0.75rem;
		margin-inline-start: 0.25rem;
	}
	.back,
	.copy,
	header :global(.narrow) {
		display: none;
	}
	.now {
		display: flex;
		flex-wrap: wrap;
		gap: 0 0.75rem;
		margin-inline-start: auto;
	}
	.link {
		display: grid;
		grid-template-columns: minmax(0, 1fr) 23.5rem;
		align-items: start;
		gap: 3rem;
	}
	.left,
	aside {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 2.25rem;
		min-width: 0;
	}
	section p {
		overflow-wrap: anywhere;
	}
	@media (max-width: 1199px) {
		.link {
			grid-template-columns: minmax(0, 1fr);
			gap: 2.25rem;
		}
	}
	@media (max-width: 719px) {
		header {
			display: grid;
			grid-template-columns: auto minmax(0, 1fr) auto auto;
			gap: 0;
			margin: -0.5rem -0.75rem 0.75rem;
		}
		h1 {
			overflow: hidden;
			font: var(--section);
			text-overflow: ellipsis;
			white-space: nowrap;
		}
		header > a,
		.slash,
		.tools {
			display: none;
		}
		.back,
		.copy {
			display: flex;
		}
		header :global(.narrow) {
			display: flex;
		}
		.now {
			grid-area: 2 / 1 / 3 / -1;
			margin: 0 0.75rem;
		}
	}
</style>
