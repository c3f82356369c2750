// The ways in which destinations reach the form besides typing: pasted, dropped, or read from a picture of a QR code.
import { errorMessage, statusOf } from '../../api/problem';
import { keep, recall } from '../../app/draft';
import { handover } from '../../app/handover';
import { route } from '../../app/route.svelte';
import { session } from '../../app/session.svelte';
import { flaw, isList, isTable, many, withSchemes, type Row } from '../../subjects/link/address';
import { isMiniProgram, shareText } from '../../subjects/link/shareText';
import { noticeWords } from '../../subjects/qr/noticeWords';
import { pictureIn, read } from '../../subjects/qr/picture';
import { newWords as w } from './words';

/** The fields that are filled in. */
interface Fields {
	url: string;
	title: string;
	/** The title as it was taken from a share text. It is stored with the URL, so that it goes with it
	 * after a reload. */
	takenTitle: string;
}

/** More characters than this do not come from one key. Phones' keyboards paste without a paste event. */
const maxKeyLength = 10;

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

	/** Browsers offer the clipboard only over HTTPS or from this computer. */
	readonly mayReadClipboard = typeof navigator.clipboard?.readText === 'function';
	/** Guests make one link at a time. */
	private readonly guest: boolean;

	constructor(
		private readonly form: Fields,
		{ guest = false } = {},
	) {
		this.guest = guest;
		if (!guest && !route.query.toString()) {
			this.rows = recall(rowsKey, { rows: [] as Row[] }).rows;
		}
	}

	/** The title that was taken from a share text, as long as the form has it. */
	get title(): string {
		return this.form.title === this.form.takenTitle ? this.form.takenTitle : '';
	}

	dropTitle = (): void => {
		if (this.title) {
			this.form.title = '';
		}
		this.form.takenTitle = '';
	};

	takeURL = (url: string, takenAt = 0): void => {
		this.dropTitle();
		this.form.url = url;
		this.takenAt = takenAt;
		this.error = undefined;
	};

	clear = (): void => this.takeURL('');

	/** Follows what is typed into the URL field. */
	typed = (event: Event): void => {
		this.error = undefined;
		const inserted = (event as InputEvent).data ?? '';
		if (!this.form.url || inserted === this.form.url) {
			this.dropTitle(); // It belonged to the URL that was there.
		}
		if (inserted.length > maxKeyLength) {
			this.takeShared(this.form.url);
		}
	};

	/** Reports whether the URL is worth sending. Otherwise error says why not. */
	check(): boolean {
		if (!/^\s*https?:/i.test(this.form.url)) {
			this.takeShared(this.form.url);
		}
		this.error = problemOf(this.form.url.trim());
		return !this.error;
	}

	readClipboard = async (): Promise<void> => {
		const text = await navigator.clipboard.readText().catch(() => '');
		if (!text.trim()) {
			this.error = w().noClipboard;
		} else if (!this.takeText(text)) {
			this.takeURL(text.trim());
		}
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

	pasteInField = (event: ClipboardEvent): void => {
		if (this.takeText(event.clipboardData?.getData('text/plain') ?? '')) {
			event.preventDefault();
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
		const text = url || event.dataTransfer?.getData('text/plain');
		if (text && !this.takeText(text)) {
			this.takeURL(text);
		}
	};

	/** Takes a text that is more than one address, and reports whether it was. A table goes to the page for imports. */
	private takeText(text: string): boolean {
		if (!isList(text)) {
			return this.takeShared(text);
		}
		if (this.guest) {
			this.error = w().oneURL;
		} else if (isTable(text) && session.may('import-links')) {
			handover.table = new File([withSchemes(text)], `${w().table}.tsv`);
			route.go('/links/import');
		} else {
			this.rows = many(text);
		}
		return true;
	}

	/** Takes a text from an app's share button, and reports whether it was one. A title that was typed stays. */
	private takeShared(text: string): boolean {
		if (isMiniProgram(text)) {
			this.takeURL(text.trim());
			this.error = w().miniProgram;
			return true;
		}
		const shared = shareText(text);
		if (shared) {
			this.takeURL(shared.url);
			this.form.takenTitle = this.form.title ? '' : shared.title;
			this.form.title ||= shared.title;
		}
		return !!shared;
	}

	private async readCodes(picture: File): Promise<void> {
		const codes = await read(picture, { guest: this.guest });
		if (!codes) {
			this.error = noticeWords().notPicture;
			return;
		}
		const urls = codes.flatMap((code) => (code.url ? [code.url] : []));
		if (urls.length > 1 && this.guest) {
			this.error = w().oneCode;
		} else if (urls.length > 1) {
			this.rows = urls.map((url) => ({ url, slug: '', channel: '' }));
		} else if (urls[0]) {
			this.takeURL(urls[0], picture.lastModified);
		} else {
			this.error = codes[0]?.problem ?? w().noCode;
		}
	}
}

/** Returns what is wrong with a URL, as far as that is known without asking the server. */
function problemOf(url: string): string | undefined {
	if (!url) {
		return w().urlEmpty;
	}
	if (isMiniProgram(url)) {
		return w().miniProgram;
	}
	if ((url.match(/(^|\s)https?:\/\//g)?.length ?? 0) > 1) {
		return w().oneURL;
	}
	const urlFlaw = flaw(url);
	if (urlFlaw && !/[./]/.test(url) && /[\s，。]/.test(url)) {
		return w().noURL;
	}
	return urlFlaw && !urlFlaw.mark ? w().noHost(url) : undefined;
}
