// The router. The address holds the whole state of a view, so that it can be bookmarked and
// shared.

class Route {
	path: string = $state(location.pathname);
	query: URLSearchParams = $state.raw(new URLSearchParams(location.search));
	/** The page was reached with the browser's back or forward button, and is shown as it was left. */
	returned: boolean = false;
	/** What it was read from. */
	private href = location.href;
	/** How many panels cover the page. Each has an entry in the browser's history, whose state is its number. */
	private covers = 0;
	private uncovering: ReturnType<typeof setTimeout> | undefined;
	/** The browser is on its way back from closed panels' entries. */
	private leaving = false;

	constructor() {
		addEventListener('popstate', () => {
			if (this.leaving || (this.covered < this.covers && location.pathname === this.path)) {
				// only a panel closes
				history.replaceState(history.state, '', this.href);
			}
			if (this.leaving && this.covered < this.covers) {
				// a panel has opened meanwhile, and stays
				history.pushState({ cover: this.covers }, '');
			}
			this.leaving = false;
			if (location.href !== this.href) {
				this.returned = true;
				this.read();
			}
		});
		document.addEventListener('click', (event) => this.follow(event));
	}

	private get covered(): number {
		return (history.state as { cover?: number } | null)?.cover ?? 0;
	}

	/** Lets the browser's back button close a panel. Returns what to call when it is closed. */
	cover(close: () => void): () => void {
		const number = ++this.covers;
		if (this.covered < number) {
			// otherwise the entry of a panel that has just been closed
			history.pushState({ cover: number }, '');
		}
		const back = () => this.covered < number && close();
		addEventListener('popstate', back);
		return () => {
			removeEventListener('popstate', back);
			this.covers--;
			clearTimeout(this.uncovering);
			// Another panel or page often follows at once, and takes over the entry.
			this.uncovering = setTimeout(() => {
				if (this.covered > this.covers) {
					this.leaving = true;
					history.go(this.covers - this.covered);
				}
			}, 300);
		};
	}

	private read(): void {
		this.href = location.href;
		this.path = location.pathname;
		this.query = new URLSearchParams(location.search);
	}

	/** Opens another address. With replace, the current one leaves the browser's history. */
	go(address: string, how: { replace?: boolean } = {}): void {
		const before = location.pathname;
		const stays = new URL(address, location.href).pathname === before && (how.replace || this.covers); // and so do its panels
		this.returned = false;
		history[how.replace || this.covered ? 'replaceState' : 'pushState'](stays ? history.state : null, '', address);
		this.read();
		if (location.pathname !== before) {
			scrollTo(0, 0);
		}
	}

	/** Sets query parameters, each to one value or several; empty ones are removed. */
	set(changes: Record<string, string | string[]>): void {
		this.go(this.addressWith(changes), { replace: true });
	}

	/** Like set, but as a step that the browser's back button takes back. */
	push(changes: Record<string, string | string[]>): void {
		this.go(this.addressWith(changes));
	}

	private addressWith(changes: Record<string, string | string[]>): string {
		const query = new URLSearchParams(this.query);
		for (const [name, values] of Object.entries(changes)) {
			query.delete(name);
			for (const value of [values].flat().filter(Boolean)) {
				query.append(name, value);
			}
		}
		const text = query.toString();
		return this.path + (text ? `?${text}` : '');
	}

	/** Opens links within the console without loading the document again. */
	private follow(event: MouseEvent): void {
		const link = (event.target as Element | null)?.closest?.('a');
		const plain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey;
		if (!link || event.defaultPrevented || !plain || link.target || link.hasAttribute('download')) {
			return;
		}
		const to = new URL(link.href);
		if (to.origin !== location.origin || /^\/(v1|docs|openapi)/.test(to.pathname)) {
			return;
		}
		event.preventDefault();
		const before = this.path;
		this.go(to.pathname + to.search);
		if (this.path !== before) {
			document.getElementById('main')?.focus({ preventScroll: true }); // the link may be gone
		}
	}
}

export const route = new Route();

/** The address of a link's page. */
export const linkPath = (domain: string, slug: string): string => `/links/${domain}/${encodeURIComponent(slug)}`;

/** The address of a site's page. */
export const sitePath = (domain: string): string => `/sites/${domain}`;
