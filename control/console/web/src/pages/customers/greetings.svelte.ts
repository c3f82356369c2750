// Writing to a tier's customers one by one takes many trips to a chat app, and a phone reloads the page meanwhile. So
// what has been done is kept on this device, with the names and numbers that it needs, until the person ends it.
import { keepWork, recallWork } from '../../app/draft';
import { session } from '../../app/session.svelte';
import { contactOf, restoreContacts, type Contact } from './ids';
import type { Tier } from './words';

interface Round {
	/** The short link's slug, and the message if it was edited. */
	slug?: string;
	text?: string | undefined;
	/** The customers whose message was copied. */
	copied: string[];
	contacts: Record<string, Contact>;
}

const workName = (domain: string, tier: Tier): string => `${session.me?.id} greetings ${domain} ${tier}`;

/** How many messages of a round that has not been ended were copied. It is undefined if there is none, or if only its
 * link or message was chosen: that is kept, but nobody has begun to write. */
export function copiedIn(domain: string, tier: Tier): number | undefined {
	const round = recallWork<Round>(workName(domain, tier));
	const hasBegun = round && (round.copied.length > 0 || Object.keys(round.contacts).length > 0);
	return hasBegun ? round.copied.length : undefined;
}

export class Greetings {
	round: Round | undefined = $state.raw();
	readonly #name: string;

	constructor(domain: string, tier: Tier) {
		this.#name = workName(domain, tier);
		this.round = recallWork<Round>(this.#name);
		restoreContacts(this.round?.contacts ?? {});
	}

	/** Changes the round, which begins if there is none. */
	change(part: Partial<Round>): void {
		this.round = { copied: [], contacts: {}, ...this.round, ...part };
		keepWork(this.#name, this.round);
	}

	/** Keeps what this page knows of some customers, if that is more than was kept. */
	keepContacts(ids: string[]): void {
		const known = ids.flatMap((id) => {
			const contact = contactOf(id);
			return contact ? [[id, contact] as const] : [];
		});
		const contacts = { ...this.round?.contacts, ...Object.fromEntries(known) };
		if (JSON.stringify(contacts) !== JSON.stringify(this.round?.contacts ?? {})) {
			this.change({ contacts });
		}
	}

	tick(id: string, copied: boolean): void {
		const others = (this.round?.copied ?? []).filter((one) => one !== id);
		this.change({ copied: copied ? [...others, id] : others });
	}

	end(): void {
		this.round = undefined;
		keepWork(this.#name, undefined);
	}
}
