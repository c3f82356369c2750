// Replaces a group's code, with a session or with a signed link that is valid only for this
// group.
import { api, onceKey, type Schemas } from '../../api/client';
import { errorMessage } from '../../api/problem';
import { settle } from '../../api/settle';
import { smaller } from '../../subjects/qr/picture';
import { replaceWords as w } from '../../subjects/group/replaceWords';

export type View = Schemas['SlotView'];
export type Code = Schemas['ReadCode'];

export interface Group {
	domain: string;
	slug: string;
	slot: number;
	/** The signed link's token; undefined: the session is used. */
	token?: string | undefined;
}

/** The group that a signed link is for; undefined: the token is malformed. */
export function groupOf(token: string): Group | undefined {
	const parts = token.split('.');
	try {
		const bytes = Uint8Array.from(atob((parts[3] ?? '').replaceAll('-', '+').replaceAll('_', '/')), (c) =>
			c.charCodeAt(0),
		);
		const name = new TextDecoder().decode(bytes);
		const cut = name.indexOf('/');
		const slot = Number(parts[2]);
		return parts[0] === 'live' && cut > 0 && slot > 0
			? { domain: name.slice(0, cut), slug: name.slice(cut + 1), slot, token }
			: undefined;
	} catch {
		return undefined;
	}
}

const asks = (group: Group) => ({
	params: { path: { domain: group.domain, slug: group.slug, slot: group.slot } },
	headers: group.token ? { Authorization: `Bearer ${group.token}` } : {},
});

/** Reads the group. The ETag header has its version. */
export const show = (group: Group) => settle(api.GET('/v1/live-codes/{domain}/{slug}/slots/{slot}', asks(group)));

/** Reads the code in a picture, or returns an error message. */
export async function readCode(group: Group, file: File): Promise<{ code?: Code; wrong?: string }> {
	let picture: Blob;
	try {
		picture = await smaller(file);
	} catch {
		return { wrong: w().noPicture };
	}
	const asked = asks(group);
	const { data, error } = await settle(
		api.POST('/v1/live-codes/{domain}/{slug}/slots/{slot}/read', {
			params: { ...asked.params, query: { made: Math.floor(file.lastModified / 1000) } },
			body: picture as unknown as string,
			bodySerializer: (body) => body as unknown as BodyInit as string,
			headers: { ...asked.headers, 'Content-Type': picture.type },
		}),
	);
	if (data) {
		return { code: data };
	}
	return { wrong: errorMessage(error) };
}

/** Replaces the code, unless the live code has changed since the ETag. */
export function put(group: Group, etag: string, body: Schemas['PutSlotInputBody']) {
	const asked = asks(group);
	return settle(
		api.PUT('/v1/live-codes/{domain}/{slug}/slots/{slot}/code', {
			params: { ...asked.params, header: { 'If-Match': etag, 'Idempotency-Key': onceKey() } },
			headers: asked.headers,
			body,
		}),
	);
}

export function undo(group: Group, etag: string) {
	const asked = asks(group);
	return settle(
		api.POST('/v1/live-codes/{domain}/{slug}/slots/{slot}/undo', {
			params: { ...asked.params, header: { 'If-Match': etag, 'Idempotency-Key': onceKey() } },
			headers: asked.headers,
		}),
	);
}
