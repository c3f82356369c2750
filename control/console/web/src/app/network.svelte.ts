// Whether the server can be reached.

/** Interval between attempts to reach it while it is offline, in ms. */
const retryInterval = 3000;

class Network {
	offline: boolean = $state(false);
	/** The server could not be reached, and now can. */
	recovered: boolean = $state(false);
	private timer: ReturnType<typeof setTimeout> | undefined;
	private waiting: (() => void)[] = [];

	constructor() {
		addEventListener('offline', () => this.failed());
		addEventListener('online', () => void this.look());
		if (!navigator.onLine) {
			this.failed();
		}
	}

	answered(): void {
		this.recovered ||= this.offline;
		this.offline = false;
		clearTimeout(this.timer);
		for (const done of this.waiting.splice(0)) {
			done();
		}
	}

	/** Resolves when the server next answers. */
	private back(): Promise<void> {
		return new Promise((done) => this.waiting.push(done));
	}

	/** Loads a part of the console, and once more after the connection has failed. An upgraded server may lack the part. */
	async load<Part>(load: () => Promise<Part>): Promise<Part> {
		try {
			return await load();
		} catch {
			const back = this.back();
			void this.look();
			await back;
			return load();
		}
	}

	failed(): void {
		this.offline = true;
		this.recovered = false;
		clearTimeout(this.timer);
		this.timer = setTimeout(() => void this.look(), retryInterval);
	}

	/** Checks whether the server is back: pages send no requests that would show it. */
	private async look(): Promise<void> {
		const found = await fetch('/healthz').catch(() => undefined);
		if (found?.ok) {
			this.answered();
		} else {
			this.failed();
		}
	}
}

export const network = new Network();
