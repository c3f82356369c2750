// A template ("kit" in the API), the answers to its questions, and what it makes of them.
import { api, onceKey, type Schemas } from '../../api/client';
import { hasError } from '../../api/problem';
import { settle } from '../../api/settle';
import { keep, recall } from '../../app/draft';
import { toField } from '../../text/local';

/** An imported template has its file, which the server does not keep. */
export type Kit = Schemas['Kit'] & { uses?: number; file?: string };
export type Use = Schemas['KitUseBody'];
export type Question = NonNullable<Kit['questions']>[number];
/** The answers by the names of their questions. */
export type Answers = Record<string, string>;

/** A template with everything that the user has entered for it. */
interface Order {
	kit: Kit;
	answers: Answers;
	domain: string;
}

/** The browser keeps earlier answers under this key, by the texts of their questions. */
const storageKey = 'template answers';
/** A week, in ms. */
const week = 7 * 24 * 60 * 60 * 1000;

function defaultAnswer(question: Question): string {
	if (question.type === 'date') {
		// The date is a week from now, so that what precedes it is still to come.
		return toField(new Date(Date.now() + week)).slice(0, 'YYYY-MM-DD'.length);
	}
	return question.default ?? '';
}

function firstAnswer(question: Question, remembered: string | undefined): string {
	if (!question.choices?.length) {
		return remembered ?? defaultAnswer(question);
	}
	const choice = question.choices.find(({ title }) => title === remembered) ?? question.choices[0];
	return choice?.title ?? defaultAnswer(question);
}

/** The answers with which the form of a template begins. */
export function firstAnswers({ questions }: Kit): Answers {
	const remembered = recall<Record<string, string>>(storageKey, {});
	return Object.fromEntries(
		(questions ?? []).map((question) => [question.name ?? '', firstAnswer(question, remembered[question.ask])]),
	);
}

/** Stores the answers to what several of the server's templates ask, since that is about the shop, not the occasion. */
export function rememberAnswers({ kit, answers }: Order, kits: Kit[]): void {
	const builtIn = kits.filter(({ file }) => !file);
	const isCommon = ({ ask }: Question): boolean =>
		builtIn.filter(({ questions }) => questions?.some((question) => question.ask === ask)).length > 1;
	const common = (kit.questions ?? []).filter(isCommon).map(({ ask, name }) => [ask, answers[name ?? '']]);
	keep(storageKey, { ...recall(storageKey, {}), ...Object.fromEntries(common) });
}

function send({ kit, answers, domain }: Order, { dryRun }: { dryRun: boolean }) {
	return settle(
		api.POST('/v1/kit-uses', {
			params: dryRun ? {} : { header: { 'Idempotency-Key': onceKey() } },
			body: {
				...(kit.file ? { file: kit.file } : { kit: kit.name }),
				answers,
				dry_run: dryRun,
				...(domain ? { domain } : {}),
			},
		}),
	);
}

/** Makes the links of a template. */
export const useKit = (order: Order): Promise<{ data?: Use; error?: unknown }> => send(order, { dryRun: false });

/** Asks what a template would make. The server uses examples for missing answers, so wrong answers are left out until
 * it accepts the rest. The error names all of them. */
export async function previewKit(order: Order): Promise<{ data?: Use; error?: unknown }> {
	const answers = { ...order.answers };
	const errors: NonNullable<Schemas['ErrorModel']['errors']> = [];
	for (;;) {
		const { data, error } = await send({ ...order, answers }, { dryRun: true });
		const wrongNames = Object.keys(answers).filter((name) => answers[name] && hasError(error, `answers.${name}`));
		errors.push(...((error as Schemas['ErrorModel'] | undefined)?.errors ?? []));
		if (data || !wrongNames.length) {
			return { data, error: errors.length ? { ...(error ?? {}), errors } : error };
		}
		for (const name of wrongNames) {
			answers[name] = '';
		}
	}
}

/** The number of campaigns, links, groups and weekly posts that a use makes. */
export function thingsIn(use: Use): number {
	let count = use.campaigns?.length ?? 0;
	for (const link of use.links ?? []) {
		count += 1 + (link.live?.slots?.length ?? 0) + (link.week?.entries?.length ?? 0);
	}
	return count;
}
