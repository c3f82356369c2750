/** How long a finger rests on something to select it, in ms, as elsewhere on phones. */
const long = 500;

/** Calls held when a finger rests on an element. The click that may follow does nothing. */
export const hold =
	(held: () => void) =>
	(element: HTMLElement): (() => void) => {
		const listening = new AbortController();
		const on = <K extends keyof HTMLElementEventMap>(
			kind: K,
			listen: (event: HTMLElementEventMap[K]) => void,
			capture = false,
		) => element.addEventListener(kind, listen, { capture, signal: listening.signal });
		let timer: ReturnType<typeof setTimeout> | undefined;
		let finger = false;
		let done = false;
		const stop = () => clearTimeout(timer);
		const act = () => {
			stop();
			if (!done) {
				done = true;
				held();
			}
		};
		on('pointerdown', (event) => {
			stop();
			[finger, done] = [event.pointerType === 'touch', false];
			timer = finger ? setTimeout(act, long) : undefined;
		});
		on('pointerup', stop);
		on('pointercancel', stop); // the page scrolls
		on('contextmenu', (event) => {
			if (finger) {
				// Android would offer to open the link
				event.preventDefault();
				act();
			}
		});
		on(
			'click',
			(event) => {
				if (done) {
					done = false;
					event.preventDefault();
					event.stopPropagation();
				}
			},
			true,
		);
		return () => {
			stop();
			listening.abort();
		};
	};
