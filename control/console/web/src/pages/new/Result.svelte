<script lang="ts">
	import { inWeChat } from '../../app/download.svelte';
	import Lazy from '../../app/Lazy.svelte';
	import { session } from '../../app/session.svelte';
	import { linkPath } from '../../app/route.svelte';
	import { api, onceKey, type Link } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toasts } from '../../app/toast.svelte';
	import { catalog, withoutScheme } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Note from '../../parts/Note.svelte';
	import Road from '../../parts/Road.svelte';
	import State from '../../parts/State.svelte';
	import { common } from '../../text/common';
	import { escapeControls, labelled } from '../../text/format';
	import { draw, lastLook } from '../../subjects/qr/code';
	import { fieldName, show } from '../../subjects/link/fields';
	import { newWords as w } from './words';

	/** A link that was just created. behind: some edges do not have it yet. */
	let { link, behind = false }: { link: Link; behind?: boolean } = $props();

	const short = $derived(withoutScheme(link.short_url));
	const mayShare = typeof navigator.share === 'function';
	/** What most links do not have. */
	const unusual = $derived(
		(
			[
				'not_before',
				'not_after',
				'quota',
				'password',
				'routes',
				'split',
				'allow',
				'utm',
				'preview',
				'fallback_url',
				'space',
			] as const
		).flatMap((field) => {
			const value = field === 'password' ? link.has_password : link[field];
			return show(field, value) === show(field, null) ? [] : [labelled(fieldName(field), show(field, value))];
		}),
	);
	const unchecked = $derived(
		session.may('update-domain') && catalog.domains.some((d) => d.name === link.domain && !d.check_destinations),
	);

	async function watch() {
		const { error } = await settle(
			api.PATCH('/v1/domains/{domain}', {
				params: { path: { domain: link.domain }, header: { 'Idempotency-Key': onceKey() } },
				body: { check_destinations: true },
			}),
		);
		toasts.show(error ? common().failed(errorMessage(error)) : w().watched);
		await catalog.read();
	}
	let styled = $state(false);
	/** The code in the look that was last chosen; empty: it is not drawn yet. */
	let code = $state('');
	$effect(() => {
		if (styled || !session.may('link-qr')) {
			return;
		}
		let current = true;
		draw(link, lastLook(), 1024, 'png').then(
			(picture) => current && (code = URL.createObjectURL(picture)),
			() => undefined,
		);
		return () => {
			current = false;
			URL.revokeObjectURL(code);
		};
	});
	/** Why visitors find nothing at the destination; empty: they do, or that is not known. */
	let gone = $state('');

	$effect(() => {
		const { id, domain, slug } = link;
		gone = '';
		if (session.may('look-up-destination')) {
			void settle(api.POST('/v1/links/{domain}/{slug}/lookup', { params: { path: { domain, slug } } })).then(
				({ data }) => {
					gone = id === link.id ? (data?.gone ?? '') : gone;
				},
			);
		}
	});
</script>

<section aria-live="polite">
	<div class="text">
		<p class="second state"><State kind={behind ? 'soon' : 'live'}>{behind ? w().behind : w().live}</State></p>
		<p class="long clip second">{escapeControls(link.url)}</p>
		{#key link.id}<span class="road"><Road kind="folded" /></span>{/key}
		<!-- Shown below what follows; first for the keyboard. -->
		<div class="buttons">
			<CopyButton text={link.short_url} kind="main" />
			{#if mayShare}
				<Button
					icon="share"
					label={w().share}
					onclick={() => void navigator.share({ url: link.short_url }).catch(() => undefined)}
				>
					<span class="wide">{w().share}</span>
				</Button>
			{/if}
			<Button icon="open" label={w().open} href={link.short_url} target="_blank">
				<span class="wide">{w().open}</span>
			</Button>
		</div>
		<h2>
			<a href={linkPath(link.domain, link.slug)}>
				{escapeControls(short.slice(0, short.indexOf('/') + 1))}<wbr />{escapeControls(
					short.slice(short.indexOf('/') + 1),
				)}
			</a>
		</h2>
		<p class="to second">{w().to(escapeControls(link.url.replace(/^https?:\/\//, '')))}</p>
		{#if gone}<div class="unusual">
				<Note title={/\d/.test(gone) ? w().noPage : w().nobody}>{w().goneHow}</Note>
			</div>{/if}
		{#if unusual.length}<p class="second unusual">{unusual.join(' · ')}</p>{/if}
		{#if session.may('link-qr') && !inWeChat}<button type="button" class="way" onclick={() => (styled = true)}>
				{w().places}
			</button>{/if}
		{#if unchecked}<button type="button" class="way" onclick={watch}>{w().watch}</button>{/if}
	</div>
	{#if session.may('link-qr')}<div class="code">
			<img src={code || undefined} alt="{w().code}: {escapeControls(short)}" width="164" height="164" />
			<div>
				<strong class="phone">{w().code}</strong>
				{#if inWeChat}
					<span class="second">{common().hold}</span>
				{:else}
					<span class="phone second">PNG, 1024 px</span>
					<Button kind="bare" icon="download" href={code} download="{link.slug.replaceAll('/', '-')}.png">
						{w().save}
					</Button>
					<Button kind="bare" onclick={() => (styled = true)}>{w().style}</Button>
				{/if}
			</div>
		</div>{/if}
</section>
{#if styled}
	<Lazy within load={() => import('../../subjects/qr/Code.svelte')} {link} onclose={() => (styled = false)} />
{/if}

<style>
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr) 164px;
		gap: 1.25rem;
		padding: 1.75rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
	}
	.text {
		display: flex;
		flex-direction: column;
		min-width: 0;
	}
	.long {
		margin-top: 1.25rem;
	}
	.road {
		display: block;
		margin-block: 0.5rem;
	}
	h2 {
		font: var(--key);
	}
	h2 a {
		text-decoration: none;
	}
	h2 a:hover {
		text-decoration: underline;
	}
	.way {
		align-self: start;
		padding: 0;
		border: 0;
		background: none;
		text-align: start;
	}
	.unusual {
		margin-top: 0.5rem;
	}
	.to,
	.phone {
		display: none;
	}
	.buttons {
		order: 1;
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
		margin-top: 1.125rem;
	}
	.code {
		text-align: center;
	}
	img {
		display: block;
		width: 164px;
		height: 164px;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
		background: #fff;
	}
	.code div {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		justify-content: center;
		margin-top: 0.5rem;
	}
	@media (max-width: 719px) {
		.way {
			min-height: var(--control);
		}
		section {
			grid-template-columns: minmax(0, 1fr);
			padding: 0;
			border: 0;
			background: none;
		}
		.long,
		.road,
		.wide {
			display: none;
		}
		h2 {
			margin-top: 0.25rem;
			font: var(--page);
		}
		.to,
		.phone {
			display: block;
		}
		.buttons {
			flex-wrap: nowrap;
		}
		.buttons > :global(:first-child) {
			flex: 1;
		}
		.buttons > :global(:not(:first-child)) {
			width: 3rem;
			padding: 0;
		}
		.buttons :global(.name:has(> .wide)) {
			display: none;
		}
		.code {
			display: flex;
			align-items: center;
			gap: 1rem;
			text-align: start;
		}
		.code div {
			justify-content: start;
			margin: 0;
		}
		.code div > :global(:is(a, button)) {
			border-color: var(--line);
		}
		.code div {
			gap: 0.25rem 0.5rem;
		}
		.code .phone {
			width: 100%;
		}
		img {
			width: 136px;
			height: 136px;
		}
	}
</style>
