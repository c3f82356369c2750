// All platforms and domains. They change rarely, so they are loaded once.
import { api, type Domain, type Platform } from '../api/client';
import { settle } from '../api/settle';
import { language, words } from '../text/language.svelte';

/** What people look for instead of a platform's own name. */
const called = words<Record<string, string>>({ en: { ios: 'iPhone, iPad' }, zh: { ios: 'iPhone、iPad' } });

const aiAgents = ['ai-training', 'ai-search', 'ai-assistant'];

class Catalog {
	platforms: Platform[] = $state.raw([]);
	domains: Domain[] = $state.raw([]);
	private asked = false;

	/** Loads both once. Pages render before that and update when they arrive. */
	load(): void {
		if (this.asked) {
			return;
		}
		this.asked = true;
		void this.read();
	}

	async read(): Promise<void> {
		const [platforms, domains] = await Promise.all([
			settle(api.GET('/v1/platforms')),
			settle(api.GET('/v1/domains')),
		]);
		this.platforms = (platforms.data?.platforms ?? []).filter((p) => !p.retired);
		this.domains = domains.data?.domains ?? [];
		this.asked = platforms.data !== undefined;
	}

	/** The default domain. */
	get main(): Domain | undefined {
		return this.domains.find((d) => d.default) ?? this.domains[0];
	}

	/** The platforms that people may have, by which links allow visitors. */
	get ofPeople(): string[] {
		return this.platforms
			.filter(({ kind, id }) => kind !== 'crawler' && !aiAgents.includes(id))
			.map(({ id }) => id);
	}

	/** The apps among the platforms, which may block links in their browsers. */
	get apps(): string[] {
		return this.platforms.filter((p) => p.kind === 'app').map((p) => p.id);
	}

	/** A platform's name in the current language. */
	name(id: string): string {
		const platform = this.platforms.find((p) => p.id === id);
		return (
			called()[id] ??
			(language.code === 'zh' ? (platform?.zh ?? platform?.en) : (platform?.en ?? platform?.zh)) ??
			id
		);
	}
}

export const catalog = new Catalog();

/** What a domain's short links start with, without the scheme. */
export function host(domain: Domain | undefined): string {
	return (domain?.base_url ?? domain?.name ?? '').replace(/^https?:\/\//, '').replace(/\/$/, '');
}

/** Whether only this computer can open an address. */
export const onlyHere = (address: string): boolean => /^(https?:\/\/)?(127\.|localhost|\[?::1)/.test(address);

/** A short URL without its scheme. */
export function withoutScheme(url: string): string {
	const bare = url.replace(/^https?:\/\//, '');
	try {
		return decodeURI(bare);
	} catch {
		return bare; // An old address may be in another encoding than UTF-8.
	}
}
