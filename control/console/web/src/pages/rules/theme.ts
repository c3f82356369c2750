// The editor's theme, with the page's colours and fonts.
import { EditorView } from '@codemirror/view';

const mono = 'ui-monospace, SFMono-Regular, Menlo, Consolas, "DejaVu Sans Mono", "Liberation Mono", monospace';

export const theme = EditorView.theme({
	'&': { backgroundColor: 'transparent', color: 'var(--ink)', fontSize: '13px', minHeight: '20rem' },
	'&.cm-focused': { outline: 'none' },
	'.cm-scroller': { fontFamily: mono, lineHeight: '23px', overflow: 'auto' },
	'.cm-content': { padding: '10px 0', caretColor: 'var(--ink)', minHeight: '20rem' },
	'.cm-line': { padding: '0 12px 0 12px' },
	'.cm-cursor': { borderLeftColor: 'var(--ink)', borderLeftWidth: '2px' },
	'.cm-gutters': { backgroundColor: 'transparent', border: 'none', color: 'var(--soft)' },
	'.cm-lineNumbers .cm-gutterElement': {
		minWidth: '32px',
		padding: '0 2px 0 8px',
		borderLeft: '3px solid transparent',
	},
	'.cm-lineNumbers .cm-gutterElement.suodi-added': { borderLeftColor: 'var(--accent)' },
	'.cm-activeLine': { backgroundColor: 'var(--sunk)' },
	'&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground': {
		backgroundColor: 'var(--glow) !important',
	},
	'&.cm-focused .cm-matchingBracket': { backgroundColor: 'var(--tint)', color: 'inherit' },
	'.suodi-wrong': {
		backgroundColor: 'var(--bad-ground)',
		textDecoration: 'underline wavy var(--bad) 1.5px',
		textUnderlineOffset: '4px',
	},
	// Padding instead of margins, which the editor does not measure.
	'.suodi-mistake': { padding: '4px 12px' },
	'.suodi-mistake > p': {
		margin: '0',
		padding: '4px 12px',
		borderLeft: '3px solid var(--bad)',
		backgroundColor: 'var(--bad-ground)',
		fontFamily: 'var(--family)',
		fontSize: '13px',
		lineHeight: '20px',
		whiteSpace: 'normal',
	},
	'.suodi-mistake button': {
		padding: '0',
		border: '0',
		background: 'none',
		color: 'inherit',
		font: 'inherit',
		textDecoration: 'underline',
		textUnderlineOffset: '3px',
		cursor: 'pointer',
	},
	'.suodi-matched': {
		float: 'right',
		marginLeft: '16px',
		color: 'var(--soft)',
		fontFamily: 'var(--family)',
		fontSize: '12px',
	},
	'.suodi-matched.never': { color: 'var(--warn)' },
	'.suodi-matched.most': { color: 'var(--bad)', fontWeight: '650' },
	del: { display: 'block', padding: '0 12px', color: 'var(--soft)', whiteSpace: 'pre-wrap' },
	'.cm-tooltip': {
		border: '1px solid var(--edge)',
		borderRadius: '8px',
		backgroundColor: 'var(--card)',
		boxShadow: 'var(--floating)',
		overflow: 'hidden',
	},
	'.cm-tooltip.cm-tooltip-autocomplete > ul': { padding: '4px', fontFamily: 'var(--family)', maxHeight: '16rem' },
	'.cm-tooltip.cm-tooltip-autocomplete > ul > li': {
		display: 'flex',
		gap: '16px',
		alignItems: 'center',
		minHeight: '32px',
		padding: '0 10px',
		borderRadius: '6px',
		lineHeight: '20px',
		color: 'var(--ink)',
	},
	'.cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]': {
		backgroundColor: 'var(--tint)',
		color: 'var(--ink)',
	},
	'.cm-completionLabel': { minWidth: '3.5rem' },
	'.cm-completionMatchedText': { textDecoration: 'none', fontWeight: '650' },
	'.cm-completionDetail': { marginLeft: '0', fontStyle: 'normal', color: 'var(--soft)' },
});
