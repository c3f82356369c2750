import { draftOf, dropDrafts, readDraft, writeDraft } from './draft';

function expect(what: string, got: unknown, want: unknown): void {
	if (JSON.stringify(got) !== JSON.stringify(want)) {
		throw new Error(`${what}: ${JSON.stringify(got)}, not ${JSON.stringify(want)}`);
	}
}

const began = { name: 'a', note: '', password: '', mail: { host: '', client_secret: '' } };
expect('a form that was not touched', draftOf(began, { ...began }), undefined);
expect('a password alone', draftOf(began, { ...began, password: 'hidden' }), undefined);

const draft = draftOf(began, { ...began, name: 'b', password: 'hidden', mail: { host: 'h', client_secret: 'hidden' } });
expect('what is kept', draft?.typed, { name: 'b', mail: { host: 'h' } });
expect('what it replaced', draft?.before, { name: 'a', mail: { host: '' } });

writeDraft('new', draft);
writeDraft('old', draft && { ...draft, at: Date.now() - 8 * 86_400_000 });
expect('a draft', readDraft('new'), draft);
expect('a draft of more than a week', readDraft('old'), undefined);
dropDrafts();
expect('a draft after signing out', readDraft('new'), undefined);
