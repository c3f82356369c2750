// Keyboard shortcuts on every page: c creates a link, / and f search.
import { saveOnEnter } from './enter';
import { route } from './route.svelte';

const typing = (target: EventTarget | null): boolean =>
	target instanceof HTMLElement && (target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName));

export function listen(): void {
	addEventListener('keydown', saveOnEnter); // On the window, it comes after the fields' own handlers.
	document.addEventListener('keydown', (event) => {
		if (
			event.defaultPrevented ||
			event.metaKey ||
			event.ctrlKey ||
			event.altKey ||
			typing(event.target) ||
			document.querySelector('dialog[open]')
		) {
			return;
		}
		const search = document.querySelector<HTMLInputElement>(event.key === 'f' ? '[data-key=f]' : '[data-key="/"]');
		switch (event.key) {
			case 'c':
				event.preventDefault();
				route.go('/new');
				break;
			case 'f':
			case '/':
				if (search) {
					event.preventDefault();
					search.focus();
				}
		}
	});
}
