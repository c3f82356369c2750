// The import of a file: first a preview, then the import. An import that stopped is resumed under
// the same id, so no row is imported twice. With another choice it is another import, which needs an id
// of its own; for that, links that were imported before are unchanged.
import { api, onceKey, type Schemas } from '../../api/client';
import { statusOf } from '../../api/problem';
import { settle } from '../../api/settle';

export type Import = Schemas['ImportJob'];

export interface Choice {
	/** The domain for all links; empty: as in the file. */
	domain: string;
	conflict: 'fail' | 'skip' | 'update';
	/** The field of each column that was matched by hand; -: none. */
	map: Record<string, string>;
	/** A template for what the file lacks; empty: none. */
	template: string;
	/** For new links, besides those in the file. */
	tags: string[];
	/** For domains of other services, the domain where their links get twins. */
	twins: Record<string, string>;
}

/** Interval between progress requests, in ms. */
const pollInterval = 500;

export class Job {
	/** The result of the dry run. */
	preview: Import | undefined = $state.raw();
	/** The result of the import. */
	result: Import | undefined = $state.raw();
	/** An earlier import of the same file that stopped. */
	earlier: Import | undefined = $state.raw();
	/** Links on domains of other services, as the previews found them. */
	elsewhere: NonNullable<Import['elsewhere']> = $state.raw([]);
	progress: Import | undefined = $state.raw();
	busy: 'look' | 'import' | 'compare' | '' = $state('');
	error: unknown = $state.raw();
	private hash: string | undefined;
	private id = onceKey();
	/** The choice of the last run, as text. */
	private ran: string | undefined;
	private turn = 0;

	constructor(readonly file: File) {}

	async look(choice: Choice): Promise<void> {
		const turn = ++this.turn;
		this.busy = 'look';
		if (this.ran !== undefined && this.ran !== JSON.stringify(choice)) {
			this.earlier = undefined;
		}
		const answer = await this.send(choice, true, onceKey());
		if (turn !== this.turn) {
			return;
		}
		this.busy = '';
		this.preview = answer.data;
		const known = this.elsewhere.map((one) => one.domain);
		this.elsewhere = [
			...this.elsewhere,
			...(answer.data?.elsewhere ?? []).filter((one) => !known.includes(one.domain)),
		];
		this.error = answer.error;
		if (this.hash === undefined && answer.data?.hash) {
			this.hash = answer.data.hash;
			const { data } = await settle(
				api.GET('/v1/imports', { params: { query: { hash: this.hash, status: 'stopped' } } }),
			);
			this.earlier = data?.imports?.find((one) => !one.dry_run);
		}
	}

	/** Imports the file, or resumes an import that stopped. */
	async run(choice: Choice, earlier?: Import): Promise<void> {
		const chosen = JSON.stringify(choice);
		this.busy = 'import';
		this.id = earlier?.id ?? (this.ran === chosen ? this.id : onceKey());
		this.ran = chosen;
		const answer = await this.send(choice, false, this.id);
		const stored = answer.data
			? undefined
			: (await settle(api.GET('/v1/imports/{id}', { params: { path: { id: this.id } } }))).data;
		if (earlier && statusOf(answer.error) === 409 && stored?.updated_at === earlier.updated_at) {
			this.ran = undefined; // it was begun with another choice
			return this.run(choice);
		}
		this.busy = '';
		this.result = answer.data ?? this.result;
		this.error = answer.error;
		this.earlier = stored?.status === 'stopped' ? stored : this.earlier;
	}

	/** Compares where each link leads on the old service and on an edge. If it is stopped, the results
	 * so far are kept. */
	async compare(choice: Choice, old: string): Promise<void> {
		this.busy = 'compare';
		this.error = undefined;
		this.id = onceKey();
		const answer = await this.send(choice, true, this.id, old);
		const { data } = answer.data
			? answer
			: await settle(api.GET('/v1/imports/{id}', { params: { path: { id: this.id } } }));
		this.busy = '';
		this.result = data?.status === 'done' || data?.status === 'stopped' ? data : undefined;
		this.error = this.result ? undefined : answer.error;
	}

	async stop(): Promise<void> {
		await settle(api.DELETE('/v1/imports/{id}', { params: { path: { id: this.id } } }));
	}

	private async send(
		{ domain, conflict, twins, map, template, tags }: Choice,
		dry_run: boolean,
		id: string,
		compare?: string,
	): Promise<{ data?: Import | undefined; error?: unknown }> {
		this.progress = undefined;
		const timer = setInterval(() => void this.ask(id), pollInterval);
		const domains = domain
			? [domain]
			: Object.entries(twins).flatMap(([from, to]) => (to ? [`${from}=${to}`] : []));
		const query = {
			id,
			dry_run,
			name: this.file.name.slice(0, 200),
			on_conflict: conflict,
			...(dry_run ? { columns: true } : {}),
			map: Object.entries(map).map(([column, field]) => `${column}=${field}`),
			...(template ? { template } : {}),
			...(tags.length ? { tag: tags } : {}),
			...(domains.length ? { domain: domains } : {}),
			...(this.hash && !dry_run ? { hash: this.hash } : {}),
			...(compare ? { compare } : {}),
		};
		const answer = await settle(
			api.POST('/v1/imports', {
				params: { query },
				headers: { 'Content-Type': 'application/octet-stream' },
				body: this.file as unknown as string,
				bodySerializer: (body) => body as unknown as Blob,
			}),
		);
		clearInterval(timer);
		return answer;
	}

	/** Reads the progress. The server may not know the import yet. */
	private async ask(id: string): Promise<void> {
		const { data } = await settle(api.GET('/v1/imports/{id}', { params: { path: { id } } }));
		this.progress = data ?? this.progress;
	}
}
