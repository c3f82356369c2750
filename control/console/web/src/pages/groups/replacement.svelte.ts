// The replacement of a group's code, from reading the pictures to undoing it.
import { api } from '../../api/client';
import { errorMessage, statusOf } from '../../api/problem';
import { settle } from '../../api/settle';
import { toasts } from '../../app/toast.svelte';
import { dueOf } from '../../subjects/group/groups';
import { replaceWords as w } from '../../subjects/group/replaceWords';
import { fromField, toField } from '../../text/local';
import { put, readCode, show, undo, type Code, type Group, type View } from './replace';

/** A code that was read from a picture, with its expiry as the date field has it. */
export type NewCode = Code & { until: string };

interface Answer {
	data?: View;
	error?: unknown;
	response?: Response;
}

/** With a signed link, these statuses mean that the link is not valid anymore. */
const refusals = [401, 403, 404];

export class Replacement {
	/** The group as the server has it. It is undefined until it is loaded. */
	view: View | undefined = $state.raw();
	/** The codes that wait for the user's confirmation. */
	codes: NewCode[] = $state([]);
	/** The member count as it was typed. */
	members = $state('');
	/** Whether the code is of the "same" group or of "another" one. It is empty until that is known. */
	whose = $state('');
	error = $state('');
	busy = $state(false);
	/** The code has been replaced, which can be undone. */
	done = $state(false);
	/** The group had no code before. */
	wasFirst = $state(false);
	/** The next group that needs a code. */
	nextDue: ReturnType<typeof dueOf>[number] | undefined = $state.raw();
	/** The version of the view. */
	private etag = '';

	constructor(readonly group: Group) {}

	get title(): string {
		const name = this.view?.slot.name ?? '';
		return this.view?.slot.url ? w().title(name) : w().add(name);
	}

	get memberCount(): number | undefined {
		return this.members.trim() === '' ? undefined : Number(this.members);
	}

	async read(): Promise<View | undefined> {
		const answer: Answer = await show(this.group);
		this.accept(answer);
		if (!answer.data && this.group.token && refusals.includes(statusOf(answer.error))) {
			this.error = w().lost;
		}
		return answer.data;
	}

	/** Reads the code in one picture. The server would give further codes to other groups, which this page
	 * is not for. */
	async readPicture(file: File): Promise<void> {
		this.busy = true;
		this.error = '';
		const { code, wrong } = await readCode(this.group, file);
		this.error = wrong ?? '';
		this.codes = code ? [{ ...code, until: toField(code.ends) }] : [];
		this.whose = this.view?.slot.few ? '' : 'same';
		this.busy = false;
	}

	async confirm(): Promise<void> {
		this.busy = true;
		this.wasFirst = !this.view?.slot.url;
		const answer = await this.putUnlessReplaced();
		this.busy = false;
		if (!answer) {
			this.codes = [];
			this.error = w().changed;
			return;
		}
		this.accept(answer);
		if (!answer.data) {
			return;
		}
		this.done = true;
		this.codes = [];
		this.members = '';
		if (!this.group.token) {
			await this.findNextDue();
		}
	}

	async undo(): Promise<void> {
		this.busy = true;
		const answer: Answer = await undo(this.group, this.etag);
		this.busy = false;
		this.accept(answer);
		if (answer.data) {
			this.done = false;
			toasts.show(this.wasFirst ? w().removed : w().undone);
		}
	}

	/** Takes on the view or the error of an answer. */
	private accept({ data, error, response }: Answer): void {
		this.error = data ? '' : errorMessage(error);
		if (data) {
			this.view = data;
			this.etag = response?.headers.get('ETag') ?? '';
		}
	}

	/** Stores the codes. Returns undefined if somebody else has replaced this group's code meanwhile. */
	private async putUnlessReplaced(): Promise<Answer | undefined> {
		const answer = await this.put();
		if (statusOf(answer.error) !== 412) {
			return answer;
		}
		// The version is that of the whole live code, so the change may have been to another of its groups.
		const knownURL = this.view?.slot.url;
		const latest = await this.read();
		return latest?.slot.url === knownURL ? this.put() : undefined;
	}

	private put(): Promise<Answer> {
		const codes = this.codes.map(({ url, until }) => {
			const ends = fromField(until);
			return ends ? { url, ends } : { url };
		});
		return put(this.group, this.etag, {
			codes,
			...(this.memberCount === undefined ? {} : { members: this.memberCount }),
			...(this.whose === 'another' ? { another: true } : {}),
		});
	}

	/** Prefers another group of the same live code. */
	private async findNextDue(): Promise<void> {
		const { data } = await settle(api.GET('/v1/live-codes'));
		const isOwn = ({ domain, slug }: { domain: string; slug: string }): boolean =>
			domain === this.group.domain && slug === this.group.slug;
		const due = dueOf(data?.live_codes ?? []).filter(
			({ code, slot }) => !slot.crowded && (!isOwn(code) || slot.id !== this.group.slot),
		);
		this.nextDue = due.find(({ code }) => isOwn(code)) ?? due[0];
	}
}
