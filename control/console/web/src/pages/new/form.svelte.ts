// The form for a new link. Domain, apps and tags keep their values for the next link, and are marked as kept.
// Everything else begins empty.
import type { Domain, Schemas } from '../../api/client';
import { keep, recall, sameValue } from '../../app/draft';
import { session } from '../../app/session.svelte';
import { catalog } from '../../catalog/catalog.svelte';
import { meaningOf } from '../../catalog/meaning';
import { fromField, toField } from '../../text/local';
import type { Card, Route, Share } from '../../subjects/link/edit';
import { complete } from '../../subjects/link/address';
import { quotaOf } from '../../subjects/link/quota';
import { shareText } from '../../subjects/link/shareText';
import { filled, type UTMValues } from '../../subjects/link/utm';

type NewLink = Schemas['NewLink'];

/** The fields under "more", in the order in which they are shown. */
export const extras = [
	'template',
	'title',
	'tags',
	'not_after',
	'quota',
	'fallback_url',
	'password',
	'not_before',
	'utm',
	'preview',
	'routes',
	'split',
	'note',
	'space',
] as const;
export type Extra = (typeof extras)[number];

interface Values {
	domain: string;
	guard: string[];
	allow: string[];
	/** The extras that are open. */
	open: Extra[];
	/** Name of a template; what the form has itself wins. */
	template: string;
	title: string;
	space: string;
	tags: string[];
	/** Local times, in the format of datetime-local fields. */
	not_before: string;
	not_after: string;
	quota: string;
	fallback_url: string;
	utm: UTMValues;
	preview: Card;
	routes: Route[];
	split: Share[];
	note: string;
}

/** What can be chosen for a link, and so can be left over from an earlier one. */
export type Choice = Exclude<keyof Values, 'open'>;

const empty: Values = {
	domain: '',
	guard: [],
	allow: [],
	open: [],
	template: '',
	title: '',
	space: '',
	tags: [],
	not_before: '',
	not_after: '',
	quota: '',
	fallback_url: '',
	utm: { source: '', medium: '', campaign: '', term: '', content: '' },
	preview: { title: '', text: '', image: '' },
	routes: [],
	split: [],
	note: '',
};

const values = 'next link';
const typed = 'new link, typed';

export class Form {
	url: string = $state('');
	slug: string = $state('');
	/** The title that came with the URL, and goes with it. */
	takenTitle: string = $state('');
	/** Never stored in the browser. */
	password: string = $state('');
	more: Values = $state(recall(values, structuredClone(empty)));
	/** The values that nobody has chosen for this link: those of the last one, or of a form that was left. */
	private inherited: Partial<Values> = $state.raw({});
	/** What later links have instead of what the page's address sets for one. */
	private once: Partial<Values> = {};
	/** The links are for a campaign that counts orders, so that destinations must get the id of each click. */
	private sells = false;

	constructor(query: URLSearchParams) {
		this.sells = query.has('orders');
		const draft = recall(typed, { url: '', slug: '', takenTitle: '' });
		// Some apps put a shared URL into the text.
		const text = query.get('text') ?? '';
		const inText = shareText(text);
		const shared = query.get('url') ?? inText?.url ?? /https?:\/\/\S+/.exec(text)?.[0];
		this.url = shared ?? draft.url;
		this.slug = query.get('slug') ?? (shared ? '' : draft.slug);
		const [domain, template, tag] = ['domain', 'template', 'tag'].map((name) => query.get(name));
		const title = query.get('title') || inText?.title;
		this.resumeTitle(draft.takenTitle, shared ? (title ?? '') : undefined);
		const given = {
			...(domain ? { domain } : {}),
			...(title && shared ? { title } : {}),
			...(template ? { template } : {}),
			...(tag ? { tags: [tag] } : {}),
		};
		const names = Object.keys(given) as (keyof typeof given)[];
		this.once = Object.fromEntries(
			names.map((name) => [name, $state.snapshot(this.more)[name]]),
		) as Partial<Values>;
		Object.assign(this.more, given);
		this.more.open = [...new Set([...this.more.open, ...names.filter((name) => name !== 'domain')])];
		this.more.tags = [...new Set(this.more.tags)];
		this.closePassword();
		this.dropPast();
		this.inherited = {
			...$state.snapshot(this.more),
			...Object.fromEntries(names.map((name) => [name, undefined])),
		};
		$effect(() => {
			const { url, slug, takenTitle } = this;
			keep(typed, url || slug ? { url, slug, takenTitle } : undefined);
		});
		$effect(() => keep(values, this.later));
	}

	/** The title that was taken for the draft's URL goes if the page's address brings another URL, with a title or without. */
	private resumeTitle(drafted: string, brought: string | undefined): void {
		this.takenTitle = brought ?? drafted;
		if (brought !== undefined && drafted && this.title === drafted) {
			this.title = '';
		}
	}

	/** The values to keep. */
	private get later(): Values {
		const all = { ...$state.snapshot(this.more), ...this.once };
		return { ...all, open: all.open.filter((extra) => !(extra in this.once) || all[extra as 'tags'].length) };
	}

	get title(): string {
		return this.has('title') ? this.more.title : '';
	}

	/** Opens the field for a title, or closes it for none. */
	set title(title: string) {
		this.more.title = title;
		if (this.has('title') !== !!title) {
			this.toggle('title');
		}
	}

	/** The choices that the link would get from the last time. */
	get kept(): Choice[] {
		const shown = [
			'domain',
			'guard',
			'allow',
			...this.more.open.filter((extra) => extra !== 'password'),
		] as Choice[];
		const isTaken = (name: Choice) => name === 'title' && this.more.title === this.takenTitle;
		return shown.filter(
			(name) =>
				!isTaken(name) &&
				sameValue(this.more[name], this.inherited[name]) &&
				!sameValue(this.more[name], empty[name]),
		);
	}

	drop(choice: Choice): void {
		Object.assign(this.more, { [choice]: structuredClone(empty[choice]) });
		this.more.open = this.more.open.filter((extra) => extra !== choice);
		this.inherited = { ...this.inherited, [choice]: undefined };
	}

	/** The domain for new links. The stored one may be deleted, or not allowed for this token. */
	get domain(): Domain | undefined {
		return catalog.domains.find((d) => d.name === this.more.domain) ?? catalog.main;
	}

	/** A password is for one link. Its field is closed, as an open empty one would suggest that the next
	 * link has a password, too. */
	private closePassword(): void {
		this.password = '';
		this.more.open = this.more.open.filter((extra) => extra !== 'password');
	}

	/** A time for earlier links may be over. */
	private dropPast(): void {
		const now = toField(new Date());
		for (const name of ['not_before', 'not_after'] as const) {
			if (this.more[name] && this.more[name] <= now) {
				this.more[name] = '';
				this.more.open = this.more.open.filter((extra) => extra !== name);
			}
		}
	}

	/** The space for people who may make links only in spaces; empty: none. */
	private get ownSpace(): string {
		const only = session.onlySpaces;
		return only.includes(this.more.space) ? this.more.space : (only[0] ?? '');
	}

	has(extra: Extra): boolean {
		return this.more.open.includes(extra);
	}

	/** Opens or closes one of the extras; closed ones are not sent. */
	toggle(extra: Extra): void {
		this.more.open = this.has(extra) ? this.more.open.filter((e) => e !== extra) : [...this.more.open, extra];
	}

	/** The body for a link. An app's own groups open only there, so visitors are not asked to leave it. */
	body(url: string): NewLink {
		const to = complete(url);
		const { guard, ...fields } = this.fields;
		const asked = (guard ?? []).filter((id) => id !== meaningOf(to).app);
		return { ...fields, ...(asked.length ? { guard: asked } : {}), url: to };
	}

	/** The fields that all links from this form share. */
	private get fields(): Omit<NewLink, 'url' | 'slug'> {
		const m = this.more;
		const asked: Partial<NewLink> = { domain: this.domain?.name ?? m.domain, guard: m.guard, allow: m.allow };
		const extra: Record<Extra, Partial<NewLink>> = {
			template: { template: m.template },
			tags: { tags: m.tags },
			title: { title: m.title },
			space: { space: m.space },
			not_after: { not_after: fromField(m.not_after) },
			not_before: { not_before: fromField(m.not_before) },
			quota: { quota: quotaOf(m.quota) },
			fallback_url: { fallback_url: m.fallback_url },
			password: { password: this.password },
			utm: { utm: filled(m.utm) },
			preview: { preview: filled(m.preview) },
			routes: { routes: m.routes },
			split: { split: m.split.length ? { targets: m.split } : undefined },
			note: { note: m.note },
		} as Record<Extra, Partial<NewLink>>;
		Object.assign(
			asked,
			this.sells ? { click_parameter: 'sclid' } : {},
			{ space: this.ownSpace },
			...m.open.map((name) => extra[name]),
		);
		return Object.fromEntries(
			Object.entries(asked).filter(
				([, value]) => value !== undefined && value !== '' && !(Array.isArray(value) && value.length === 0),
			),
		);
	}

	/** Clears the form for the next link, but keeps what was typed after this one was sent. */
	next(url: string, slug: string): void {
		this.url = this.url === url ? '' : this.url;
		this.slug = this.slug === slug ? '' : this.slug;
		this.password = '';
		this.takenTitle = '';
		const { domain, guard, allow } = this.later;
		const { tags, open } = $state.snapshot(this.more);
		this.more = {
			...structuredClone(empty),
			domain,
			guard,
			allow,
			tags,
			open: open.filter((extra) => extra === 'tags'),
		};
		this.inherited = $state.snapshot(this.more);
		this.once = this.once.tags ? { tags: this.once.tags } : {}; // a campaign gets all links until the page is left
	}
}
