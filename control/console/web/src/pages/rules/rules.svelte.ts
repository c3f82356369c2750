// A filter's rules in the editor: the stored versions, the draft, the API's checks of it, and
// deployment.
import { api, onceKey, type Problem, type Schemas } from '../../api/client';
import { needsConfirmation, risksOf, statusOf } from '../../api/problem';
import { settle } from '../../api/settle';
import { ifMatch } from '../../api/version';
import { keep, recall } from '../../app/draft';
import { toasts } from '../../app/toast.svelte';
import { mistakesOf, type Mistake } from './mistake';
import { beginning, rulesWords as w } from './words';

export type Filter = Schemas['FilterBody'];
export type Way = 'canary' | 'all' | 'promote' | 'back';

/** Why a version is put in force only when its filter's name is typed. */
export interface Surprise {
	way: Way;
	reasons: string[];
	forecast: Schemas['Forecast'] | undefined;
}

export class Rules {
	filter: Filter | undefined = $state.raw();
	/** The draft; undefined: the filter is not a rule set. */
	text: string | undefined = $state();
	/** The source of the newest version, and of the one in force. */
	newest = $state('');
	inForce: string | undefined = $state.raw();
	mistakes: Mistake[] = $state.raw([]);
	warnings: Mistake[] = $state.raw([]);
	verdict: Schemas['Trial'] | undefined = $state.raw();
	forecast: Schemas['Forecast'] | undefined = $state.raw();
	/** What each rule did to recent visits, and how many there were. */
	matches: Schemas['RuleMatch'][] = $state.raw([]);
	visits = $state(0);
	/** The text that was checked last. */
	checked: string | undefined = $state();
	busy: Way | 'recent' | 'tidy' | '' = $state('');
	error: unknown = $state.raw();
	surprise: Surprise | undefined = $state.raw();
	/** Someone else changed the filter after the draft was started. */
	conflict = $state(false);
	/** The newest version when the draft was started. */
	private base = 0;
	private turn = 0;

	/** taken has the names of the other filters. */
	constructor(
		readonly name: string,
		readonly isNew: boolean,
		private readonly taken: string[],
	) {}

	/** The filter's name. Until they are pushed, new rules can set it in their text. */
	get effectiveName(): string {
		if (this.filter) {
			return this.filter.name;
		}
		const named = this.isNew ? /^name:\s*([a-z][a-z0-9_-]*)\s*$/m.exec(this.text ?? '')?.[1] : undefined;
		return named && !this.taken.includes(named) ? named : this.name;
	}

	get changed(): boolean {
		return this.text !== undefined && this.text !== this.newest;
	}

	get valid(): boolean {
		return this.checked === this.text && !this.mistakes.length;
	}

	/** The text can be deployed: it is a draft, or the newest version, if that was rolled back or never used. */
	get ready(): boolean {
		const newest = this.filter?.newest;
		const used = newest === this.filter?.current || newest === this.filter?.canary?.version;
		return this.valid && !this.conflict && (this.changed || !used);
	}

	private get draftKey(): string {
		return `rules-draft:${this.name}`;
	}

	async open(): Promise<void> {
		const { text, base } = recall(this.draftKey, { text: '', base: 0 });
		if (this.isNew && !this.filter && !this.conflict) {
			// otherwise rules with this name have been pushed
			this.text = text || beginning(this.name);
			return;
		}
		if (!(await this.refresh()) || !this.filter) {
			return;
		}
		const { newest, current } = this.filter;
		const [last, used] = await Promise.all([
			this.source(newest),
			current && current !== newest ? this.source(current) : undefined,
		]);
		this.newest = last ?? '';
		this.inForce = current === newest ? last : used;
		this.base = (text && base) || newest;
		this.conflict = newest > this.base;
		this.text = last === undefined ? undefined : text || last;
	}

	/** Continues from the newest version, with the draft if there is one. */
	async resume(): Promise<void> {
		this.base = 0;
		this.keepDraft();
		await this.open();
	}

	async source(version: number): Promise<string | undefined> {
		const { data } = await settle(
			api.GET('/v1/filters/{name}/versions/{version}/source', {
				params: { path: { name: this.effectiveName, version } },
				parseAs: 'text',
			}),
		);
		return data as string | undefined;
	}

	/** Reloads the filter's state, and its source if someone else has changed it. */
	async refresh(): Promise<boolean> {
		const { data, error } = await settle(
			api.GET('/v1/filters/{name}', { params: { path: { name: this.effectiveName } } }),
		);
		if (data && !this.busy) {
			const before = this.filter;
			this.filter = data;
			if (before && before.current !== data.current) {
				await this.readInForce();
			}
			if (this.text !== undefined && data.newest > this.base) {
				await this.readNewest(data.newest);
			}
		}
		this.error = data ? undefined : error;
		return data !== undefined;
	}

	/** Shows a version that someone else pushed, unless there is a draft. */
	private async readNewest(version: number): Promise<void> {
		const source = this.changed ? undefined : await this.source(version);
		if (source === undefined || this.changed) {
			this.conflict = true;
		} else {
			[this.newest, this.text, this.base] = [source, source, version];
		}
	}

	private async readInForce(): Promise<void> {
		const current = this.filter?.current;
		this.inForce = current ? await this.source(current) : undefined;
	}

	keepDraft(): void {
		keep(this.draftKey, this.changed ? { text: this.text, base: this.base } : undefined);
	}

	async discard(): Promise<void> {
		this.text = this.newest;
		await this.resume();
	}

	/** Checks the draft, and evaluates it for a visit. With recent, also for recent visits. */
	async check(visit: Schemas['TriedVisit'], recent = false): Promise<void> {
		const [source, turn] = [this.text, ++this.turn];
		if (source === undefined) {
			return;
		}
		if (recent) {
			this.busy = 'recent';
		}
		const { data, error } = await settle(
			api.POST('/v1/filters/{name}/check', {
				params: { path: { name: this.effectiveName } },
				body: { source, visit, recent },
			}),
		);
		if (recent) {
			this.busy = '';
		}
		if (turn !== this.turn) {
			return;
		}
		this.error = data ? undefined : error;
		if (data) {
			this.mistakes = mistakesOf(data.errors);
			this.warnings = mistakesOf(data.warnings);
			this.verdict = data.verdict;
			this.forecast = data.forecast ?? (this.checked === source ? this.forecast : undefined);
			this.checked = source;
		}
	}

	/** Counts what each rule does to recent visits. */
	async count(): Promise<void> {
		const source = this.text ?? '';
		const { data } = await settle(
			api.POST('/v1/filters/{name}/check', {
				params: { path: { name: this.effectiveName } },
				body: { source, recent: true },
			}),
		);
		if (data && this.text === source) {
			[this.matches, this.visits] = [data.forecast?.rules ?? [], data.forecast?.visits ?? 0];
		}
	}

	async tidy(): Promise<void> {
		const source = this.text ?? '';
		this.busy = 'tidy';
		const { data } = await settle(
			api.POST('/v1/filters/{name}/check', {
				params: { path: { name: this.effectiveName } },
				body: { source, format: true },
			}),
		);
		this.busy = '';
		if (data?.formatted && this.text === source) {
			this.text = data.formatted;
		}
	}

	/** Deploys or rolls back a version; returns whether that succeeded. Does nothing if the filter is not as
	 * seen: a rollback would go back one version too many if a trial has ended already. confirm is the
	 * filter's name, if the user typed it after a surprise. */
	async go(way: Way, seen = this.filter, confirm?: string): Promise<boolean> {
		this.busy = way;
		this.surprise = undefined;
		const confirmed = confirm ? { confirm } : {};
		const path = { name: this.effectiveName };
		const pushes = way === 'canary' || way === 'all';
		const header = { 'Idempotency-Key': onceKey(), ...ifMatch(seen) };
		const sent = this.text;
		let asked;
		if (way === 'back') {
			asked = api.POST('/v1/filters/{name}/rollback', {
				params: { path, header, query: { strict: true, ...confirmed } },
			});
		} else if (way === 'promote') {
			asked = api.POST('/v1/filters/{name}/promote', {
				params: { path, header, query: { strict: true } },
				body: confirmed,
			});
		} else {
			asked = api.POST('/v1/filters/{name}', {
				params: {
					path,
					header: { ...header, 'Content-Type': 'application/yaml' },
					query: { promote: way, strict: true, ...confirmed },
				},
				headers: { 'Content-Type': 'application/yaml' },
				body: sent ?? '',
				bodySerializer: (body) => body as string,
			});
		}
		const { data, error } = await settle<{ data?: Filter; error?: unknown }>(asked);
		this.busy = '';
		if (statusOf(error) === 412 && !pushes) {
			await this.refresh();
			toasts.show(w().moved(path.name));
			return false;
		}
		if (needsConfirmation(error)) {
			const { detail, errors } = error as Problem;
			const risks = risksOf(error);
			this.surprise = {
				way,
				reasons: risks.length ? risks : [detail ?? ''],
				forecast: (errors?.[0]?.value as Surprise['forecast']) ?? undefined,
			};
			return false;
		}
		this.conflict ||= statusOf(error) === 412;
		this.error = data || statusOf(error) === 412 ? undefined : error;
		if (!data) {
			return false;
		}
		this.filter = data;
		if (way === 'back' && seen?.halted && data.halted) {
			// The first rollback after a halt only says that the trial is over, which this user has seen.
			return this.go(way, data);
		}
		if (pushes) {
			this.newest = sent ?? '';
			this.base = data.newest;
			this.keepDraft();
		}
		await this.readInForce();
		return true;
	}
}
