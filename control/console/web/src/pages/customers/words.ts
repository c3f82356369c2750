import { number } from '../../text/format';
import { words } from '../../text/language.svelte';

export type Tier = 'key' | 'high' | 'potential' | 'lost';

const people = (n: number): string => `${number(n)} ${n === 1 ? 'customer' : 'customers'}`;
const orders = (n: number): string => `${number(n)} ${n === 1 ? 'order' : 'orders'}`;

export const customersWords = words({
	en: {
		title: 'Customers',
		tabs: { '/customers': 'Tiers', '/customers/partners': 'Partners' },
		anonymous: (n: number) =>
			n === 100
				? 'No visitors recognised yet'
				: n
					? `${n}% of clicks are anonymous`
					: 'All visitors are recognised',
		known: (n: number, of: number) =>
			n === 100
				? `You have ${people(of)} in total.`
				: n
					? `The other ${n}% are from customers you know. You have ${people(of)} in total.`
					: `You have ${people(of)}, but none of their clicks have been recognised yet.`,
		visits: 'Clicks in the last 60 days. Each person is counted once a day.',
		guess: 'Visitors who are not recognised are left out.',
		how: 'How to recognise more customers',
		howText:
			'Suodi recognises customers by the ID you give them: in an order you report, in a file of orders you import, or in a personal link. Phone numbers never leave this browser.',
		none: 'No customers yet',
		noneText: 'Import your shop’s orders to see who buys often, who you might lose, and what to do about it.',
		tiers: 'Four tiers, four approaches',
		of: (currency: string) => `Order value over the past year${currency ? ` in ${currency}` : ''}`,
		onlyIn: (currency: string, others: string[]) =>
			`Only ${currency} is added up. The value of orders in ${others.map((code) => code || 'no stated currency').join(', ')} is left out.`,
		limits: 'Change the limits',
		names: { key: 'Top customers', high: 'High value', potential: 'Potential', lost: 'Lost' } as Record<
			string,
			string
		>,
		means: {
			key: () => 'buy the most, or referred a friend who bought something',
			high: () => 'buy a lot and come back',
			potential: () => 'have visited, but not often',
			lost: (days: number) => `away for ${days} days, and no order since`,
		} as Record<string, (days: number) => string>,
		todo: {
			key: 'Talk to them personally, and let them try new products first.',
			high: 'Recommend what they like, and invite them to become members.',
			potential: 'Do not push them to buy. Win them over with good content.',
			lost: 'Do not message them too often. One friendly greeting is enough.',
		} as Record<string, string>,
		verbs: {
			key: (n: number) => `Invite ${people(n)}`,
			high: (n: number) => `Write to ${people(n)}`,
			potential: () => 'Plan the week',
			lost: (n: number) => `Write greetings for ${people(n)}`,
		} as Record<string, (n: number) => string>,
		people: (n: number, share: string) => `${people(n)}, ${share}`,
		value: (share: string) => `${share} of order value`,
		came: (n: number) => `${number(n)} joined`,
		went: (n: number) => `${number(n)} left`,
		risen: 'Moved up this month',
		leaving: 'At risk',
		list: 'Download the list',
		nobody: 'No customers',
		days: (n: number) => (n === 1 ? '1 day left' : `${n} days left`),
		brought: (n: number) => (n === 1 ? '1 referred order' : `${n} referred orders`),
		bought: orders,
		limitsHelp:
			'Customers are ranked by how much they spend and how often they order, each compared with the average.',
		keyLimit: 'Top customers (% of all)',
		highLimit: 'High value (% of all)',
		lostLimit: 'Days until a customer counts as lost',
		save: 'Save',
		forget: 'Delete a customer',
		forgetHelp:
			'Everything known about the customer is deleted, including their links. Their orders stay in the figures, but are no longer linked to anyone.',
		who: 'Your ID for the customer, or their phone number',
		forgotten: 'Customer deleted',
		import: 'Import orders',
		choose: 'Choose a file',
		old: 'This file is not a spreadsheet, or is in the old XLS format. Save it as XLSX or CSV.',
		insecure: 'Phone numbers can only be converted to IDs over HTTPS. Open the console at an https:// address.',
		unclear: (rows = 0) =>
			`${rows ? `${rows === 1 ? '1 customer has' : `${number(rows)} customers have`} no link. ` : ''}A phone number cannot identify a customer if it contains asterisks or an extension, or has been rounded by a spreadsheet (1.38E+10).`,
		whence: 'Some of the numbers may be phone numbers without a country code. Enter the country code, or tick the box if they are your own IDs.',
		own: 'Long numbers without a + are my own IDs, not phone numbers',
		country: 'Country code for phone numbers without one',
		messages: 'Messages',
		messagesHelp:
			'Copy each message and send it yourself. Suodi does not send anything. Each one contains a personal link, which shows you when the customer visits.',
		copied: (n: number, of: number) => `${number(n)} of ${number(of)} done`,
		copyAddress: 'Copy contact',
		more: (n: number) => `Show more (${number(n)} left)`,
		keptHere: 'Ticks, names and numbers are kept on this device until you finish or sign out.',
		finish: 'Finish, and remove them from this device',
		unfinished: (tier: string, n: number) => `Your messages to “${tier}” are not finished: ${number(n)} done.`,
		resume: 'Continue',
		customerColumn: 'Customer ID or phone',
		personName: 'name',
		links: 'Personal links',
		linksHelp:
			'Each customer gets their own link, so you can see when they visit. Send it in your next message. The destination page is not told who they are.',
		to: 'Destination',
		other: 'Another short link',
		ending: 'Short link',
		passes: 'Each link is an invitation to this group and is valid for a week. If customers forward it, other people can use it to join, too.',
		open: 'Anyone can join this group, with or without an invitation.',
		noGroup: 'You have no invitation-only groups yet.',
		makeGroup: 'Create a VIP group',
		waits: 'This group has no code yet, so nobody can join it.',
		upload: 'Add a code',
		friends:
			'Credit customers with orders from friends they forward the link to. This turns on order tracking for everyone who opens this short link, and your shop must be connected.',
		message: 'Message',
		messageHow:
			'{link} is replaced with each customer’s personal link. The downloaded list contains a message for each customer, ready to send.',
		invite: 'Invite to a VIP group',
		invitation:
			'You are one of our best customers, so we would like to invite you to our small group, where you can try new products first: {link}\nThis link is just for you.',
		greetings: {
			key: 'As one of our best customers, you get the first look: {link}',
			high: 'We have picked out a few things you might like: {link}',
			lost: 'It’s been a while! We have some new products. Take a look when you get a chance: {link}',
		} as Record<string, string>,
		orTable: 'Or choose a file with a list of customers',
		hashed: 'Phone numbers and email addresses are hidden',
		found: (n: number, missing: number) => `Phone numbers or email addresses found: ${n}, still hidden: ${missing}`,
		hashedHow:
			'They are never uploaded, so only this device can show them. Choose your shop’s order file again to see them here and in the lists that you download.',
		orderTable: 'Choose the order file',
		nameless: (id: string) => `Customer ${id}`,
		spent: (n: number, value: string) => `${orders(n)} in the last year, worth ${value}.`,
		friendsBought: (n: number) => `${orders(n)} from friends.`,
		last: (d: string) => `Last seen on ${d}.`,
		likes: (of: string) => `Likes: ${of}.`,
		make: 'Create the link',
		url: 'link',
		headers: (only: string) => [
			'customer',
			'tier',
			'previous tier',
			'orders',
			only ? `order value (${only} only; other currencies left out)` : 'order value',
			'referred orders',
			'last seen',
			'interests',
		],
	},
	zh: {
		title: '客户',
		tabs: { '/customers': '分层', '/customers/partners': '推广联盟' },
		anonymous: (n: number) =>
			n === 100 ? '还不知道来的都是谁' : n ? `${n}% 的访问不知道是谁` : '来的都是认识的客户',
		known: (n: number, of: number) =>
			n === 100
				? `现在一共有 ${number(of)} 位客户。`
				: n
					? `另外 ${n}% 认得出是谁。现在一共有 ${number(of)} 位客户。`
					: `订单里有 ${number(of)} 位客户，他们来访时还认不出。`,
		visits: '近 60 天的访问，每人每天算一次。',
		guess: '认不出的访客不算进来。',
		how: '怎么认出更多老客户',
		howText:
			'知道手机号或会员号的人才算客户：订单里的、店铺订单表里的，或者有专属链接的。手机号不会离开这个浏览器。',
		none: '还没有客户',
		noneText: '导入店铺的订单表，就能看出谁常买、谁快流失、接下来做什么。',
		tiers: '四类客户，分开经营',
		of: (currency: string) => `近一年成交${currency ? `（${currency === 'CNY' ? '元' : currency}）` : ''}`,
		onlyIn: (currency: string, others: string[]) =>
			`成交额只算 ${currency}。其他币种（${others.map((code) => code || '未写币种').join('、')}）的订单算单数，不算金额。`,
		limits: '调整分层标准',
		names: { key: '核心客户', high: '高价值客户', potential: '潜力客户', lost: '流失客户' } as Record<
			string,
			string
		>,
		means: {
			key: () => '买得最多，或者介绍朋友来买过',
			high: () => '买得多，回头也勤',
			potential: () => '来过，还不常来',
			lost: (days: number) => `${days} 天没来，之后也没再买`,
		} as Record<string, (days: number) => string>,
		todo: {
			key: '一对一维护，新品先请他们尝。',
			high: '按喜好推荐，邀请加入会员。',
			potential: '先不催单，用内容和活动慢慢养。',
			lost: '少打扰，好好问候一次就够了。',
		} as Record<string, string>,
		verbs: {
			key: (n: number) => `邀请这 ${number(n)} 位进 VIP 群`,
			high: (n: number) => `给这 ${number(n)} 位写推荐`,
			potential: () => '去排本周内容',
			lost: (n: number) => `给这 ${number(n)} 位写问候`,
		} as Record<string, (n: number) => string>,
		people: (n: number, share: string) => `${number(n)} 人，占 ${share}`,
		value: (share: string) => `带来 ${share} 的成交`,
		came: (n: number) => `新进来 ${number(n)} 人`,
		went: (n: number) => `离开 ${number(n)} 人`,
		risen: '这个月升上来的',
		leaving: '快要流失的',
		list: '导出名单',
		nobody: '没有',
		days: (n: number) => `还有 ${n} 天`,
		brought: (n: number) => `带来 ${n} 单`,
		bought: (n: number) => `${number(n)} 单`,
		limitsHelp: '按成交额和下单次数一起排，都和平均水平比。',
		keyLimit: '核心客户占全部客户的百分比',
		highLimit: '高价值客户的百分比',
		lostLimit: '多少天没来算流失',
		save: '保存',
		forget: '删除一位客户',
		forgetHelp: '关于这位客户的记录和专属链接都会删掉。订单还在数据里，但不再属于任何人。',
		who: '客户的手机号或会员号',
		forgotten: '已删除这位客户。',
		import: '导入订单表',
		choose: '选择表格',
		old: '这是老式的 XLS，或者不是表格。请另存为 XLSX 或 CSV。',
		insecure: '换算手机号需要 HTTPS，请用 https:// 打开控制台。',
		unclear: (rows = 0) =>
			`${rows ? `有 ${number(rows)} 位客户没有生成链接。` : ''}手机号带星号、分机号，或被表格软件改成了 1.38E+10，认不出是谁。`,
		whence: '有些数字可能是没写国家代码的手机号。请填写它们属于哪个国家；如果是店里的会员号，请勾选下面的选项。',
		own: '这些长数字是店里的会员号，不是手机号',
		country: '没写国家代码的手机号，国家代码是',
		messages: '要发的消息',
		messagesHelp: '这里不会自动发送：一条条复制，到微信或短信里发给对方。每条都带专属链接，点开就知道是谁来了。',
		copied: (n: number, of: number) => `共 ${number(of)} 位，已发 ${number(n)} 位`,
		copyAddress: '复制号码',
		more: (n: number) => `再显示一些（还有 ${number(n)} 位）`,
		keptHere: '勾选、姓名和手机号保存在这台设备上，直到你点“发完了”或退出登录。',
		finish: '发完了，从这台设备清除',
		unfinished: (tier: string, n: number) => `给${tier}的消息还没发完，已发 ${number(n)} 位。`,
		resume: '接着发',
		customerColumn: '手机号或会员号',
		personName: '姓名',
		links: '专属链接',
		linksHelp: '每位客户一条链接，点开就知道是谁来了。下次发消息时带上它，目标网页不会知道是谁。',
		to: '链接打开哪里',
		other: '其他短链',
		ending: '短链后缀',
		passes: '每条链接就是一份入群邀请，7 天有效。客户转发给别人，别人也能进。',
		open: '这个群谁都能进，不需要邀请。',
		noGroup: '还没有凭邀请入群的群。',
		makeGroup: '先建一个 VIP 群',
		waits: '这个群还没有二维码，现在谁也进不去。',
		upload: '先上传群码',
		friends: '客户转给朋友，朋友下的单也算这位客户带来的。勾选后这条短链会开启订单追踪，店铺要先接入。',
		message: '要发的话',
		messageHow: '【链接】会换成每位客户自己的链接。名单里每人一条，可以直接发。',
		invite: '邀请进 VIP 群',
		invitation: '您是我们的老客人了，想请您进老客小群，新品先尝：【链接】\n这条链接是专门给您的。',
		greetings: {
			key: '您是我们的老客人了，上新先告诉您：【链接】',
			high: '给您挑了几样可能喜欢的，有空看看：【链接】',
			lost: '好久没见您啦，最近上了些新东西，有空来看看：【链接】',
		} as Record<string, string>,
		orTable: '或者选一张有很多客户的表格',
		hashed: '现在看不到手机号或邮箱',
		found: (n: number, missing: number) => `找到 ${n} 个手机号或邮箱，还有 ${missing} 个看不到`,
		hashedHow: '手机号和邮箱从不上传，只有你的手机或电脑知道。再选一次店铺的订单表，这里和名单里就能看到了。',
		orderTable: '选择订单表',
		nameless: (id: string) => `客户 ${id}`,
		spent: (n: number, value: string) => `近一年买了 ${number(n)} 单，共 ${value}。`,
		friendsBought: (n: number) => `朋友买了 ${number(n)} 单。`,
		last: (d: string) => `最近一次是 ${d}。`,
		likes: (of: string) => `喜欢：${of}。`,
		make: '生成链接',
		url: '专属链接',
		headers: (only: string) => [
			'客户',
			'分层',
			'月初分层',
			'订单',
			only ? `成交额（只算 ${only}，不含其他币种）` : '成交额',
			'带来的订单',
			'最近一次',
			'喜好',
		],
	},
});
