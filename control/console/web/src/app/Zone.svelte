<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Domain } from '../api/client';
	import { settle } from '../api/settle';
	import { catalog } from '../catalog/catalog.svelte';
	import Button from '../parts/Button.svelte';
	import Note from '../parts/Note.svelte';
	import { words } from '../text/language.svelte';
	import { ownZone, zoneName } from '../text/zone';
	import { toasts } from './toast.svelte';

	/** The time of a domain that nobody has set. Before its first link it takes that of this browser; later the console
	 * asks, because days in statistics and weeks move with it. */
	let { domain }: { domain: Domain } = $props();

	const w = words({
		en: {
			set: (zone: string, domain: string) =>
				`${domain} now uses ${zone}. You can change this in the domain’s settings.`,
			ask: (domain: string) => `${domain} uses UTC`,
			how: (zone: string) =>
				`If you switch to ${zone}, statistics, weekly schedules and opening times will use it.`,
			use: (zone: string) => `Use ${zone}`,
			stay: 'Keep UTC',
		},
		zh: {
			set: (zone: string, domain: string) => `${domain} 已改用${zone}，可以在域名设置里更改。`,
			ask: (domain: string) => `${domain} 现在按 UTC 计时`,
			how: (zone: string) => `改用${zone}后，统计的日期、排期和时段都会跟着变。`,
			use: (zone: string) => `改用${zone}`,
			stay: '保持 UTC',
		},
	});
	let asks = $state(false);

	async function keep(zone: string) {
		const path = { domain: domain.name };
		const { data } = await settle(
			api.PATCH('/v1/domains/{domain}', {
				params: { path, header: { 'If-Match': `"${domain.revision}"`, 'Idempotency-Key': onceKey() } },
				body: { time_zone: zone },
			}),
		);
		if (data && zone !== 'UTC') {
			toasts.show(w().set(zoneName(zone), domain.name));
		}
		await catalog.read();
	}

	async function begin() {
		const { data } = await settle(api.GET('/v1/links', { params: { query: { domain: domain.name, limit: 1 } } }));
		if (data?.links?.length === 0) {
			await keep(ownZone);
		} else {
			asks = !!data;
		}
	}
	untrack(() => void begin());
</script>

{#if asks}
	<div class="zone">
		<Note title={w().ask(domain.name)}>{w().how(zoneName(ownZone))}</Note>
		<div>
			<Button onclick={() => keep(ownZone)}>{w().use(zoneName(ownZone))}</Button><Button
				kind="bare"
				onclick={() => keep('UTC')}
			>
				{w().stay}
			</Button>
		</div>
	</div>
{/if}

<style>
	.zone {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.75rem 1.5rem;
		margin-bottom: 1.5rem;
	}
</style>
