// What an import does with the rows of its file.
import type { Import } from './job.svelte';

/** Each row is counted under one of these. */
export const outcomes = ['created', 'updated', 'unchanged', 'skipped', 'failed'] as const;

/** The number of rows that have been dealt with. */
export const rowCount = (report: Import): number => outcomes.reduce((sum, outcome) => sum + report[outcome], 0);
