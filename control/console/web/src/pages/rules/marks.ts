// The editor's decorations: errors at their position, each explained on a line below, and
// differences from another version.
import { RangeSet, StateEffect, StateField, type EditorState, type Extension, type Range } from '@codemirror/state';
import {
	Decoration,
	EditorView,
	GutterMarker,
	gutterLineClass,
	WidgetType,
	type DecorationSet,
} from '@codemirror/view';
import type { Schemas } from '../../api/client';
import { escapeControls, number } from '../../text/format';
import { changes } from './changes';
import { repairOf, type Mistake } from './mistake';
import { rulesWords as w } from './words';

export interface Marked {
	mistakes: Mistake[];
	matches: Schemas['RuleMatch'][];
	visits: number;
	/** The other version; undefined: differences are not shown. */
	against: string | undefined;
}

export const mark = StateEffect.define<Marked>();

/** An error message below the line, with a button for the suggested replacement, if any. */
class Explained extends WidgetType {
	constructor(readonly mistake: Mistake) {
		super();
	}

	override eq(other: Explained): boolean {
		return other.mistake.message === this.mistake.message;
	}

	override toDOM(view: EditorView): HTMLElement {
		const line = document.createElement('div');
		line.className = 'suodi-mistake';
		const sentence = line.appendChild(document.createElement('p'));
		sentence.textContent = escapeControls(this.mistake.message);
		const way = repairOf(this.mistake);
		if (way) {
			const button = document.createElement('button');
			button.type = 'button';
			button.textContent = way.use;
			button.onclick = () => {
				const above = view.state.doc.lineAt(view.posAtDOM(line));
				const from = above.from + above.text.indexOf(way.text);
				if (from >= above.from) {
					view.dispatch({ changes: { from, to: from + way.text.length, insert: way.use } });
					view.focus();
				}
			};
			sentence.append(' → ', button);
		}
		return line;
	}
}

/** What a rule did, at the right of its first line. */
class Matched extends WidgetType {
	constructor(
		readonly text: string,
		readonly kind: string,
	) {
		super();
	}

	override eq(other: Matched): boolean {
		return other.text === this.text && other.kind === this.kind;
	}

	override toDOM(): HTMLElement {
		const said = document.createElement('span');
		said.className = `suodi-matched ${this.kind}`;
		said.textContent = this.text;
		return said;
	}
}

/** Lines that only the other version has. */
class Gone extends WidgetType {
	constructor(readonly lines: string) {
		super();
	}

	override eq(other: Gone): boolean {
		return other.lines === this.lines;
	}

	override toDOM(): HTMLElement {
		const block = document.createElement('del');
		block.textContent = this.lines || ' ';
		return block;
	}
}

class AddedNumber extends GutterMarker {
	override elementClass = 'suodi-added';
}

const added = Decoration.line({});
const addedNumber = new AddedNumber();

function draw({ doc }: EditorState, { mistakes, matches, visits, against }: Marked): DecorationSet {
	const all: Range<Decoration>[] = [];
	for (const m of matches) {
		if ((m.never || visits || m.total) && m.line <= doc.lines) {
			const text = m.never
				? w().matched.never
				: `${m.example && innerWidth >= 720 ? `${escapeControls(m.example)}  ` : ''}${number(m.visits)}${m.total ? w().matched.total(m.total, m.beyond ?? 0) : ''}`;
			const kind = m.never ? 'never' : m.visits * 2 > visits ? 'most' : '';
			all.push(Decoration.widget({ widget: new Matched(text, kind), side: 1 }).range(doc.line(m.line).to));
		}
	}
	for (const mistake of mistakes) {
		const line = doc.line(Math.min(Math.max(mistake.line, 1), doc.lines));
		const before = Array.from(line.text)
			.slice(0, mistake.column - 1)
			.join('');
		const word = /^("[^"]*"?|[\w.-]+|.)/.exec(line.text.slice(before.length))?.[0].length;
		if (word) {
			all.push(
				Decoration.mark({ class: 'suodi-wrong' }).range(
					line.from + before.length,
					line.from + before.length + word,
				),
			);
		}
		all.push(Decoration.widget({ widget: new Explained(mistake), side: 1, block: true }).range(line.to));
	}
	if (against !== undefined) {
		const found = changes(against, doc.toString());
		for (const n of found.added) {
			all.push(added.range(doc.line(Math.min(n, doc.lines)).from));
		}
		for (const [n, gone] of found.gone) {
			const last = n > doc.lines;
			all.push(
				Decoration.widget({
					widget: new Gone(gone.map(escapeControls).join('\n')),
					side: last ? 2 : -1,
					block: true,
				}).range(last ? doc.length : doc.line(n).from),
			);
		}
	}
	return Decoration.set(all, true);
}

export const marks: Extension = StateField.define<DecorationSet>({
	create: () => Decoration.none,
	update(old, change) {
		const marked = change.effects.find((e) => e.is(mark));
		return marked ? draw(change.state, marked.value as Marked) : old.map(change.changes);
	},
	provide: (field) => [
		EditorView.decorations.from(field),
		gutterLineClass.compute([field], (state) => {
			const at: Range<GutterMarker>[] = [];
			state.field(field).between(0, state.doc.length, (from, _, decoration) => {
				if (decoration === added) {
					at.push(addedNumber.range(from));
				}
			});
			return RangeSet.of(at);
		}),
	],
});
