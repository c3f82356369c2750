// The people of an installation, their invitations, and what an owner can do about them.
import { api, type Schemas } from '../../../api/client';
import { settle } from '../../../api/settle';
import { toasts } from '../../../app/toast.svelte';
import { isClosed, type LiveCode } from '../../../subjects/group/groups';
import { escapeControls } from '../../../text/format';
import { peopleWords as w } from './words';

export type User = Schemas['UserBody'];
export type Invitation = Schemas['InvitationBody'];

/** A link that was just made for somebody who is in the list. */
interface FreshLink {
	title: string;
	explanation: string;
	invitation: Schemas['NewInvitationBody'];
}

/** Returns the number of links for each person's id, or for each space's name. */
async function countLinksBy(of: 'person' | 'space'): Promise<Record<string, number>> {
	const { data } = await settle(api.GET('/v1/links/values', { params: { query: { of, limit: 1000 } } }));
	return Object.fromEntries((data?.values ?? []).map(({ value, links }) => [value, links]));
}

/** Returns when each user last used any of their sessions. */
function lastUses(sessions: { user?: string; last_used_at?: string; created_at?: string }[]): Record<string, string> {
	const latest: Record<string, string> = {};
	for (const { user, last_used_at, created_at } of sessions) {
		const usedAt = last_used_at ?? created_at ?? '';
		if (user && usedAt > (latest[user] ?? '')) {
			latest[user] = usedAt;
		}
	}
	return latest;
}

export class Directory {
	/** The users are undefined until they are loaded. */
	users: User[] | undefined = $state.raw();
	formerUsers: User[] = $state.raw([]);
	invitations: Invitation[] = $state.raw([]);
	/** When users last used Suodi, by id. */
	lastSeen: Record<string, string> = $state.raw({});
	linksByPerson: Record<string, number> = $state.raw({});
	linksBySpace: Record<string, number> = $state.raw({});
	/** The live codes for which somebody can be given a role. */
	codes: LiveCode[] = $state.raw([]);
	/** Where the next page of users begins, if there is one. */
	cursor: string | undefined = $state();
	search = $state('');
	freshLink: FreshLink | undefined = $state.raw();
	error: unknown = $state.raw();
	/** Counts the readings, so that the answer to an earlier search is dropped. */
	private turn = 0;

	private get searchQuery(): { q?: string } {
		const q = this.search.trim();
		return q ? { q } : {};
	}

	async read(): Promise<void> {
		const turn = ++this.turn;
		const [current, former, invited, sessions, live] = await Promise.all([
			settle(api.GET('/v1/users', { params: { query: this.searchQuery } })),
			settle(api.GET('/v1/users', { params: { query: { left: true, limit: 100, ...this.searchQuery } } })),
			settle(api.GET('/v1/invitations')),
			settle(api.GET('/v1/sessions')),
			settle(api.GET('/v1/live-codes')),
		]);
		if (turn !== this.turn) {
			return;
		}
		this.users = current.data?.users ?? this.users;
		this.cursor = current.data?.next_cursor;
		this.formerUsers = former.data?.users ?? this.formerUsers;
		this.invitations = invited.data?.invitations ?? this.invitations;
		this.lastSeen = lastUses(sessions.data?.sessions ?? []);
		this.codes = live.data?.live_codes?.filter((code) => !isClosed(code)) ?? this.codes;
		this.error = current.error ?? invited.error;
	}

	async readNextPage(): Promise<void> {
		const query = { ...(this.cursor ? { cursor: this.cursor } : {}), ...this.searchQuery };
		const { data, error } = await settle(api.GET('/v1/users', { params: { query } }));
		this.users = [...(this.users ?? []), ...(data?.users ?? [])];
		this.cursor = data?.next_cursor;
		this.error = error;
	}

	async countLinks(): Promise<void> {
		this.linksByPerson = await countLinksBy('person');
		this.linksBySpace = await countLinksBy('space');
	}

	/** The number of somebody's links, with those that colleagues left them. */
	linkCount(id: string): number {
		const predecessors = this.formerUsers.filter((user) => user.heir === id);
		return predecessors.reduce((sum, user) => sum + this.linkCount(user.id), this.linksByPerson[id] ?? 0);
	}

	/** The name of the colleague who got the links of a former user. */
	heirName({ heir }: User): string | undefined {
		return [...(this.users ?? []), ...this.formerUsers].find((user) => user.id === heir)?.name;
	}

	/** Makes a link with which a user can choose a new password. */
	async inviteAgain(user: User): Promise<void> {
		const { data, error } = await settle(api.POST('/v1/invitations', { body: { user: user.id } }));
		this.error = error;
		if (data) {
			const name = escapeControls(user.name);
			this.freshLink = { title: w().newWay(name), explanation: w().againHow(name), invitation: data };
			await this.read();
		}
	}

	/** Vouches that the address that a user has entered is theirs. */
	async confirmAddress({ id, address = '' }: User): Promise<void> {
		const { error } = await settle(api.PATCH('/v1/users/{id}', { params: { path: { id } }, body: { address } }));
		await this.read();
		this.error = error ?? this.error;
	}

	async withdraw(invitation: Invitation): Promise<void> {
		await this.deleteInvitation(invitation);
		if (!this.error) {
			toasts.show(w().tookBack);
		}
		await this.read();
	}

	/** Replaces an invitation whose link was lost, because links are shown only once. */
	async replace(invitation: Invitation): Promise<void> {
		const { user, role, name, address } = invitation;
		const newcomer = { ...role, ...(name ? { name } : {}), ...(address ? { address } : {}) };
		const { data, error } = await settle(api.POST('/v1/invitations', { body: user ? { user } : newcomer }));
		if (data) {
			this.freshLink = { title: w().invite.ready, explanation: '', invitation: data };
			await this.deleteInvitation(invitation);
		}
		await this.read();
		this.error = error ?? this.error;
	}

	private async deleteInvitation({ id }: Invitation): Promise<void> {
		const { error } = await settle(api.DELETE('/v1/invitations/{id}', { params: { path: { id } } }));
		this.error = error;
	}
}
