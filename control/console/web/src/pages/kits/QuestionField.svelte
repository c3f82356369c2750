<script lang="ts">
	import { fieldError, hasError } from '../../api/problem';
	import Choice from '../../parts/Choice.svelte';
	import Field from '../../parts/Field.svelte';
	import { nameOf, type LiveCode } from '../../subjects/group/groups';
	import type { Question } from './kit';
	import { kitWords as w } from './words';

	/** The field for one question of a template. */
	interface Props {
		question: Question;
		answer: string;
		/** The live codes to which people can be sent, instead of to a new group. */
		codes: LiveCode[];
		/** The error of the whole form. */
		error: unknown;
	}
	let { question, answer = $bindable(), codes, error }: Props = $props();

	const inputModes: Partial<Record<string, 'numeric' | 'url'>> = { number: 'numeric', url: 'url' };

	const [label = '', ...helpLines] = $derived(question.ask.split('\n'));
	const ownError = $derived.by(() => {
		const path = `answers.${question.name ?? ''}`;
		if (!hasError(error, path)) {
			return undefined;
		}
		return answer.trim() ? fieldError(error, path) : w().missing;
	});
</script>

{#if question.type === 'group'}
	{#if codes.length}
		{@const options = codes.map((code): [string, string] => [code.slug, nameOf(code)])}
		<Choice {label} options={[['', w().newGroup], ...options]} bind:value={answer} />
	{/if}
{:else if question.choices?.length}
	{@const options = question.choices.map(({ title }): [string, string] => [title ?? '', title ?? ''])}
	<Choice {label} {options} bind:value={answer} />
{:else}
	<Field
		{label}
		help={helpLines.join(' ') || (question.type === 'list' ? w().many : undefined)}
		placeholder={question.example}
		error={ownError}
		type={question.type === 'date' ? 'date' : 'text'}
		inputmode={inputModes[question.type ?? '']}
		bind:value={answer}
	/>
{/if}
