import { words } from '../../text/language.svelte';

export const applicantWords = words({
	en: {
		title: 'Waiting for approval',
		how: 'These people have signed in at a provider. Anybody can choose any name there, so go by the address.',
		noAddress: 'No address',
		unconfirmed: '(not confirmed by the provider)',
		becomes: (name: string) =>
			`This is not the account that ${name} has signed in with so far. If you approve it, it replaces that account, and can do everything that ${name} can.`,
		approve: 'Approve',
		decline: 'Decline',
		approved: (name: string) => `${name} can sign in now`,
	},
	zh: {
		title: '等待批准',
		how: '这些人已在登录服务那里登录。那里的名字可以随便起，请以邮箱为准。',
		noAddress: '没有邮箱',
		unconfirmed: '（登录服务没有验证）',
		becomes: (name: string) => `这不是 ${name} 一直用来登录的账号。批准后它会取代原来的账号，拥有 ${name} 的全部权限。`,
		approve: '批准',
		decline: '拒绝',
		approved: (name: string) => `${name} 现在可以登录了`,
	},
});
