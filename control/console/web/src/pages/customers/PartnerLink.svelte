<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { customersWords } from './words';
	import { partnerWords as w } from './partnerWords';

	/** Makes another link whose orders are credited to a partner. */
	let { partner, done }: { partner: Schemas['PartnerBody']; done: () => void } = $props();

	let url = $state('');
	let slug = $state('');
	let error: unknown = $state.raw();

	async function save() {
		const { title = '', domain, space, tag } = partner;
		error = (
			await settle(
				api.POST('/v1/links', {
					body: {
						url: url.trim(),
						title,
						domain,
						space,
						tags: [tag],
						click_parameter: 'sclid',
						...(slug.trim() ? { slug: slug.trim() } : {}),
					},
				}),
			)
		).error;
		if (!error) {
			done();
		}
	}
</script>

<Dialog open title={w().addLink} onclose={done}>
	<Field label={w().leads} bind:value={url} type="url" placeholder="https://" required />
	<Field label={customersWords().ending} before="{partner.domain}/" bind:value={slug} optional />
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#snippet actions()}<Button kind="bare" onclick={done}>{common().close}</Button><Button
			kind="main"
			disabled={!url.trim()}
			onclick={save}
		>
			{w().save}
		</Button>{/snippet}
</Dialog>
