<script lang="ts">
	import { errorMessage } from '../../api/problem';
	import { linkPath, sitePath } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls, listed, number } from '../../text/format';
	import { follow, top, type Top } from '../../subjects/clicks/stats';
	import { numbersWords as w } from '../../subjects/clicks/words';
	import { siteWords } from '../../subjects/link/site';

	/** What visitors asked for although there is no such link, to make links of it. */
	const many = 30;
	let asked: Top | undefined = $state.raw();
	let from: Top | undefined = $state.raw();
	let error: string | undefined = $state();
	const of = (by: 'slug' | 'referrer', limit: number) => top({ missing: true }, { days: 28 }, by, limit);

	catalog.load();
	const sites = $derived(session.may('list-missing-paths') ? catalog.domains.filter((domain) => domain.origin) : []);

	$effect(() =>
		follow(() => {
			if (!session.expired) {
				Promise.all([of('slug', many), of('referrer', 5)]).then(
					(found) => ([asked, from, error] = [...found, undefined]),
					(failed: unknown) => (error = errorMessage(failed)),
				);
			}
		}),
	);
</script>

<h1>{w().missing}</h1>
{#each sites as { name } (name)}<p>
		<a class="way touch" href={sitePath(name)}>{siteWords().missingOn(name)}</a>
	</p>{/each}
<p class="soft">{w().missingHelp}</p>
{#if error}<Note kind="bad">{error}</Note>{/if}
{#if asked}
	<ul>
		{#each asked.values ?? [] as v (`${v.domain ?? ''}/${v.value}`)}
			<li>
				<span class="clip">
					{#if v.linked}<a href={linkPath(v.domain ?? '', v.value)}>
							{escapeControls(v.value)}
						</a>{:else}{escapeControls(v.value)}{/if}
				</span>
				<strong>{number(v.people)}</strong>
				{#if v.like && session.may('put-domain')}<Button kind="bare" href="/settings">
						{w().like(v.like)}
					</Button>
				{:else if !v.linked && session.may('create-link')}<Button
						kind="bare"
						icon="plus"
						href="/new?{new URLSearchParams({ domain: v.domain ?? '', slug: v.value })}"
					>
						{w().make}
					</Button>{/if}
			</li>
		{:else}<li class="soft">{w().nothing}</li>{/each}
	</ul>
	{#if from?.values?.length}<p class="soft">
			{w().cameFrom}
			{listed(from.values.map((v) => `${escapeControls(v.value)} (${number(v.people)})`))}
		</p>{/if}
{/if}

<style>
	p {
		max-width: 40rem;
		margin-block: 0.25rem 1rem;
	}
	ul {
		max-width: 48rem;
	}
	li {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0 1rem;
		min-height: var(--control);
		border-bottom: 1px solid var(--line);
	}
	.clip {
		flex: 1;
	}
</style>
