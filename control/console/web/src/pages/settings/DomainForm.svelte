<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Domain } from '../../api/client';
	import { fieldError, errorMessage, risksOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { ifMatch, isTaken } from '../../api/version';
	import { toWrong } from '../../app/focus';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Confirm from '../../subjects/guard/Confirm.svelte';
	import { common } from '../../text/common';
	import { ownZone, zoneHint, zoneName, zoneOf, zones } from '../../text/zone';
	import { itemWords } from '../../text/itemWords';
	import SiteFields from './SiteFields.svelte';
	import { siteFieldsOf, siteFormOf, wrongHeaderLine } from './site';
	import { settingsWords as w } from './words';

	/** Edits a domain; null: adds one. */
	let { domain, onsaved, onclose }: { domain: Domain | null; onsaved: (name: string) => void; onclose: () => void } =
		$props();

	const was = untrack(() => domain);
	const texts = ['page_name', 'footer_text', 'footer_url', 'base_url', 'not_found_url', 'root_url'] as const;

	let open = $state(true);
	let name = $state(was?.name ?? '');
	let fields = $state(
		Object.fromEntries(texts.map((t) => [t, was?.[t] ?? ''])) as Record<(typeof texts)[number], string>,
	);
	/** As people name it: a city's. */
	let zone = $state(was && !was.time_zone ? '' : zoneName(was?.time_zone ?? ownZone));
	/** Capital letters make no difference: new domains begin like that. */
	let fold = $state(was ? (was.fold_case ?? false) : true);
	let main = $state(was?.default ?? false);
	let look = $state(was ? (was.check_destinations ?? false) : true);
	let guests = $state(!!was?.guest_url);
	let schemes = $state(was?.app_schemes?.join(', ') ?? '');
	let site = $state(siteFormOf(was));
	let wrongHeader: string | undefined = $state();
	let wrongZone = $state(false);
	let busy = $state(false);
	let error: unknown = $state.raw();
	const host = $derived(
		name
			.trim()
			.toLowerCase()
			.replace(/^https?:\/\//, '')
			.replace(/\/.*$/, ''),
	);

	const guestForm = $derived(`${was?.guest_url ?? location.origin}/guest?domain=${host}`);

	/** Rules about the time of day follow the zone, so another one may turn visitors away. */
	const risks = $derived(risksOf(error));

	async function save(confirm?: string) {
		const known = was?.time_zone && zone === zoneName(was.time_zone) ? was.time_zone : zoneOf(zone); // the list may lack one that was set elsewhere
		wrongZone = zone.trim() !== '' && !known;
		wrongHeader = wrongHeaderLine(site.headers);
		if (wrongZone || wrongHeader) {
			void toWrong();
			return;
		}
		busy = true;
		const { name: _, revision: __, ...rest } = was ?? { name: '', revision: '' };
		const body = { ...rest, ...siteFieldsOf(site), default: main, check_destinations: look, fold_case: fold };
		delete body.time_zone;
		if (known) {
			body.time_zone = known;
		}
		// People type a scheme as they see it in a URL, such as weixin://.
		body.app_schemes = schemes.toLowerCase().match(/[^\s,，、:/]+/g) ?? [];
		delete body.guest_url;
		if (guests) {
			body.guest_url = was?.guest_url ?? location.origin;
		}
		for (const text of texts) {
			delete body[text];
			if (fields[text].trim()) {
				body[text] = fields[text].trim();
			}
		}
		if (!guests && body.root_url === guestForm) {
			delete body.root_url;
		}
		const header = { 'Idempotency-Key': onceKey(), ...ifMatch(was) };
		const query = { strict: true, ...(confirm ? { confirm } : {}) };
		const { data, error: wrong } = await settle(
			api.PUT('/v1/domains/{domain}', { params: { path: { domain: host }, header, query }, body }),
		);
		busy = false;
		error = data ? undefined : wrong;
		if (data) {
			toasts.show(w().saved(data.name));
			onsaved(data.name);
		} else {
			void toWrong();
		}
	}
</script>

<Dialog bind:open title={was?.name ?? w().domains.add} wide {onclose}>
	<Draft
		name="domain {was?.name ?? ''}"
		bind:values={
			() => ({ name, fields, zone, fold, main, look, guests, schemes, site }),
			(draft) => {
				({ name, fields, zone, fold, main, look, guests, schemes } = draft);
				site = { ...siteFormOf(was), ...draft.site }; // A draft may be older than some of the fields.
			}
		}
	/>
	{#if !was}
		<Field
			label={w().domains.name}
			bind:value={name}
			help={w().domains.nameHelp}
			error={isTaken(error) ? itemWords().taken(host) : undefined}
			oninput={() => (error = undefined)}
		/>
		{#if host.includes('.')}<Note title={w().domains.dns}>{w().domains.dnsHow(host)}</Note>{/if}
	{/if}
	<div class="two">
		<Field
			label={w().domains.zone}
			bind:value={zone}
			list="zones"
			placeholder="UTC"
			help={w().domains.zoneHelp}
			error={wrongZone ? w().domains.noZone : fieldError(error, 'time_zone')}
			oninput={() => (wrongZone = false)}
		/>
		<Field
			label={w().domains.base}
			bind:value={fields.base_url}
			help={w().domains.baseHelp}
			error={fieldError(error, 'base_url')}
		/>
		<Field label={w().domains.page} bind:value={fields.page_name} error={fieldError(error, 'page_name')} />
		<Field label={w().domains.footer} bind:value={fields.footer_text} error={fieldError(error, 'footer_text')} />
		<Field
			label={w().domains.footerUrl}
			bind:value={fields.footer_url}
			placeholder="https://beian.miit.gov.cn/"
			error={fieldError(error, 'footer_url')}
		/>
		<Field
			label={w().domains.missing}
			bind:value={fields.not_found_url}
			help={site.origin.trim() ? w().domains.missingOnSite : w().domains.empty}
			error={fieldError(error, 'not_found_url')}
		/>
		<Field
			label={w().domains.root}
			bind:value={fields.root_url}
			help={site.origin.trim() ? w().domains.rootOnSite : w().domains.empty}
			error={fieldError(error, 'root_url')}
		/>
		<Field
			label={w().domains.schemes}
			bind:value={schemes}
			help={w().domains.schemesHelp}
			error={fieldError(error, 'app_schemes')}
		/>
	</div>
	<datalist id="zones">
		{#each zones as one (one)}<option value={zoneName(one)}>{zoneHint(one)}</option>{/each}
	</datalist>
	<label><input type="checkbox" bind:checked={main} />{w().domains.makeDefault}</label>
	<label><input type="checkbox" bind:checked={fold} />{w().domains.fold}</label>
	{#if was && fold !== (was.fold_case ?? false)}<p class="second">
			{fold ? w().domains.folds : w().domains.unfolds}
		</p>{/if}
	<label><input type="checkbox" bind:checked={look} />{w().domains.destinations}</label>
	<label><input type="checkbox" bind:checked={guests} />{w().domains.guests}</label>
	{#if guests}
		<p class="second">{w().domains.guestsHow(`${was?.guest_url ?? location.origin}/guest`)}</p>
		<label>
			<input
				type="checkbox"
				bind:checked={() => fields.root_url === guestForm, (on) => (fields.root_url = on ? guestForm : '')}
			/>{w().domains.guestsAtRoot(host)}
		</label>
	{/if}
	<SiteFields bind:site bind:wrongHeader {error} />
	{#if risks.length}
		<Confirm name={host} {risks} {busy} onconfirm={() => save(host)} />
	{:else if error && !isTaken(error, was)}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#snippet actions()}
		<Button onclick={() => (open = false)}>{common().cancel}</Button>
		<Button kind="main" {busy} disabled={!host} onclick={() => save()}>{common().save}</Button>
	{/snippet}
</Dialog>

<style>
	.two {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(17rem, 100%), 1fr));
		gap: 0.75rem;
		align-items: start;
	}
	.two :global(label) {
		white-space: normal;
	}
	label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: 1.75rem;
	}
</style>
