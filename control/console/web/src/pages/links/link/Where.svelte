<script lang="ts">
	import type { Link } from '../../../api/client';
	import { linkPath } from '../../../app/route.svelte';
	import { catalog } from '../../../catalog/catalog.svelte';
	import Field from '../../../parts/Field.svelte';
	import Icon from '../../../parts/Icon.svelte';
	import Menu from '../../../parts/Menu.svelte';
	import Note from '../../../parts/Note.svelte';
	import { emptyRoute, firstShares, type Share, type Values } from '../../../subjects/link/edit';
	import { fieldName } from '../../../subjects/link/fields';
	import Routes from '../../../subjects/link/Routes.svelte';
	import Shares from '../../../subjects/link/Shares.svelte';
	import { siteWords, wayOf } from '../../../subjects/link/site';
	import { filled } from '../../../subjects/link/utm';
	import { linkWords } from '../../../subjects/link/words';
	import { escapeControls, listed, sentences } from '../../../text/format';
	import IfMissing from './IfMissing.svelte';
	import { whereWords as w } from './whereWords';

	/** All fields that decide where a link's visitors go, and whom a change of them would not reach. */
	interface Props {
		link: Link;
		/** The values as they are saved. */
		base: Values;
		values: Values;
		error: (field: string) => string | undefined;
	}
	let { link, base, values = $bindable(), error }: Props = $props();

	type Cause = keyof ReturnType<typeof w>['causes'];

	let addingApps = $state(false);

	const redirects = $derived(!link.page && !link.live);
	const isOnSite = $derived(catalog.domains.some((domain) => domain.name === link.domain && domain.origin));
	const pagePath = $derived(`${linkPath(link.domain, link.slug)}/page`);
	const scheduled = $derived(link.week?.entries?.filter((entry) => entry.url) ?? []);
	const hasApps = $derived(!!filled(values.deep_links));
	const appsUnused = $derived(hasApps && (!redirects || values.split.length > 0 || !!filled(values.preview)));
	const moved = $derived(values.url !== base.url && !values.split.length);
	const urlLabel = $derived.by(() => {
		if (redirects) {
			return fieldName('url');
		}
		return link.page ? w().withoutButtons : w().withoutGroups;
	});
	/** Why visitors would go where they went, although the URL is another. */
	const causes = $derived.by(() => {
		const stays = (addresses: string[], before: string[]) =>
			addresses.some((address) => address && address !== values.url && before.includes(address));
		const routed = ({ routes }: Values) => routes.map((route) => route.to);
		const inApps = ({ deep_links: apps }: Values) => [apps.ios, apps.url, apps.fallback];
		const applies: Record<Cause, unknown> = {
			page: link.page,
			live: link.live?.slots?.length,
			routes: stays(routed(values), routed(base)),
			week: scheduled.length,
			deep_links: !appsUnused && stays(inApps(values), inApps(base)),
		};
		return (Object.keys(applies) as Cause[]).filter((cause) => applies[cause]);
	});

	/** No visitor of a split gets the link's own URL. It follows the first destination, so that lists stay true. */
	function setSplit(shares: Share[]): void {
		values.split = shares;
		if (!shares.some((share) => share.url === values.url && share.weight)) {
			values.url = shares.find((share) => share.url && share.weight)?.url ?? values.url;
		}
	}
</script>

{#snippet others(how: string, names: string[], path: string, verb: string)}
	<p>
		<span class="soft">{how}</span>
		{escapeControls(listed(names))}<br /><a class="way" href={path}>{verb}</a>
	</p>
{/snippet}

<section aria-label={w().title}>
	<h3>{w().title}</h3>
	{#if link.page}
		{@render others(w().page, link.page.buttons?.map((b) => b.title) ?? [], pagePath, linkWords().editPage)}
	{:else if link.live}
		{@render others(w().live, link.live.slots?.map((slot) => slot.name ?? '') ?? [], '/groups', w().editGroups)}
	{/if}
	{#if values.split.length}
		<p class="soft">{w().split}</p>
	{:else}
		<Field
			label={urlLabel}
			wraps
			inputmode="url"
			bind:value={values.url}
			error={error('url')}
			hint={moved ? linkWords().changed : undefined}
			help={moved ? linkWords().was(escapeControls(base.url)) : undefined}
		/>
	{/if}
	{#if link.chain && !moved}
		<Note title={link.chain.loop ? siteWords().loop : siteWords().chain}>{wayOf(link)}</Note>
	{/if}
	{#if isOnSite || base.if_missing}<IfMissing bind:value={values.if_missing} />{/if}
	{#if moved && causes.length}
		<Note title={redirects ? w().some : w().nobody}>{sentences(...causes.map((cause) => w().causes[cause]))}</Note>
	{/if}
	{#if scheduled.length}
		{@const titles = scheduled.map((entry) => entry.title)}
		{@render others(w().week, titles, '/groups/week', w().editWeek)}
	{/if}
	{#if values.split.length}
		<Shares
			bind:value={() => values.split, setSplit}
			own={values.url}
			{error}
			onend={(url) => (values.url = url)}
		/>
	{/if}
	{#if values.routes.length}<Routes bind:value={values.routes} {error} />{/if}
	{#if hasApps || addingApps}
		<Field
			label={w().ios}
			type="url"
			bind:value={values.deep_links.ios}
			help={w().iosHow}
			error={error('deep_links.ios')}
			oninput={() => (addingApps = true)}
		/>
		<Field
			label={w().package}
			bind:value={values.deep_links.package}
			placeholder="com.example.app"
			error={error('deep_links.android.package')}
		/>
		{#if values.deep_links.package || values.deep_links.url || values.deep_links.fallback}
			<Field
				label={w().androidURL}
				bind:value={values.deep_links.url}
				placeholder={w().same}
				error={error('deep_links.android.url')}
			/>
			<Field
				label={w().fallback}
				type="url"
				bind:value={values.deep_links.fallback}
				placeholder={w().same}
				error={error('deep_links.android.fallback')}
			/>
		{/if}
		{#if appsUnused}<Note title={w().appsUnused}>{w().appsUnusedHow}</Note>{/if}
	{/if}
	{#if redirects}
		<span class="add">
			<Menu label={w().otherWays} side="left">
				{#snippet face()}<Icon name="plus" />{w().otherWays}{/snippet}
				{#if !values.split.length}
					<button type="button" onclick={() => (values.split = firstShares(values.url))}>
						{linkWords().addShare}
					</button>
				{/if}
				<button type="button" onclick={() => values.routes.push(emptyRoute())}>{linkWords().routes}</button>
				{#if !hasApps}<button type="button" onclick={() => (addingApps = true)}>{w().addApps}</button>{/if}
				{#if !link.week}<a href={pagePath}>{linkWords().makePage}</a>{/if}
			</Menu>
		</span>
	{/if}
</section>

<style>
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.5rem;
	}
	h3 {
		font: inherit;
		font-weight: 650;
	}
	.add {
		justify-self: start;
		margin-inline-start: -0.625rem;
	}
</style>
