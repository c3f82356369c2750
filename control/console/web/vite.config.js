import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';

// Lists the npm packages that have code in the pages, so that .package/notices can collect their licences.
const listPackages = {
	name: 'list-packages',
	generateBundle(_options, bundle) {
		const modules = Object.values(bundle).flatMap((file) => file.moduleIds ?? []);
		const packages = new Set(modules.map(packageOf).filter(Boolean));
		this.emitFile({ type: 'asset', fileName: 'packages.txt', source: [...packages].sort().join('\n') + '\n' });
	},
};

function packageOf(module) {
	if (module.startsWith('\0vite/')) {
		return 'vite'; // its helper that loads pages
	}
	return module.match(/.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/)?.[1];
}

// The first page needs these helpers, and a response of their own would add much to their size.
const helpers = /\/src\/.*\/(handover|clipboard|utm|address|shareText)\.ts$/;

// The pages are embedded in the program, so that nothing else has to be installed.
export default defineConfig({
	plugins: [svelte(), listPackages],
	build: {
		cssCodeSplit: false, // Vite never asks again for a style sheet that was lost on the way
		outDir: '../built/pages',
		emptyOutDir: true,
		target: 'es2022',
		assetsInlineLimit: 0, // the content security policy forbids inline scripts
		modulePreload: { polyfill: false },
		rollupOptions: {
			output: {
				manualChunks: (id) => (helpers.test(id) ? 'helpers' : undefined),
				experimentalMinChunkSize: 1000, // bytes; smaller files are merged, for the same reason
			},
		},
	},
	server: {
		// `npm run dev` shows changes immediately; it needs a running `suodi dev`.
		proxy: { '/v1': 'http://127.0.0.1:7070' },
	},
});
