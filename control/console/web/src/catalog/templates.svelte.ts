// Templates for new links, and sets of UTM parameters, which are templates with a prefix.
import { api, onceKey, type Schemas } from '../api/client';
import { settle } from '../api/settle';
import { ifMatch } from '../api/version';

export type Template = Schemas['TemplateBody'];

export const utmPrefix = 'utm-';

class Templates {
	all: Template[] = $state.raw([]);
	private asked = false;

	/** Loads them once. Pages render before that and update when they arrive. */
	load(): void {
		if (!this.asked) {
			this.asked = true;
			void this.read();
		}
	}

	async read(): Promise<void> {
		const { data } = await settle(api.GET('/v1/templates'));
		this.all = data?.templates ?? this.all;
		this.asked = data !== undefined;
	}

	/** Saves a new one under a title that people choose, and returns the error; undefined: none. */
	async add(title: string, fields: object, prefix = ''): Promise<unknown> {
		const latin = /[^\0-\x7f]/.test(title)
			? ''
			: title
					.toLowerCase()
					.replace(/[^a-z0-9]+/g, '-')
					.replace(/^-|-$/g, '');
		const name = prefix + (latin || Date.now().toString(36));
		const { error } = await settle(
			api.PUT('/v1/templates/{name}', {
				params: { path: { name }, header: { 'Idempotency-Key': onceKey(), ...ifMatch() } },
				body: { title, fields: fields as Record<string, never> },
			}),
		);
		await this.read();
		return error;
	}

	/** Those for links, for a choice of one. */
	get options(): [string, string][] {
		return this.all.filter((t) => !t.name.startsWith(utmPrefix)).map((t) => [t.name, t.title || t.name]);
	}

	/** Those of UTM parameters. */
	get utm(): Template[] {
		return this.all.filter((t) => t.name.startsWith(utmPrefix));
	}
}

export const templates = new Templates();
