<script lang="ts">
	import type { Link } from '../../api/client';
	import Glyph from '../../catalog/Glyph.svelte';
	import VisitorDrawing from './VisitorDrawing.svelte';
	import Explanation from './Explanation.svelte';
	import Icon from '../../parts/Icon.svelte';
	import { look, tell, visitorWords, type Seen } from './visitors';
	import { viewWords as w } from './words';

	/** What typical visitors see: as drawings on wide screens, as rows on phones. */
	let { link }: { link: Link } = $props();

	/** Answers that show no page of the link's own. */
	const closed = [
		'refused',
		'countdown',
		'password',
		'paused',
		'expired',
		'banned',
		'blocked',
		'not-found',
		'circular',
	];

	let seen: Seen[] = $state.raw([]);
	/** The visitor whose explanation is open. */
	let opened: Seen | undefined = $state.raw();

	$effect(() => {
		let current = true;
		void look(link).then((all) => {
			if (current) {
				seen = all;
			}
		});
		return () => (current = false);
	});
</script>

<section>
	<div class="head">
		<h2>{w().what}</h2>
		<span class="second">{w().whatWhy}</span>
	</div>
	<ul aria-busy={seen.length === 0}>
		{#each seen as one (one.visitor.id)}
			{@const asked = one.answer === 'guided' && one.visitor.id !== 'crawler'}
			<li>
				<button type="button" disabled={!one.why} onclick={() => (opened = one)}>
					<span class="view">
						<VisitorDrawing
							kind={one.visitor.id === 'crawler'
								? 'crawler'
								: one.visitor.id === 'desktop' && !asked
									? 'desktop'
									: asked
										? 'guide'
										: 'phone'}
							closed={one.asks.includes('password') || closed.includes(one.answer)}
						/>
					</span>
					<span class="glyph"><Glyph id={one.visitor.id} size={22} /></span>
					<strong>{visitorWords().names[one.visitor.id]}</strong>
					<span class={asked ? 'asked' : 'soft'}>{tell(one, seen)}</span>
					<span class="next"><Icon name="next" size={16} /></span>
				</button>
			</li>
		{/each}
	</ul>
</section>
{#if opened?.why}<Explanation
		why={opened.why}
		name={visitorWords().names[opened.visitor.id]}
		what={tell(opened, seen)}
		onclose={() => (opened = undefined)}
	/>{/if}

<style>
	ul {
		display: grid;
		grid-template-columns: repeat(5, minmax(0, 1fr));
		gap: 0.75rem;
		min-height: 12rem;
		margin-top: 0.75rem;
	}
	.head {
		display: flex;
		align-items: baseline;
		gap: 0.625rem;
	}
	button {
		display: flex;
		flex-direction: column;
		align-items: center;
		width: 100%;
		padding: 0;
		border: 0;
		border-radius: var(--radius);
		background: none;
		color: inherit;
		text-align: center;
	}
	button:hover:enabled strong {
		text-decoration: underline;
		text-underline-offset: 0.2em;
	}
	.soft,
	.asked {
		font: var(--hint);
	}
	.next {
		display: none;
	}
	strong {
		font-weight: 650;
	}
	.view {
		width: 100%;
		max-width: 8rem;
		margin-bottom: 0.625rem;
		border-bottom: 1px solid var(--line);
	}
	.glyph {
		display: none;
	}
	.asked {
		color: var(--accent);
	}
	@media (max-width: 719px) {
		ul {
			display: block;
			min-height: 15rem;
			border-top: 1px solid var(--line);
		}
		.head .second {
			display: none;
		}
		li {
			border-bottom: 1px solid var(--line);
		}
		button {
			flex-direction: row;
			gap: 0.75rem;
			min-height: 3rem;
			text-align: start;
		}
		.soft,
		.asked {
			flex: 1;
			font: var(--second);
		}
		.next {
			display: flex;
		}
		strong {
			width: 5.5rem;
			font-weight: 400;
		}
		.view {
			display: none;
		}
		.glyph {
			display: flex;
			color: var(--soft);
		}
	}
</style>
