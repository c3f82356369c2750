<script lang="ts">
	import type { Snippet } from 'svelte';
	import type { Schemas } from '../../api/client';
	import Button from '../../parts/Button.svelte';
	import { common } from '../../text/common';
	import { day, escapeControls } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import { money } from '../../text/money';
	import { partnerNoticeWords } from '../../text/partnerNoticeWords';
	import { kindOf } from './lineKind';
	import { partnerWords as w } from './partnerWords';

	/** What a partner is owed for a month, order by order: for the partner, and with judge for the shop. Without counts, a
	 * decision is taken back. The children stand between the sum and the orders. */
	let {
		of,
		judge,
		choose,
		children,
	}: {
		of: Schemas['StatementBody'];
		judge?: (orders: string[], counts?: boolean) => unknown;
		choose: (month: string) => unknown;
		children?: Snippet;
	} = $props();

	const values = (m: Schemas['OwedBody']) => [...(m.payable ?? []), ...(m.paid ?? []), ...(m.held ?? [])];
	const usual = $derived([...values(of), ...(of.lines ?? []), ...(of.before ?? []).flatMap(values)][0]?.currency);
	/** Adds up by currency. */
	const add = (values: Schemas['Value'][]) => {
		const sums: Record<string, number> = {};
		values.forEach((v) => (sums[v.currency] = (sums[v.currency] ?? 0) + v.amount));
		return Object.entries(sums).map(([currency, amount]) => ({ currency, amount }));
	};
	const sum = (values: Schemas['Value'][]) =>
		add(values)
			.map((v) => money(v, true))
			.join(' + ') || (usual ? money({ amount: 0, currency: usual }, true) : '–');
	const held = $derived((of.lines ?? []).filter((l) => l.state === 'held'));
	/** Those that can be paid once the goods cannot be returned any more. */
	const returnable = $derived(held.filter((l) => l.until));
	/** What is left of them after refunds; sums of fractions are not exactly 0. */
	const soon = $derived(add(returnable).filter((v) => v.amount > 0.001));
	/** The orders that wait for a decision. */
	const doubtful = $derived(held.filter((l) => !l.until && !l.refund));
	/** What they would bring after refunds. */
	const undecided = $derived(add(held.filter((l) => !l.until)).filter((v) => v.amount > 0.001));
	/** When all of a month was paid. */
	const paid = (m: Schemas['OwedBody']) =>
		m.paid_at && !m.payable?.length && !m.held?.length ? w().paidOn(m.paid_at) : '';
	const month = (m: string) =>
		new Date(`${m}-15`).toLocaleDateString(language.code === 'zh' ? 'zh-CN' : 'en-GB', {
			month: language.code === 'zh' ? 'numeric' : 'long',
			...(m.slice(0, 4) === String(new Date().getFullYear()) ? {} : { year: 'numeric' }),
		});
</script>

<p class="soft">{w().of(escapeControls(of.title), month(of.month))}</p>
<p class="sum">{sum(values(of))}</p>
{#if soon.length}<p>{w().soon(sum(soon), returnable.map((l) => l.until ?? '').sort()[0] ?? '')}</p>{/if}
{#if undecided.length}<p>{w().doubtful(sum(undecided), !!judge)}</p>{/if}
<p>{paid(of) || (of.payable?.some((v) => v.amount < 0) ? w().taken : w().paysAt(escapeControls(of.from)))}</p>
{@render children?.()}

<h2>{w().lines}</h2>
{#if judge && doubtful.length > 1}{@const orders = doubtful.map((l) => l.order)}
	<p class="ways all">
		<span>{partnerNoticeWords().waiting(orders.length)}</span><Button onclick={() => judge(orders, true)}>
			{w().allCount}
		</Button><Button onclick={() => judge(orders, false)}>{w().allRejected}</Button>
	</p>{/if}
<ul>
	{#each of.lines ?? [] as l, i (i)}
		<li>
			<span class="row">
				<strong>{money({ amount: l.amount, currency: l.currency }, true)}</strong><span>
					{l.refund ? `${kindOf(l)} ` : ''}{money({ amount: Math.abs(l.value), currency: l.currency }, true)}
				</span>
			</span>
			<span class="row second soft">
				<span class={{ warn: l.state === 'held' }}>
					{l.until
						? w().until(l.until)
						: l.refund && l.value > 0 && l.state === 'payable'
							? w().taken
							: judge && doubtful.includes(l)
								? w().yours
								: w().states[l.state]}{l.reason
						? ` · ${escapeControls(w().reasons[l.reason] ?? l.reason)}`
						: ''}
				</span><span>{day(l.at)} {w().number(escapeControls(l.ending))}</span>
			</span>
			{#if judge && doubtful.includes(l)}<span class="ways">
					<Button onclick={() => judge([l.order], true)}>{w().counts}</Button><Button
						onclick={() => judge([l.order], false)}
					>
						{w().rejects}
					</Button>
				</span>{:else if judge && l.state === 'rejected' && !l.refund}<span class="ways">
					<Button onclick={() => judge([l.order])}>{common().undo}</Button>
				</span>{/if}
		</li>
	{:else}<li class="soft">{w().nothing}</li>{/each}
</ul>
{#if of.before?.length}
	<h2>{w().before}</h2>
	<ul>
		{#each of.before as m (m.month)}<li>
				<button type="button" class="row" onclick={() => choose(m.month)}>
					<span>{month(m.month)}</span><span>
						<strong>{sum(values(m))}</strong> <span class="soft">{paid(m)}</span>
					</span>
				</button>
			</li>{/each}
	</ul>
{/if}
<h2>{w().how}</h2>
{#each w().rules(of.share, of.window, of.hold) as rule (rule)}<p>{rule}</p>{/each}

<style>
	.sum {
		font: var(--key);
	}
	h2 {
		margin-block: 1.75rem 0.5rem;
		font: var(--section);
	}
	ul {
		border-top: 1px solid var(--line);
	}
	li {
		padding-block: 0.625rem;
		border-bottom: 1px solid var(--line);
	}
	.row {
		display: flex;
		justify-content: space-between;
		gap: 1rem;
	}
	.row > :last-child {
		flex: none;
	}
	.warn {
		color: var(--warn);
	}
	.ways {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem;
		margin-top: 0.5rem;
	}
	.all {
		margin-bottom: 0.75rem;
	}
	.all span {
		flex-basis: 100%;
	}
	button.row {
		width: 100%;
		min-height: 2rem;
		padding: 0;
		border: 0;
		background: none;
		text-align: start;
	}
</style>
