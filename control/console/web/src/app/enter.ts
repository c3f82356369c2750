// Enter saves, in every form and dialog. Where it begins a new line, Ctrl+Enter or ⌘+Enter does.

/** Inputs in which Enter has a meaning of its own. */
const otherInputs = ['search', 'file', 'color', 'button', 'submit'];

/** Whether a key asks to save what is typed. While an input method composes, Enter chooses its characters. */
function asksToSave(event: KeyboardEvent): boolean {
	const field = event.target;
	// Safari ends the composition before it reports the key, and then gives it this code.
	const composing = event.isComposing || event.keyCode === 229;
	if (event.key !== 'Enter' || event.defaultPrevented || composing) {
		return false;
	}
	if (field instanceof HTMLTextAreaElement) {
		return event.ctrlKey || event.metaKey || field.hasAttribute('data-one-line');
	}
	// Browsers do it themselves for the inputs of a form.
	return field instanceof HTMLInputElement && !field.form && !otherInputs.includes(field.type);
}

/** Sends the form in which Enter was pressed, or presses the main button of its dialog. */
export function saveOnEnter(event: KeyboardEvent): void {
	if (!asksToSave(event)) {
		return;
	}
	const field = event.target as HTMLInputElement | HTMLTextAreaElement;
	const scope = field.closest('form, dialog');
	if (!scope) {
		return;
	}
	event.preventDefault();
	if (event.repeat) {
		return;
	}
	field.dispatchEvent(new Event('change', { bubbles: true })); // Fields complete their values then.
	// The button is pressed rather than the form sent, because it knows whether it is disabled or busy.
	const button =
		scope instanceof HTMLFormElement
			? [...scope.elements].find((element) => element.matches('[type=submit]'))
			: scope.querySelector(':scope > div > footer > button.main');
	(button as HTMLElement | null | undefined)?.click();
}
