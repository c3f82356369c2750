<script lang="ts">
	import { untrack } from 'svelte';
	import { fieldError, hasError, partError } from '../../api/problem';
	import Field from '../../parts/Field.svelte';
	import Fold from '../../parts/Fold.svelte';
	import ErrorPage from './ErrorPage.svelte';
	import PoolFields from './PoolFields.svelte';
	import { hasServers, isSecure, serversOf, type SiteForm } from './site';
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

	let open = $state(untrack(() => !!(site.origin || site.headers || site.redirectTo) || site.httpsOnly));
	let showsPools = $state(false);
	let showsDetails = $state(false);

	$effect(() => {
		if (wrongHeader || hasError(error, '(origin\\w*|\\w*headers|error_page|https_only|redirect_to)')) {
			open = true;
		}
		if (hasError(error, '(origins|origin_host|origin_health|origin_paths)')) {
			showsPools = true;
		}
		if (hasError(error, '(origin_\\w+_seconds|drop_headers|error_page)')) {
			showsDetails = true;
		}
	});

	function headersError(): string | undefined {
		if (!wrongHeader) {
			return fieldError(error, 'headers');
		}
		return wrongHeader.includes(':') ? w().twice(wrongHeader) : w().noColon(wrongHeader);
	}
</script>

<Fold title={w().title} summary={site.origin || site.redirectTo} bind:open>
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
		{#if hasServers(site)}
			<div class="folds">
				<Fold title={w().pools} summary={w().serverCount(serversOf(site).length)} bind:open={showsPools}>
					<PoolFields bind:site {error} />
				</Fold>
				<Fold title={w().details} bind:open={showsDetails}>
					<ErrorPage bind:html={site.errorPage} error={fieldError(error, 'error_page')} />
					<Field
						label={w().seconds}
						bind:value={site.seconds}
						inputmode="numeric"
						placeholder="60"
						error={fieldError(error, 'origin_timeout_seconds')}
					/>
					<Field
						label={w().idleSeconds}
						bind:value={site.idleSeconds}
						inputmode="numeric"
						placeholder="30"
						help={w().idleHelp}
						error={fieldError(error, 'origin_idle_seconds')}
					/>
					<Field
						label={w().dropped}
						bind:value={site.dropped}
						placeholder="X-Powered-By, Server"
						error={partError(error, 'drop_headers')}
					/>
				</Fold>
			</div>
			<label><input type="checkbox" bind:checked={site.habits} />{w().habits}</label>
		{/if}
		<label><input type="checkbox" bind:checked={site.httpsOnly} />{w().httpsOnly}</label>
		<Field
			label={w().redirectTo}
			bind:value={site.redirectTo}
			placeholder="https://example.com"
			help={w().redirectHelp}
			error={fieldError(error, 'redirect_to')}
		/>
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
		grid-template-columns: minmax(0, 1fr);
		gap: 0.75rem;
	}
	.folds :global(.fold + .fold) {
		margin-top: -1px;
	}
	.folds :global(.inside) {
		padding-bottom: 1rem;
	}
	input {
		flex: none;
	}
	label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: 1.75rem;
	}
	a {
		justify-self: start;
	}
</style>
