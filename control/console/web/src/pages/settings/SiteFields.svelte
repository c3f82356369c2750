<script lang="ts">
	import { untrack } from 'svelte';
	import { fieldError, hasError } from '../../api/problem';
	import Field from '../../parts/Field.svelte';
	import Fold from '../../parts/Fold.svelte';
	import { isSecure, type SiteForm } from './site';
	import { siteWords as w } from './siteWords';

	/** The fields that put a domain in front of a website. */
	interface Props {
		site: SiteForm;
		/** A line of the headers that cannot be sent. */
		wrongHeader: string | undefined;
		/** The API's answer to the last try. */
		error: unknown;
	}
	let { site = $bindable(), wrongHeader = $bindable(), error }: Props = $props();

	let open = $state(untrack(() => site.origin !== '' || site.headers !== ''));

	$effect(() => {
		if (wrongHeader || hasError(error, '(origin\\w*|headers)')) {
			open = true;
		}
	});

	function headersError(): string | undefined {
		if (!wrongHeader) {
			return fieldError(error, 'headers');
		}
		return wrongHeader.includes(':') ? w().twice(wrongHeader) : w().noColon(wrongHeader);
	}
</script>

<Fold title={w().title} summary={site.origin} bind:open>
	<div class="fields">
		<Field
			label={w().origin}
			bind:value={site.origin}
			placeholder="http://10.0.0.5:8080"
			help={w().originHelp}
			error={fieldError(error, 'origin')}
		/>
		{#if isSecure(site)}
			<Field
				label={w().name}
				bind:value={site.name}
				help={w().nameHelp}
				error={fieldError(error, 'origin_name')}
			/>
			<Field
				label={w().ca}
				bind:value={site.ca}
				lines
				code
				help={w().caHelp}
				error={fieldError(error, 'origin_ca')}
			/>
		{/if}
		{#if site.origin.trim()}
			<Field
				label={w().seconds}
				bind:value={site.seconds}
				inputmode="numeric"
				placeholder="60"
				error={fieldError(error, 'origin_timeout_seconds')}
			/>
			<label class="habits"><input type="checkbox" bind:checked={site.habits} />{w().habits}</label>
		{/if}
		<Field
			label={w().headers}
			bind:value={site.headers}
			lines
			code
			help={w().headersHelp}
			error={headersError()}
			oninput={() => (wrongHeader = undefined)}
		/>
		<a href="/manual/sites" target="_blank">{w().manual}</a>
	</div>
</Fold>

<style>
	.fields {
		display: grid;
		gap: 0.75rem;
	}
	.habits {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: 1.75rem;
	}
	a {
		justify-self: start;
	}
</style>
