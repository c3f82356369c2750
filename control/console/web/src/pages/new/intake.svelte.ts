// The ways in which destinations reach the form besides typing: pasted, dropped, or read from a picture of a QR code.
import { errorMessage, statusOf } from '../../api/problem';
import { keep, recall } from '../../app/draft';
import { handover } from '../../app/handover';
import { route } from '../../app/route.svelte';
import { session } from '../../app/session.svelte';
import { isTable, many, rows, withSchemes, type Row } from '../../subjects/link/address';
import { noticeWords } from '../../subjects/qr/noticeWords';
import { pictureIn, read } from '../../subjects/qr/picture';
import type { Form } from './form.svelte';
import { newWords as w } from './words';

const rowsKey = 'new links, typed';

/** Stores the rows that have not become links yet, so that they survive a reload. */
export const keepRows = (rows: Row[]): void => keep(rowsKey, rows.length ? { rows } : undefined);

export class Intake {
	/** The destinations, if several came at once. They are made into links together, instead of by the form. */
	rows: Row[] = $state.raw([]);
	readingPicture = $state(false);
	/** When the picture was taken that the URL was read from, in ms. It matters because groups' codes expire. */
	takenAt = $state(0);
	/** What is wrong with the destination. */
	error: string | undefined = $state();

	constructor(private readonly form: Form) {
		if (!route.query.size) {
			this.rows = recall(rowsKey, { rows: [] as Row[] }).rows;
		}
	}

	takeURL = (url: string, takenAt = 0): void => {
		this.form.url = url;
		this.takenAt = takenAt;
		this.error = undefined;
	};

	takePicture = async (file: File): Promise<void> => {
		this.readingPicture = true;
		this.error = undefined;
		try {
			await this.readCodes(file);
		} catch (error) {
			this.error = statusOf(error) === 422 ? w().noCode : errorMessage(error);
		}
		this.readingPicture = false;
	};

	/** Takes several lines that are pasted into the URL field. A table is handed to the page for imports. */
	pasteInField = (event: ClipboardEvent): void => {
		const text = event.clipboardData?.getData('text/plain') ?? '';
		if (rows(text).length < 2) {
			return;
		}
		event.preventDefault();
		if (isTable(text) && session.may('import-links')) {
			handover.table = new File([withSchemes(text)], `${w().table}.tsv`);
			route.go('/links/import');
		} else {
			this.rows = many(text);
		}
	};

	/** Takes a picture that is pasted anywhere on the page. */
	pasteAnywhere = (event: ClipboardEvent): void => {
		// Spreadsheets copy cells as text and as a picture. A copied file has only its name as plain text.
		const types = event.clipboardData?.types ?? [];
		if (event.defaultPrevented || (types.includes('text/plain') && types.includes('text/html'))) {
			return;
		}
		const file = pictureIn(event.clipboardData);
		if (file) {
			event.preventDefault();
			void this.takePicture(file);
		}
	};

	drop = (event: DragEvent): void => {
		event.preventDefault();
		const file = pictureIn(event.dataTransfer);
		if (file) {
			void this.takePicture(file);
			return;
		}
		const url = event.dataTransfer?.getData('text/uri-list').split(/\s/)[0];
		this.form.url = url || event.dataTransfer?.getData('text/plain') || this.form.url;
	};

	private async readCodes(picture: File): Promise<void> {
		const codes = await read(picture);
		if (!codes) {
			this.error = noticeWords().notPicture;
			return;
		}
		const urls = codes.flatMap((code) => (code.url ? [code.url] : []));
		if (urls.length > 1) {
			this.rows = urls.map((url) => ({ url, slug: '', channel: '' }));
		} else if (urls[0]) {
			this.takeURL(urls[0], picture.lastModified);
		} else {
			this.error = codes[0]?.problem ?? w().noCode;
		}
	}
}
