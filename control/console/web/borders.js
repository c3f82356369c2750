// Checks which folders import from which.
//
// Nothing imports from another page's folder. A page can then be changed or removed without reading the others, and
// opening it does not load theirs. What two pages need belongs to `subjects`, `parts`, `text` or `catalog`.
import { readdir, readFile } from 'node:fs/promises';
import { posix, sep } from 'node:path';

/** These choose the page for an address, so they know all pages. */
const routers = ['App.svelte', 'pages/pages.ts'];

/** What everybody uses knows no subject, so that the first load does not grow with the subjects. */
const foundations = ['api', 'app', 'catalog', 'parts', 'text'];

const relativeImport = /\b(?:from|import)\s*\(?\s*'(\.[^']*)'/g;

/** Returns the name of the page whose folder has the file, if there is one. */
function pageOf(file) {
	return /^pages\/([^/]+)\//.exec(file)?.[1];
}

/** Returns why the file may not import the target, or undefined if it may. Both paths start in `src`. */
function objection(file, target) {
	const page = pageOf(target);
	if (page && page !== pageOf(file) && !routers.includes(file)) {
		return `it belongs to the page "${page}"; move what is shared to subjects, parts or text`;
	}
	const [folder] = file.split('/');
	if (foundations.includes(folder) && target.startsWith('subjects/')) {
		return `"${folder}" knows no subject; move the file to that subject, or pass in what it needs`;
	}
	return undefined;
}

const names = await readdir('src', { recursive: true });
const sources = names.filter((name) => /\.(ts|svelte)$/.test(name)).map((name) => name.replaceAll(sep, '/'));
for (const file of sources) {
	const source = await readFile(`src/${file}`, 'utf8');
	for (const [, path] of source.matchAll(relativeImport)) {
		const target = posix.join(posix.dirname(file), path);
		const reason = objection(file, target);
		if (reason) {
			console.error(`src/${file} may not import ${target}: ${reason}`);
			process.exitCode = 1;
		}
	}
}
