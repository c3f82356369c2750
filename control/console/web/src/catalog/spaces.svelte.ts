// The spaces that the user belongs to, or all for those who see all links.
import { api, onceKey, type Schemas } from '../api/client';
import { statusOf } from '../api/problem';
import { settle } from '../api/settle';
import { ifMatch } from '../api/version';
import { escapeControls } from '../text/format';

export type Space = Schemas['SpaceBody'];

class Spaces {
	all: Space[] = $state.raw([]);
	private asked = false;

	/** Loads them once. Pages render before that and update when they arrive. */
	load(): void {
		if (!this.asked) {
			this.asked = true;
			void this.read();
		}
	}

	/** Reads them again, and returns the error; undefined: none. */
	async read(): Promise<unknown> {
		const { data, error } = await settle(api.GET('/v1/spaces'));
		this.all = data?.spaces ?? this.all;
		this.asked = data !== undefined;
		return error;
	}

	/** Creates a space, or renames one, and returns its name for commands and the API. */
	async put(title: string, was: Space | null = null): Promise<{ name?: string; error?: unknown }> {
		const plain = title
			.normalize('NFKD')
			.toLowerCase()
			.replace(/[\u0300-\u036f]/g, '')
			.replace(/[^a-z0-9]+/g, '-')
			.replace(/^[-0-9]+|-+$/g, '')
			.slice(0, 50);
		const put = (name: string) =>
			settle(
				api.PUT('/v1/spaces/{name}', {
					params: { path: { name }, header: { 'Idempotency-Key': onceKey(), ...ifMatch(was) } },
					body: { title },
				}),
			);
		const another = () => put(`${plain || 'space'}-${onceKey().slice(0, 6)}`);
		let answer = await (was || plain ? put(was?.name ?? plain) : another());
		if (!was && [409, 412].includes(statusOf(answer.error))) {
			answer = await another(); // another space has the name, or had it
		}
		await this.read();
		return answer.data ? { name: answer.data.name } : { error: answer.error ?? {} };
	}

	/** What people call a space. */
	title(name: string): string {
		return escapeControls(this.all.find((s) => s.name === name)?.title || name);
	}

	/** For a choice of one. */
	get options(): [string, string][] {
		return this.all.map((s) => [s.name, s.title || s.name]);
	}
}

export const spaces = new Spaces();
