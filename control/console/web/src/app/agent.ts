// A browser's name and operating system, from its user agent.
const browsers: [RegExp, string][] = [
	[/MicroMessenger/i, 'WeChat'],
	[/Edg/i, 'Edge'],
	[/OPR/, 'Opera'],
	[/Firefox|FxiOS/, 'Firefox'],
	[/Chrome|CriOS|Chromium/, 'Chrome'],
	[/Safari/, 'Safari'],
];
const systems: [RegExp, string][] = [
	[/iPhone/, 'iPhone'],
	[/iPad/, 'iPad'],
	[/Android/, 'Android'],
	[/Windows/, 'Windows'],
	[/Mac OS X/, 'macOS'],
	[/Linux|X11/, 'Linux'],
];

/** Such as "Firefox, Windows"; empty: neither is known. */
export const describe = (agent: string): string =>
	[browsers, systems].flatMap((table) => table.find(([pattern]) => pattern.test(agent))?.[1] ?? []).join(', ');
