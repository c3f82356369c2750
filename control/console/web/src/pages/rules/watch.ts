// Keeps the open filter up to date while its trial runs, or while edges have yet to load it.
import { toasts } from '../../app/toast.svelte';
import { onReturn } from '../../app/visible';
import type { Filter, Rules } from './rules.svelte';
import { rulesWords as w } from './words';

/** The interval between updates, in ms. */
const pollInterval = 2000;

/** Whether no edge has the version in force yet. They load it soon after it was put in force. */
function awaitsEdges({ current, edges }: Filter): boolean {
	return !!current && !edges?.some((edge) => edge.version === current);
}

/** Reads the filter again, and reports if its trial was ended automatically or by someone else. */
async function update(rules: Rules): Promise<void> {
	const trial = rules.filter?.canary;
	const refreshed = await rules.refresh();
	if (!trial || !refreshed || !rules.filter || rules.busy) {
		return;
	}
	if (!rules.filter.canary && rules.filter.current !== trial.version) {
		toasts.show(w().halted(trial.version));
	}
}

/** Watches whichever rules are open, until the returned function is called. */
export function watch(openRules: () => Rules | undefined): () => void {
	const timer = setInterval(() => {
		const rules = openRules();
		if (rules?.filter && !document.hidden && (rules.filter.canary || awaitsEdges(rules.filter))) {
			void update(rules);
		}
	}, pollInterval);
	const stopListening = onReturn(() => {
		const rules = openRules();
		if (rules?.filter) {
			void update(rules);
		}
	});
	return () => {
		clearInterval(timer);
		stopListening();
	};
}
