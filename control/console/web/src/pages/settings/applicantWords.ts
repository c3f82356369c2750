import { words } from '../../text/language.svelte';

export const applicantWords = words({
	en: {
		title: 'Waiting for approval',
		how: 'These people have signed in at a provider. Anybody can choose any name there, so go by the address.',
		noAddress: 'No address',
		unconfirmed: '(not confirmed by the provider)',
		becomes: (name: string) =>
			`${name} has this address, but does not sign in with this account. If you approve it, it can do everything that ${name} can, and replaces any other account of theirs at this provider.`,
		approve: 'Approve',
		decline: 'Decline',
		approved: (name: string) => `${name} can sign in now`,
	},
	zh: {
		title: '等待批准',
		how: '这些人已在登录服务那里登录。那里的名字可以随便起，请以邮箱为准。',
		noAddress: '没有邮箱',
		unconfirmed: '（登录服务没有验证）',
		becomes: (name: string) =>
			`这是 ${name} 的邮箱，但不是其用来登录的账号。批准后它会拥有 ${name} 的全部权限，并取代其在这个登录服务的其他账号。`,
		approve: '批准',
		decline: '拒绝',
		approved: (name: string) => `${name} 现在可以登录了`,
	},
});
