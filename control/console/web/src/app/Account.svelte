<script lang="ts">
	import Icon from '../parts/Icon.svelte';
	import Initials from '../parts/Initials.svelte';
	import Menu from '../parts/Menu.svelte';
	import { common } from '../text/common';
	import { escapeControls } from '../text/format';
	import { language } from '../text/language.svelte';
	import { session } from './session.svelte';

	const name = $derived(escapeControls(session.me?.name ?? ''));
	const person = $derived(session.me?.kind === 'user');
</script>

<Menu label={name}>
	{#snippet face()}
		{#if person}<Initials text={session.me?.initials ?? ''} />{/if}
		<span class={['name', 'clip', { person }]}>{name}</span><Icon name="down" size={16} />
	{/snippet}
	<a href="/account">{person ? common().account : common().sessions}</a>
	<button type="button" onclick={() => language.choose(language.code === 'zh' ? 'en' : 'zh')}>
		<span lang={language.code === 'zh' ? 'en' : 'zh-CN'}>{language.code === 'zh' ? 'English' : '中文'}</span>
	</button>
	<a href={language.code === 'zh' ? '/manual/index.zh' : '/manual/index'} target="_blank">{common().help}</a>
	<a href="/docs" target="_blank">API</a>
	<button type="button" onclick={() => void session.signOut()}>{common().signOut}</button>
</Menu>

<style>
	.name {
		max-width: 10rem;
	}
	@media (max-width: 719px) {
		.name {
			max-width: 6rem;
		}
		.person {
			display: none;
		}
	}
</style>
