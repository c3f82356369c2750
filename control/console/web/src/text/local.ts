// Times as the user's clock shows them, in the format of datetime-local fields.
import { language } from './language.svelte';

const shown = (time: Date | string | number): string =>
	new Date(time).toLocaleString('sv', { timeZone: language.zone }).replace(' ', 'T');

/** Such as 2027-03-24T21:00; empty for none. */
export const toField = (time: Date | string | null | undefined): string => (time ? shown(time).slice(0, 16) : '');

/** The time in the API's format; undefined for an empty field. */
export function fromField(local: string): string | undefined {
	const wall = Date.parse(`${local}Z`);
	const before = (at: number) => wall - (Date.parse(`${shown(at)}Z`) - at); // by the clock's distance from UTC at that time
	return local ? new Date(before(before(wall))).toISOString() : undefined;
}
