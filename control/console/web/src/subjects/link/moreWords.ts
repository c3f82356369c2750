import { catalog } from '../../catalog/catalog.svelte';
import { listed } from '../../text/format';
import { words } from '../../text/language.svelte';

export const moreWords = words({
	en: {
		more: 'More',
		group: 'Make a QR code for chat groups',
		page: 'Make a page with several links',
		names: {
			template: 'Link template',
			tags: 'Tags',
			not_after: 'Ends on',
			quota: 'Click limit',
			fallback_url: 'Fallback URL',
			password: 'Password',
			not_before: 'Opens at',
			utm: 'UTM',
			preview: 'Preview card',
			title: 'Title',
			space: 'Space',
			routes: 'Send some visitors elsewhere',
			split: 'A/B split',
			note: 'Note for colleagues',
		},
		clash: (apps: string) =>
			`Nobody could open this link: it is limited to ${apps}, but the same visitors are asked to use a browser. Choose each app in only one of the two lists.`,
		unreached: 'Nobody will go to the URL above: all visitors are split between these destinations.',
		noSpace: 'None',
		tagsHint: 'Press Enter to add',
		fallback: 'If empty, visitors are told that the link has ended.',
		passwordHint: 'At least 4 characters. Visitors must enter it to open the link.',
		titleHint: 'For you and your team',
		utm: { source: 'Source', medium: 'Medium', campaign: 'Campaign', term: 'Term', content: 'Content' },
		set: 'Presets',
		saveSet: 'Save as preset',
		setName: 'Preset name',
		setSaved: (name: string) => `${name} saved for everyone`,
		setTaken: 'This preset already exists. Use another name.',
		preview: {
			title: 'Title',
			text: 'Text',
			image: 'Picture (URL)',
			upload: 'Or choose a picture',
			look: 'How it looks in a chat',
		},
	},
	zh: {
		more: '更多',
		group: '做一个群活码',
		page: '做一个放多条链接的页面',
		names: {
			template: '常用设置',
			tags: '标签',
			not_after: '有效期',
			quota: '访问次数上限',
			fallback_url: '失效后跳转',
			password: '密码',
			not_before: '开放时间',
			utm: 'UTM 参数',
			preview: '预览卡片',
			title: '标题',
			space: '空间',
			routes: '分流',
			split: '按比例分流',
			note: '给同事的备注',
		},
		clash: (apps: string) => `这样谁都打不开：只允许${apps}访问，又提示${apps}里的访客改用浏览器。两处只选一处。`,
		unreached: '没有人会去上面的网址：访客都会按比例分到这些网址。',
		noSpace: '无',
		tagsHint: '按回车添加',
		fallback: '不填则显示说明页',
		passwordHint: '访客要先输入，至少 4 位',
		titleHint: '给自己和同事看',
		utm: { source: '来源', medium: '媒介', campaign: '活动', term: '关键词', content: '内容' },
		set: '常用参数',
		saveSet: '存为常用参数',
		setName: '常用参数的名称',
		setSaved: (name: string) => `${name} 已保存，同事也能用`,
		setTaken: '已有同名的参数，换个名称。',
		preview: { title: '标题', text: '文字', image: '图片网址', upload: '或选一张图片', look: '在聊天里的样子' },
	},
});

/** Why nobody could open a link: all apps that may are asked to leave; undefined: some could. */
export const clash = ({ allow, guard }: { allow: string[]; guard: string[] }): string | undefined =>
	allow.length && allow.every((id) => guard.includes(id))
		? moreWords().clash(listed(allow.map((id) => catalog.name(id))))
		: undefined;
