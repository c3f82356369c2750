// The signed-in user. The session itself is in a cookie that scripts cannot read; what the user may
// do decides what is shown.
import { api, type Link, type Schemas } from '../api/client';
import { errorMessage, statusOf } from '../api/problem';
import { settle } from '../api/settle';
import type { operations } from '../generated/api';
import { common } from '../text/common';
import { language } from '../text/language.svelte';
import { dropDrafts } from './draft';
import { toasts } from './toast.svelte';

export type Me = Schemas['MeBody'];
export type Scope =
	| 'links:read'
	| 'links:write'
	| 'filters:push'
	| 'platforms:write'
	| 'fleet:read'
	| 'clicks:read'
	| 'sales:write'
	| 'customers:read'
	| 'customers:write'
	| 'backup'
	| 'admin';
/** The id of one of the API's operations. */
export type Operation = keyof operations;

/** Who this browser is signed in as; without it, the server is not asked for a session. */
const signedInKey = 'signed-in';

/** Follows the # in the address of a browser that waits for a confirmation, so that it can be loaded again. */
const waitsHash = '#waits';

/** Delay before the server is asked again, in ms. */
const retryDelay = 2000;

/** Everything that pages show depends on these alone. */
const rights = (me: Me): string => JSON.stringify([me.kind === 'user' ? me.id : '', me.may, me.domains, me.only]);

class Session {
	/** Undefined: not known yet; null: nobody. */
	me: Me | null | undefined = $state.raw(undefined);
	/** The session ended while the console was open: users sign in again without losing what they typed. */
	expired: boolean = $state(false);
	/** They have done so. */
	resumed: boolean = $state(false);
	/** The server has not been able to say who is signed in. */
	waiting: boolean = $state(false);
	/** Signed in with a code, this browser waits until that is confirmed where the code was made. */
	confirming: boolean = $state(false);
	/** Id of who was signed in here when the console was loaded, or has been since; also after their session has ended. */
	last = localStorage.getItem(signedInKey) ?? '';
	/** Signed out here since the console was loaded. */
	left = false;
	/** The code in the address is of no use any more. */
	spent: boolean = $state(false);
	/** The last session that was signed out since the console was loaded. */
	private before: Me | undefined;
	private readonly allowed = $derived(new Set(this.me?.may));

	constructor() {
		// Somebody whose session had ended has signed in again in another tab.
		addEventListener(
			'storage',
			(event) => event.key === signedInKey && event.newValue && this.expired && void this.resume(),
		);
	}

	/** This browser signed in before, and most likely still is. */
	get wasSignedIn(): boolean {
		return localStorage.getItem(signedInKey) !== null;
	}

	/** Reads the session, after signing in with the code in the address if it has one. */
	async begin(): Promise<void> {
		const hash = new URLSearchParams(location.hash.slice(1));
		const code = hash.get('code');
		if (hash.has('signed')) {
			// back from a provider
			history.replaceState(null, '', location.pathname);
			if (hash.get('signed') === 'in') {
				localStorage.setItem(signedInKey, 'yes');
			}
		}
		if (code) {
			history.replaceState(null, '', location.pathname + location.search);
		}
		if (code || location.hash === waitsHash) {
			const failed = await (code ? this.signIn(code) : this.confirmed());
			if (!failed) {
				return;
			}
			this.spent = statusOf(failed) === 401;
		}
		if (!this.wasSignedIn) {
			this.me = null;
			return;
		}
		// During an election the server cannot answer. It is asked again, and the user stays signed in.
		for (;;) {
			const { data, error } = await settle(api.GET('/v1/me'));
			if (data || [401, 403].includes(statusOf(error))) {
				this.me = data ?? null;
				this.keep();
				return;
			}
			this.waiting = true;
			await new Promise((resolve) => setTimeout(resolve, retryDelay));
		}
	}

	/** Waits for the confirmation, and returns the error; undefined: none. */
	private async confirmed(): Promise<unknown> {
		history.replaceState(null, '', location.pathname + waitsHash);
		this.confirming = true;
		for (;;) {
			const { data, error } = await settle(api.GET('/v1/sessions/current'));
			if (data && !data.waits) {
				this.restart();
				return undefined;
			}
			if (statusOf(error) === 401) {
				history.replaceState(null, '', location.pathname);
				this.confirming = false;
				return error;
			}
			await new Promise((resolve) => setTimeout(resolve, retryDelay / 2));
		}
	}

	/** Signs in with a token or a code, with a name and a password or with a passkey, and returns the error; undefined: none. */
	async signIn(by: string | { user: string; password: string } | Schemas['PasskeyAnswer']): Promise<unknown> {
		const opened = await settle(
			typeof by === 'string'
				? api.POST('/v1/sessions', { headers: { Authorization: `Bearer ${by.trim()}` } })
				: 'state' in by
					? api.POST('/v1/sessions/passkeys', { body: by })
					: api.POST('/v1/sessions', { body: by }),
		);
		if (!opened.data) {
			return opened.error ?? {};
		}
		if (opened.data.waits) {
			return this.confirmed();
		}
		localStorage.setItem(signedInKey, 'yes');
		return this.resume();
	}

	/** Goes on as the user whom the server knows now, and returns the error; undefined: none. */
	private async resume(): Promise<unknown> {
		const { data, error } = await settle(api.GET('/v1/me'));
		if (!data) {
			return error ?? {};
		}
		const before = this.me ?? this.before;
		if (before && rights(before) !== rights(data)) {
			location.reload(); // pages keep data that the new user may not see
			return undefined;
		}
		this.me = data;
		this.keep();
		this.resumed = this.expired;
		this.expired = false;
		return undefined;
	}

	/** Remembers who is signed in, and speaks their language. */
	private keep(): void {
		if (this.me) {
			language.follow(this.me);
			localStorage.setItem(signedInKey, (this.last = this.me.id));
		}
	}

	/** Starts the console anew for the user whom the server has just signed in. */
	restart(): void {
		localStorage.setItem(signedInKey, 'yes');
		location.replace('/');
	}

	async signOut(): Promise<void> {
		const answer = await settle(api.DELETE('/v1/sessions/{id}', { params: { path: { id: 'current' } } }));
		if (!('response' in answer && (answer.response.ok || answer.response.status === 401))) {
			toasts.show(common().failed(errorMessage(answer.error))); // the session is still valid
			return;
		}
		localStorage.removeItem(signedInKey);
		dropDrafts();
		this.before = this.me ?? this.before;
		this.left = true;
		this.me = null;
		this.expired = false;
	}

	/** Called when the server rejects the session. */
	ended(): void {
		localStorage.removeItem(signedInKey);
		if (this.me) {
			this.expired = true;
		}
	}

	/** Whether one of these operations is allowed, for some links at least; true for none. */
	may(...any: Operation[]): boolean {
		return any.length === 0 || any.some((operation) => this.allowed.has(operation));
	}

	/** Sees all links of the domains that it is for. */
	get seesAll(): boolean {
		return !this.me?.only;
	}

	/** Whether this link may be changed: some people see more links than they may change. */
	mayChange(link: Link): boolean {
		const { id, roles } = this.me ?? {};
		if (!this.may('update-link') || !roles?.length) {
			return this.may('update-link'); // a token's rights are the same for all links
		}
		const here = roles.filter(
			(r) => (!r.domain || r.domain === link.domain) && (!r.space || r.space === link.space),
		);
		const covered = (...names: string[]) => here.some((r) => names.includes(r.role));
		const shared = here.some((r) => r.role === 'member' && r.space);
		// Of other links, members see those that colleagues left them, and what viewers see.
		const own = roles.some((r) => r.role === 'member') && (link.created_by === id || !covered('viewer'));
		return covered('owner', 'editor') || shared || own;
	}

	/** The spaces for new links, for people who may make links nowhere else; empty: others. */
	get onlySpaces(): string[] {
		const makes = (this.me?.roles ?? []).filter((r) => r.role !== 'viewer');
		return makes.every((r) => r.space) ? [...new Set(makes.map((r) => r.space ?? ''))] : [];
	}
}

export const session = new Session();
