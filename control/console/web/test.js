// Runs the tests beside the pages' modules. Each is a module that throws what is wrong.
import { readdir } from 'node:fs/promises';
import { createServer } from 'vite';

// What modules ask for when they are loaded.
const kept = new Map();
const browser = {
	localStorage: {
		getItem: (key) => kept.get(key) ?? null,
		setItem: (key, value) => kept.set(key, value),
		removeItem: (key) => kept.delete(key),
	},
	navigator: { languages: ['en'], language: 'en' },
	location: new URL('http://localhost/'),
	addEventListener() {},
};
for (const [name, value] of Object.entries(browser)) {
	Object.defineProperty(globalThis, name, { value, configurable: true });
}
const server = await createServer({
	logLevel: 'silent',
	appType: 'custom',
	optimizeDeps: { noDiscovery: true },
	server: { middlewareMode: true, hmr: false, ws: false, watch: null },
});
for (const file of (await readdir('src', { recursive: true })).filter((name) => name.endsWith('.test.ts'))) {
	await server.ssrLoadModule(`/src/${file}`).catch((error) => {
		console.error(`${file}:\n${error.message}`);
		process.exitCode = 1;
	});
}
process.exit(); // esbuild goes on waiting
