<script lang="ts">
	import { route } from '../../app/route.svelte';
	import Tabs from '../../parts/Tabs.svelte';
	import { tabWords as w } from './words';
</script>

<Tabs
	label={w().all}
	tabs={[
		['/groups', w().groups],
		['/groups/week', w().week],
		['/groups/care', w().care],
		['/groups/ladder', w().ladder],
	]}
	current={route.path}
/>
