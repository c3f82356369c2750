<script lang="ts">
	import { api, type Platform } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Glyph from '../../catalog/Glyph.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import PlatformForm from './PlatformForm.svelte';
	import { platformWords as w } from './platformWords';

	const kinds = ['app', 'os', 'form', 'crawler', 'general'];
	const mayChange = session.may('put-platform');

	let platforms: Platform[] = $state.raw([]);
	let error: unknown = $state.raw();
	let asked = $state('');
	let agent = $state('');
	let seen: string[] | undefined = $state.raw();
	/** The platform in the form; undefined: the form is closed; null: a new one. */
	let edited: Platform | null | undefined = $state.raw();

	const name = (id: string) => {
		const platform = platforms.find((p) => p.id === id);
		return (language.code === 'zh' ? platform?.zh : platform?.en) || id;
	};
	const fits = (p: Platform) => `${p.id} ${p.en} ${p.zh}`.toLowerCase().includes(asked.trim().toLowerCase());
	const shown = $derived(
		kinds
			.map((kind) => ({ kind, all: platforms.filter((p) => p.kind === kind && fits(p)) }))
			.filter((group) => group.all.length),
	);

	void read();

	async function read() {
		const { data, error: wrong } = await settle(api.GET('/v1/platforms'));
		platforms = data?.platforms ?? platforms;
		error = wrong;
	}

	function saved() {
		edited = undefined;
		void read();
		void catalog.read();
	}

	/** The API reports a visitor's platforms when it checks a rule set, so check a minimal one. */
	$effect(() => {
		const user_agent = agent.trim();
		if (!user_agent) {
			seen = undefined;
			return;
		}
		void platforms;
		const timer = setTimeout(async () => {
			const source = 'name: try\nrules:\n  - when: visit.bot\n    then: deny\n';
			const { data } = await settle(
				api.POST('/v1/filters/{name}/check', {
					params: { path: { name: 'try' } },
					body: { source, visit: { user_agent } },
				}),
			);
			seen = data?.verdict?.platforms ?? undefined;
		}, 300);
		return () => clearTimeout(timer);
	});
</script>

<header>
	{#if session.may('push-filter')}<a class="soft" href="/rules">{w().rules}</a><span class="soft">/</span>{/if}
	<h1>{w().title}</h1>
	<p class="soft">{w().how}</p>
	{#if mayChange}<div class="actions">
			<Button kind="main" icon="plus" onclick={() => (edited = null)}>{w().add}</Button>
		</div>{/if}
</header>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
<div class="tools">
	<Field label={w().find} bind:value={asked} type="search" />
	{#if session.may('push-filter')}
		<Field label={w().try} bind:value={agent} help={seen ? undefined : w().tryHelp}>
			{#if seen}<strong class="seen">{seen.map(name).join(', ') || w().none}</strong>{/if}
		</Field>
	{/if}
</div>
{#each shown as group (group.kind)}
	<section>
		<h2>{w().kinds[group.kind]}</h2>
		<div class="grid">
			{#each group.all as platform (platform.id)}
				<button
					type="button"
					disabled={!mayChange}
					class:retired={platform.retired}
					onclick={() => (edited = platform)}
				>
					<Glyph id={platform.id} kind={platform.kind} size={22} />
					<span class="clip">
						<strong>{escapeControls(name(platform.id))}</strong><span class="hint clip">
							{platform.id}{platform.retired ? ` · ${w().retiredMark}` : ''}
						</span>
					</span>
				</button>
			{/each}
		</div>
	</section>
{/each}
{#if edited !== undefined}
	<PlatformForm
		platform={edited}
		taken={platforms.map((p) => p.id)}
		onsaved={saved}
		onclose={() => (edited = undefined)}
	/>
{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 0.75rem;
		margin-bottom: 1.25rem;
	}
	.actions {
		margin-inline-start: auto;
	}
	.tools {
		display: grid;
		grid-template-columns: 18rem minmax(0, 1fr);
		gap: 1.25rem;
	}
	.seen {
		flex: none;
		max-width: 60%;
		color: var(--accent);
	}
	section {
		margin-top: 1.75rem;
	}
	.grid {
		display: grid;
		grid-template-columns: repeat(auto-fill, minmax(13rem, 1fr));
		gap: 0.5rem;
		margin-top: 0.5rem;
	}
	.grid button {
		display: flex;
		align-items: center;
		gap: 0.75rem;
		min-width: 0;
		min-height: 3.5rem;
		padding: 0 0.875rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
		background: var(--card);
		text-align: start;
	}
	.grid button:not(:disabled):hover {
		border-color: var(--edge);
	}
	.grid button span {
		display: block;
	}
	.retired {
		background: none !important;
		color: var(--soft);
	}
	@media (max-width: 719px) {
		.tools {
			grid-template-columns: minmax(0, 1fr);
		}
		.grid {
			grid-template-columns: repeat(2, minmax(0, 1fr));
		}
		.grid button {
			gap: 0.5rem;
			padding: 0.25rem 0.625rem;
		}
		.grid .clip {
			white-space: normal;
		}
		.seen {
			max-width: 50%;
		}
	}
</style>
