<script lang="ts">
	import { route } from '../../app/route.svelte';
	import Button from '../../parts/Button.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import Road from '../../parts/Road.svelte';
	import { slotPath } from '../../subjects/group/groups';
	import { replaceWords as w } from '../../subjects/group/replaceWords';
	import { todayWords } from '../../subjects/week/todayWords';
	import { moment, number } from '../../text/format';
	import type { View } from './replace';
	import type { Replacement } from './replacement.svelte';

	/** The last step of a replacement says what visitors get, and leads on or back. */
	interface Props {
		replacement: Replacement;
		view: View;
	}
	let { replacement, view }: Props = $props();

	const { nextDue, wasFirst } = $derived(replacement);
	const bySignedLink = $derived(!!replacement.group.token);
	/** The group was made for an invitation to customers, which is not finished yet. */
	const forInvitation = $derived(route.query.has('invite'));
	const expiry = $derived(view.slot.ends ? moment(view.slot.ends) : '');

	function headline(): string {
		if (!view.slot.current) {
			return w().saved;
		}
		return wasFirst ? w().added : w().done;
	}

	function consequence(): string {
		if (!view.slot.current) {
			return view.open ? w().later : w().closed;
		}
		return view.pass ? w().donePass(expiry) : w().doneHow(expiry);
	}
</script>

<Road kind="whole" />
<h1>{headline()}</h1>
<p>{consequence()}</p>
<dl>
	{#if view.slot.left !== undefined}
		<div>
			<dt>{w().places}</dt>
			<dd>{number(view.slot.left)}</dd>
		</div>
	{/if}
	{#if expiry}
		<div>
			<dt>{w().next}</dt>
			<dd>{expiry}</dd>
		</div>
	{/if}
	<div>
		<dt>
			<a class="way" href={view.short_url} target="_blank" rel="noopener noreferrer">
				{view.pass ? w().lookPass : w().look}
			</a>
		</dt>
		<dd><Icon name="next" /></dd>
	</div>
</dl>
{#if forInvitation}
	<Button kind="main" large href="/customers?invite">{w().back}</Button>
{/if}
{#if nextDue}
	{@const path = slotPath(nextDue.code, nextDue.slot)}
	<Button kind={forInvitation ? 'second' : 'main'} large href={forInvitation ? `${path}?invite` : path}>
		{w().goOn(nextDue.slot.name ?? '')}
	</Button>
{/if}
{#if !bySignedLink}
	<Button kind={nextDue || forInvitation ? 'second' : 'main'} large href="/today">{todayWords().back}</Button>
{/if}
<Button
	kind={bySignedLink ? 'second' : 'bare'}
	icon="undo"
	large
	busy={replacement.busy}
	onclick={() => replacement.undo()}
>
	{wasFirst ? w().undoFirst : w().undo}
</Button>
{#if replacement.error}<Note kind="bad">{replacement.error}</Note>{/if}

<style>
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
</style>
