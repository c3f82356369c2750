<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { spaces } from '../../catalog/spaces.svelte';
	import { words } from '../../text/language.svelte';

	/** Says which links a campaign's figures are limited to, unless it belongs to the whole installation. */
	let { place }: { place: Schemas['CampaignPlaceBody'] } = $props();

	const w = words({
		en: {
			counts: (space: string, domain: string, partial: boolean) =>
				`Only links${space && ` in “${space}”`}${domain && ` on ${domain}`}` +
				`${partial ? ' that the campaign’s creator could change' : ''} count.`,
		},
		zh: {
			counts: (space: string, domain: string, partial: boolean) =>
				`只计入${domain && ` ${domain} 上`}${space && `“${space}”里`}${partial ? '活动创建者当时能修改' : ''}的短链。`,
		},
	});

	$effect(() => {
		if (place.space) {
			spaces.load();
		}
	});
</script>

{#if place.space || place.domain || place.partial}
	<p class="second soft">{w().counts(spaces.title(place.space ?? ''), place.domain ?? '', place.partial ?? false)}</p>
{/if}

<style>
	p {
		margin-bottom: 0.75rem;
	}
</style>
