// The missing paths of one site, and what is done about them.
import { api, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import { toasts } from '../../app/toast.svelte';
import { siteWords as w } from './siteWords';

type Request = Schemas['RedirectPathsInputBody'];
type Redirected = Schemas['RedirectedPaths'];

const firstLimit = 50;
/** The most that the API lists at once. */
const maxLimit = 1000;

export class Site {
	list: Schemas['ListMissingPathsOutputBody'] | undefined = $state.raw();
	error: unknown = $state.raw();
	/** What the last tap has made, until it is undone. */
	last: Redirected | undefined = $state.raw();
	progress = $state('');
	private limit = $state(firstLimit);
	private reads = 0;

	constructor(readonly domain: string) {}

	get path() {
		return { domain: this.domain };
	}

	get canShowMore(): boolean {
		return this.limit < maxLimit;
	}

	async read(): Promise<void> {
		const turn = ++this.reads;
		const params = { path: this.path, query: { limit: this.limit } };
		const { data, error } = await settle(api.GET('/v1/sites/{domain}/missing', { params }));
		if (turn === this.reads) {
			this.list = data ?? this.list;
			this.error = error;
		}
	}

	showMore(): Promise<void> {
		this.limit = Math.min(4 * this.limit, maxLimit);
		return this.read();
	}

	/** Makes redirects, with as many requests as that takes. */
	async redirect(body: Request): Promise<void> {
		const params = { path: this.path, query: { wait: 'edges' as const } };
		let total: Redirected | undefined;
		let failure: unknown;
		for (let goesOn = true; goesOn;) {
			const next: Request = total?.undo ? { ...body, continues: total.undo } : body;
			const { data, error } = await settle(api.POST('/v1/sites/{domain}/redirects', { params, body: next }));
			failure = error;
			goesOn = !!data?.left && data.made > 0;
			// Those that were refused are tried again with each request, so the last one has them all.
			total = data ? { ...data, made: (total?.made ?? 0) + data.made } : total;
			this.progress = total && goesOn ? w().working(total.made, total.left) : '';
		}
		this.last = total;
		if (total?.undo) {
			toasts.show(w().made(total.made), this.undoing(total.undo));
		}
		await this.read();
		this.error = failure ?? this.error;
	}

	/** Returns what takes some redirects back. */
	undoing(undo: string): () => Promise<void> {
		return async () => {
			const params = { path: this.path, query: { wait: 'edges' as const } };
			const { data, error } = await settle(
				api.POST('/v1/sites/{domain}/redirects/undo', { params, body: { undo } }),
			);
			if (data) {
				this.last = undefined;
				toasts.shown.forEach((toast) => toasts.close(toast));
				toasts.show(w().undone(data.removed, data.kept));
				await this.read();
			}
			this.error = error ?? this.error;
		};
	}
}
