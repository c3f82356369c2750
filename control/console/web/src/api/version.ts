// Changes apply only to the version that they are based on.
import { statusOf } from './problem';

/** The header for replacing the version that was read; without one, for adding something whose name must not
 * be taken. */
export const ifMatch = (read?: { revision: string } | null): { 'If-Match': string } => ({
	'If-Match': `"${read?.revision ?? '0.0'}"`,
});

/** Whether something could not be added because its name is taken. */
export const isTaken = (error: unknown, read?: object | null): boolean => !read && statusOf(error) === 412;
