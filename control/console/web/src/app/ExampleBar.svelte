<script lang="ts">
	import { untrack } from 'svelte';
	import { errorMessage } from '../api/problem';
	import Button from '../parts/Button.svelte';
	import FormDialog from '../parts/FormDialog.svelte';
	import { common } from '../text/common';
	import { words } from '../text/language.svelte';
	import { example } from './example.svelte';
	import { route } from './route.svelte';

	/** Says that the example is being made or shown, and ends it. */
	const w = words({
		en: {
			opening: 'Opening the example, a fictional tea shop. This takes a few seconds …',
			ask: 'End the example?',
			how: 'Everything in it is deleted, also what you have made there. Your real links are not affected.',
		},
		zh: {
			opening: '正在打开示例：一家虚构的茶馆，需要几秒钟……',
			ask: '结束示例？',
			how: '示例里的所有内容都会删除，包括你在里面新建和修改的。你真正的短链不受影响。',
		},
	});

	/** The address asks for the example, as that of suodi dev --example does. */
	let opening = $state(untrack(() => route.query.has('example')));
	let error: unknown = $state.raw();
	let asking = $state(false);

	async function open(): Promise<void> {
		error = await example.show(true);
		opening = !error; // Without an error, the page is about to be loaded anew.
	}
	if (untrack(() => opening)) {
		void open();
	}
</script>

{#if opening}
	<div class="example" role="status"><strong>{w().opening}</strong></div>
{:else if error}
	<div class="example" role="alert">{common().failed(errorMessage(error))}</div>
{:else if example.shown}
	<div class="example" role="status">
		<span><strong>{common().example}</strong> <span class="how">{common().exampleHow}</span></span>
		<Button onclick={() => (asking = true)}>{common().exampleEnd}</Button>
	</div>
{/if}
{#if asking}
	<FormDialog
		title={w().ask}
		how={w().how}
		verb={common().exampleEnd}
		done={() => example.show(false)}
		onclose={() => (asking = false)}
	/>
{/if}

<style>
	.example {
		display: flex;
		align-items: center;
		justify-content: center;
		gap: 1rem;
		min-height: 2.75rem;
		padding: 0.375rem var(--margin);
		background: var(--tint);
	}
	@media (max-width: 719px) {
		.how {
			display: none;
		}
	}
	@media print {
		.example {
			display: none;
		}
	}
</style>
