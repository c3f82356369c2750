<script lang="ts" module>
	/** Whether any live code leads on to another link. It outlives the page, so that the tabs do not flicker. */
	let hasLadder = $state(false);
</script>

<script lang="ts">
	import { api } from '../../api/client';
	import { settle } from '../../api/settle';
	import { route } from '../../app/route.svelte';
	import Tabs from '../../parts/Tabs.svelte';
	import type { LiveCode } from './groups';
	import { tabWords as w } from './words';

	/** The tabs of the pages for groups. A page that follows the live codes passes them. */
	let { codes }: { codes?: LiveCode[] | undefined } = $props();

	const leadsOn = (all: LiveCode[]): boolean => all.some((code) => code.next);

	$effect(() => {
		if (codes) {
			hasLadder = leadsOn(codes);
		} else {
			void settle(api.GET('/v1/live-codes')).then(({ data }) => (hasLadder = leadsOn(data?.live_codes ?? [])));
		}
	});

	const ladder = '/groups/ladder';
	const tabs = $derived<[string, string][]>([
		['/groups', w().groups],
		['/groups/week', w().week],
		['/groups/care', w().care],
		[ladder, w().ladder],
	]);
	const showsLadder = $derived(hasLadder || route.path === ladder);
</script>

<Tabs label={w().all} tabs={tabs.filter(([path]) => showsLadder || path !== ladder)} current={route.path} />
