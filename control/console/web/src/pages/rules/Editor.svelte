<script lang="ts">
	import {
		acceptCompletion,
		autocompletion,
		closeBrackets,
		closeBracketsKeymap,
		completionKeymap,
	} from '@codemirror/autocomplete';
	import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
	import { bracketMatching, indentUnit } from '@codemirror/language';
	import { EditorState } from '@codemirror/state';
	import { drawSelection, EditorView, highlightActiveLine, keymap, lineNumbers } from '@codemirror/view';
	import { untrack } from 'svelte';
	import type { Schemas } from '../../api/client';
	import { colours, completer, ruleSet } from './language';
	import { mark, marks } from './marks';
	import type { Mistake } from './mistake';
	import { theme } from './theme';

	interface Props {
		label: string;
		value: string;
		mistakes: Mistake[];
		/** What each rule did to how many recent visits. */
		matches: Schemas['RuleMatch'][];
		visits: number;
		/** The version that changes are marked against; undefined: no marks. */
		against: string | undefined;
		platforms: { id: string; name: string }[];
	}
	let { label, value = $bindable(), mistakes, matches, visits, against, platforms }: Props = $props();

	let view: EditorView | undefined = $state.raw();

	/** The editor lives in a shadow root, where it may add styles despite the content security policy. */
	function edit(host: HTMLElement) {
		const root = host.attachShadow({ mode: 'open' });
		const made = new EditorView({
			root,
			parent: root,
			state: EditorState.create({
				doc: untrack(() => value),
				extensions: [
					lineNumbers(),
					history(),
					drawSelection(),
					highlightActiveLine(),
					bracketMatching(),
					closeBrackets(),
					indentUnit.of('  '),
					EditorState.tabSize.of(2),
					autocompletion({ override: [completer(() => platforms)], icons: false }),
					keymap.of([
						{ key: 'Tab', run: acceptCompletion },
						...closeBracketsKeymap,
						...completionKeymap,
						...historyKeymap,
						...defaultKeymap,
						indentWithTab,
					]),
					ruleSet,
					colours,
					theme,
					marks,
					EditorView.contentAttributes.of({
						'aria-label': untrack(() => label),
						spellcheck: 'false',
						autocapitalize: 'off',
						tabindex: '0',
					}),
					matchMedia('(max-width: 719px)').matches ? EditorView.lineWrapping : [],
					EditorView.updateListener.of((update) => {
						if (update.docChanged) {
							value = update.state.doc.toString();
						}
					}),
				],
			}),
		});
		view = made;
		return { destroy: () => made.destroy() };
	}

	/** Puts the cursor on a line. */
	export function show(line: number): void {
		if (view && line <= view.state.doc.lines) {
			view.dispatch({
				selection: { anchor: view.state.doc.line(line).from },
				effects: EditorView.scrollIntoView(view.state.doc.line(line).from, { y: 'center' }),
			});
			view.focus();
		}
	}

	$effect(() => {
		const text = value;
		if (view && view.state.doc.toString() !== text) {
			view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text } });
		}
		view?.dispatch({ effects: mark.of({ mistakes, matches, visits, against }) });
	});
</script>

<!-- Keys typed here must not trigger the page's shortcuts. -->
<!-- svelte-ignore a11y_no_static_element_interactions -->
<div class="editor" data-editor use:edit onkeydown={(event) => event.stopPropagation()}></div>

<style>
	.editor {
		min-height: 20rem;
	}
</style>
