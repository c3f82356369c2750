// A table of orders that is about to be imported, with the answers to what it leaves open.
import { errorMessage } from '../../api/problem';
import { usual } from './ids';
import { peopleIn, readHeader, redact, send, type Field, type Plan, type Query } from './orders';
import type { Sheet } from './table';

export class Preview {
	/** The numbers of the columns that were chosen for fields, from 1; empty: none. */
	chosen: Partial<Record<Field, string>> = $state({});
	/** What unknown states mean, by their text; empty: nobody has said. */
	states: Record<string, string> = $state({});
	answers = $state({ currency: '', decimal: '', dates: '', day: '', rows: '' });
	reading = $state(usual());

	/** What the server makes of the header, and of the whole table. */
	header: Plan | undefined = $state.raw();
	plan: Plan | undefined = $state.raw();
	people: string[] = $state.raw([]);
	problem = $state('');

	/** The table as it is sent, and what it was made for: hashing a long one again takes seconds. */
	#body = { text: '', madeFor: '' };
	/** What the plan or the problem is the answer to. */
	#answered = $state('');

	constructor(
		readonly sheet: Sheet,
		readonly file: string,
		readonly domain: string,
	) {}

	get #query(): Query {
		const currency = this.answers.currency.trim().toUpperCase();
		const answers = { ...this.answers, currency: currency.length === 3 ? currency : '', domain: this.domain };
		const states = Object.entries(this.states).filter(([, meaning]) => meaning);
		return {
			...Object.fromEntries(Object.entries(answers).filter(([, value]) => value)),
			column: Object.entries(this.chosen).map((choice) => choice.join('=')),
			state: states.map((state) => state.join('=')),
		};
	}

	/** Changes with everything that the plan depends on. */
	get question(): string {
		return JSON.stringify([this.#query, this.reading]);
	}

	/** Whether what is shown is what importing would do. */
	get isCurrent(): boolean {
		return this.#answered === this.question;
	}

	/** Chooses a field's column, which another field then no longer has. */
	choose(field: Field, column: string): void {
		const others = Object.entries(this.chosen).filter(([, taken]) => !column || taken !== column);
		this.chosen = { ...Object.fromEntries(others), [field]: column };
	}

	async refresh(): Promise<void> {
		const [question, query, reading] = [this.question, this.#query, { ...this.reading }];
		let header = this.header;
		let plan: Plan | undefined;
		let problem = '';
		let body = this.#body;
		try {
			header = await readHeader(this.sheet, query);
			const madeFor = JSON.stringify([header.columns, reading]);
			if (madeFor !== body.madeFor) {
				body = { text: await redact(this.sheet, header, this.domain, reading), madeFor };
			}
			plan = await send(body.text, { ...query, dry_run: true });
		} catch (error) {
			problem = errorMessage(error);
		}
		if (question !== this.question) {
			return;
		}
		this.#body = body;
		this.#answered = question;
		this.header = header;
		this.people = header ? peopleIn(this.sheet, header) : [];
		this.plan = plan;
		this.problem = problem;
		for (const { text } of plan?.unknown_states ?? []) {
			this.states[text] ??= '';
		}
	}

	store(): Promise<Plan> {
		return send(this.#body.text, { ...this.#query, file: this.file.slice(0, 100) });
	}
}
