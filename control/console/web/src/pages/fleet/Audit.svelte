<script lang="ts">
	import { untrack } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { route } from '../../app/route.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls, moment } from '../../text/format';
	import { who } from '../../text/who';
	import { operationName, sumUp } from './operations';
	import { fleetWords as w } from './words';

	/** The most pages that are fetched in a row; a page may be empty without being the last. */
	const maxShortPages = 20;
	/** The same for the much larger pages in which text is looked for. */
	const maxTextPages = 4;

	let records: Schemas['AuditRecord'][] = $state.raw([]);
	let cursor: string | undefined = $state();
	let whole = $state(false);
	let busy = $state(false);
	let error: unknown = $state.raw();
	let proof: Schemas['AuditState'] | undefined = $state.raw();
	let asked = $state(route.query.get('q') ?? '');
	let turn = 0;

	const title = (r: Schemas['AuditRecord']) => operationName(r.operation ?? r.entities?.[0]?.action ?? '');
	const author = (r: Schemas['AuditRecord']) =>
		`${who(r.actor, r.actor_name ?? r.token) || r.actor}${r.address ? ` · ${r.address}` : ''}`;
	const says = (r: Schemas['AuditRecord'], q: string) =>
		[
			title(r),
			author(r),
			moment(r.time).replaceAll('\u2060', '').replaceAll('\u00a0', ' '),
			...(r.entities ?? []).flatMap((e) => [e.name ?? '', sumUp(e.summary ?? '')]),
		].some((text) => text.toLowerCase().includes(q.toLowerCase()));

	/** The server knows no person or thing with exactly this name, so the page looks through what it would show. */
	let byText = false;

	async function read(replace: boolean, text = !replace && byText) {
		const mine = ++turn;
		const q = asked.trim();
		byText = text;
		busy = true;
		let found: Schemas['AuditRecord'][] = [];
		for (let i = 0; i < (byText ? maxTextPages : maxShortPages) && found.length < 25; i++) {
			const from: string | undefined = replace && i === 0 ? undefined : cursor;
			const query = {
				limit: byText ? 500 : 50,
				...(from ? { cursor: from } : {}),
				...(q && !byText ? (/[./]/.test(q) ? { entity: q } : { token: q }) : {}),
			};
			const answer = await settle(api.GET('/v1/audit', { params: { query } }));
			if (mine !== turn) {
				return;
			}
			error = answer.error;
			if (!answer.data) {
				break;
			}
			found = [...found, ...(answer.data.records ?? []).filter((r) => !byText || says(r, q))];
			cursor = answer.data.next_cursor;
			whole = !cursor;
			if (whole) {
				break;
			}
		}
		if (replace && q && !byText && !found.length && !error) {
			return read(true, true);
		}
		records = replace ? found : [...records, ...found];
		busy = false;
	}

	$effect(() => {
		const q = asked.trim();
		const timer = setTimeout(
			() => {
				route.set({ q });
				void read(true);
			},
			untrack(() => records.length) || q ? 250 : 0,
		);
		return () => clearTimeout(timer);
	});

	async function verify() {
		const answer = await settle(api.GET('/v1/audit/verify'));
		proof = answer.data;
		error = answer.error;
	}
</script>

<header>
	<a class="soft" href="/fleet">{w().title}</a><span class="soft">/</span>
	<h1>{w().audit}</h1>
	<p class="soft">{w().auditHow}</p>
	<div class="actions">
		<Button kind="bare" icon="check" onclick={verify}>{w().check}</Button>
		<Button icon="download" href="/v1/audit/export" download="audit.ndjson">{w().download}</Button>
	</div>
</header>
{#if proof}<Note kind={proof.ok ? 'warn' : 'bad'} title={proof.ok ? w().verified(proof.records) : w().forged}>
		{proof.problem ?? ''}
	</Note>{/if}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
<div class="find"><Field label={w().filterBy} bind:value={asked} type="search" /></div>
<ol>
	{#each records as record (record.number)}
		<li>
			<div>
				<strong>{title(record)}</strong>
				{#each (record.entities ?? []).slice(0, 3) as entity, i (i)}
					<p>
						<span>{escapeControls(entity.name ?? '')}</span>
						<span class="soft">{sumUp(entity.summary ?? '')}</span>{#if entity.refusal}
							<span class="bad">{w().refused}: {escapeControls(entity.refusal)}</span>{/if}
					</p>
				{/each}
				{#if (record.entities?.length ?? 0) + (record.more ?? 0) > 3}<p class="second">
						{w().andMore((record.entities?.length ?? 0) + (record.more ?? 0) - 3)}
					</p>{/if}
			</div>
			<span class="soft who">{author(record)}</span>
			<span class="soft whole">{moment(record.time)}</span>
		</li>
	{/each}
</ol>
{#if !records.length && whole && !busy && !error}<Empty title={asked.trim() ? w().noMatch : w().none} />{/if}
{#if !whole && (records.length || (cursor && !busy))}<div class="more">
		<Button {busy} onclick={() => read(false)}>{w().more}</Button>
	</div>{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 0.75rem;
		margin-bottom: 1rem;
	}
	.actions {
		display: flex;
		gap: 0.75rem;
		margin-inline-start: auto;
	}
	.find {
		max-width: 22rem;
		margin-block: 1rem;
	}
	ol {
		border-top: 1px solid var(--line);
	}
	li {
		display: grid;
		grid-template-columns: minmax(0, 1fr) 16rem 10rem;
		gap: 1rem;
		padding-block: 0.75rem;
		border-bottom: 1px solid var(--line);
	}
	li:hover {
		background: var(--card);
	}
	strong {
		display: inline-block;
	}
	strong::first-letter {
		text-transform: uppercase;
	}
	li > :last-child {
		text-align: end;
	}
	.more {
		margin-top: 1rem;
	}
	@media (max-width: 719px) {
		li {
			grid-template-columns: minmax(0, 1fr) auto;
		}
		li > div {
			grid-column: 1 / -1;
		}
	}
</style>
