// The missing paths of one site, and what is done about them.
import { api, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import { toasts } from '../../app/toast.svelte';
import { siteWords as w } from './words';

type Request = Schemas['RedirectPathsInputBody'];
type Redirected = Schemas['RedirectedPaths'];
type Missing = Schemas['MissingPath'];
export type Reason = Schemas['ReasonTotal']['reason'];

export const isReason = (text: string): text is Reason => Object.hasOwn(w().filters, text);

const firstLimit = 50;
/** The most that the API lists at once. */
const maxLimit = 1000;

export class Site {
	list: Schemas['ListMissingPathsOutputBody'] | undefined = $state.raw();
	error: unknown = $state.raw();
	/** What the last tap has made, until it is undone. */
	last: Redirected | undefined = $state.raw();
	progress = $state('');
	/** The reasons that the list was read with; none: all. */
	reasons: Reason[] = $state.raw([]);
	private wanted: Reason[] = [];
	/** The paths whose suggestions are selected. All: also those of the filter that are not listed. */
	private selection: string[] | 'all' = $state.raw([]);
	private limit = $state(firstLimit);
	private reads = 0;

	constructor(
		readonly domain: string,
		private readonly onchange: () => void,
	) {}

	get path() {
		return { domain: this.domain };
	}

	get canShowMore(): boolean {
		return this.limit < maxLimit;
	}

	get tableAddress(): string {
		const query = new URLSearchParams(this.reasons.map((reason) => ['reason', reason]));
		return `/v1/sites/${this.domain}/missing/table?${query}`;
	}

	/** The totals of the suggestions that the filter lets through. */
	private get totals() {
		const isWanted = (reason: Reason) => !this.reasons.length || this.reasons.includes(reason);
		return (this.list?.totals?.reasons ?? []).filter(({ reason }) => reason !== 'none' && isWanted(reason));
	}

	/** How many suggestions the filter lets through. */
	get suggested(): number {
		return this.totals.reduce((sum, { paths }) => sum + paths, 0);
	}

	/** The suggestions that are listed and selected. */
	private get selected() {
		return (this.list?.paths ?? [])
			.filter((missing) => this.isSelected(missing))
			.map(({ path, suggestion }) => ({ from: path, to: suggestion?.to ?? '' }));
	}

	get selectedCount(): number {
		return this.selection === 'all' ? this.suggested : this.selected.length;
	}

	isSelected({ path, suggestion }: Missing): boolean {
		return !!suggestion && (this.selection === 'all' || this.selection.includes(path));
	}

	select({ path }: Missing, on: boolean): void {
		const others = this.selected.map(({ from }) => from).filter((from) => from !== path);
		this.selection = on ? [...others, path] : others;
	}

	/** If all are listed, exactly those are taken, and none that has been requested since. */
	selectAll(): void {
		this.selection = this.list?.more ? 'all' : (this.list?.paths ?? []).map(({ path }) => path);
	}

	selectNone(): void {
		this.selection = [];
	}

	async redirectSelected(): Promise<void> {
		const reasons = this.totals.map(({ reason }) => reason).filter((reason) => reason !== 'none');
		await this.redirect(this.selection === 'all' ? { reasons } : { redirects: this.selected });
		if (!this.error) {
			this.selectNone();
		}
	}

	/** Lists the paths with some reasons. */
	filter(reasons: Reason[]): Promise<void> {
		this.wanted = reasons;
		this.limit = firstLimit;
		this.selectNone();
		return this.read();
	}

	async read(): Promise<void> {
		const turn = ++this.reads;
		const reason = this.wanted;
		const params = { path: this.path, query: { limit: this.limit, totals: true, reason } };
		const { data, error } = await settle(api.GET('/v1/sites/{domain}/missing', { params }));
		if (turn === this.reads) {
			this.error = error;
		}
		if (turn === this.reads && data) {
			if (reason !== this.reasons) {
				this.selectNone(); // What was selected meanwhile belongs to the earlier filter.
			}
			this.list = data;
			this.reasons = reason;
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
			this.onchange();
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
				this.onchange();
				await this.read();
			}
			this.error = error ?? this.error;
		};
	}
}
