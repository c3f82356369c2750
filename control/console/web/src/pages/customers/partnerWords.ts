import { day, number } from '../../text/format';
import { words } from '../../text/language.svelte';

/** Whether a shop has a name, and not only a domain. */
const named = (shop: string): boolean => !/^\S+\.\S+$/.test(shop);

export const partnerWords = words({
	en: {
		title: 'Partners', none: 'No partners yet', noneText: 'Does someone recommend your shop? Give them a personal link and a commission on the orders it brings in.', why: 'Commission is paid only on completed sales, and only to the partner who referred them. WeChat and other apps ban domains that pay for clicks or shares.',
		add: 'New partner', name: 'Name', ending: 'Short name for the link', endingHelp: 'Use lowercase letters and digits, starting with a letter. Example: li', leads: 'Destination of their link', share: 'Commission (% of each order)', window: 'Attribution window (days after a click)', hold: 'Holding period (days after an order)', customer: 'Their customer ID', payout: 'Payout method', save: 'Save', paused: 'Stop paying commission on new orders',
		space: 'Space of their links (cannot be changed later)', anySpace: 'Any', onlyIn: (space: string) => `Only links in “${space}” count.`,
		columns: ['partner', 'name', 'month', 'orders', 'payable', 'on hold', 'paid', 'payout method', 'currency'], month: 'Month', table: 'Download CSV', orders: (n: number) => `${number(n)} ${n === 1 ? 'order' : 'orders'}`,
		unconfirmed: 'An order appears here once your shop’s server or an imported table has confirmed it.', page: 'Copy their page link', remove: 'Delete', edit: 'Edit', addLink: 'Add a link',
		pay: (sum: string) => `Mark ${sum} as paid`, paidHow: 'Suodi does not transfer money. Pay the partner as usual, then record the payment here. This cannot be undone.', removeHow: 'Their page will stop working, and their commission records will be permanently deleted.', counts: 'Approve', rejects: 'Reject', waiting: (n: number) => `${n === 1 ? '1 order is' : `${number(n)} orders are`} waiting for your decision.`, waitingAll: (n: number) => `Across all months, ${n === 1 ? '1 order is' : `${number(n)} orders are`} waiting for your decision.`, review: 'Review', allCount: 'Approve all', allRejected: 'Reject all', judged: (n: number, counts: boolean) => `${n === 1 ? '1 order' : `${number(n)} orders`} ${counts ? 'approved' : 'rejected'}`, gone: 'This page cannot be shown, or its address is incomplete.',
		partner: 'Partner', of: (who: string, month: string) => `Commission for ${who}, ${month}`, paysAt: (shop: string) => `${named(shop) ? shop : 'The shop'} pays the commission.`, paidOn: (d: string) => `Paid on ${day(d)}`, mine: 'My links', clicks: (n: number, orders?: number) => `${number(n)} ${n === 1 ? 'visit' : 'visits'}${orders === undefined ? '' : `, ${number(orders)} ${orders === 1 ? 'order' : 'orders'}`} this month`, copy: 'Copy the link', saveCode: 'Save the QR code',
		taken: 'deducted from the next payment', held: 'on hold', soon: (sum: string, d: string) => `${sum} can be paid on ${day(d)} at the earliest, unless the goods are returned.`, doubtful: (sum: string, mine: boolean) => (mine ? `${sum} is waiting for your decision.` : `The shop is still checking ${sum}.`), yours: 'waiting for your decision', states: { held: 'under review', payable: 'payable', paid: 'paid', rejected: 'rejected' } as Record<string, string>, until: (d: string) => `payable from ${day(d)}`,
		reasons: { own: 'looks like the partner’s own order', quick: 'placed within two seconds of the click', large: 'much larger than usual', claimed: 'the click was not reported at the time of the order' } as Record<string, string>,
		lines: 'Orders', refund: 'refund', number: (ending: string) => (ending ? `no. …${ending}` : ''), nothing: 'No orders this month', before: 'Earlier months',
		how: 'How commission is calculated', rules: (share: number, window: number, hold: number) => [`The commission is ${share}% of the value of orders placed within ${window} days of the click.`, `Commission becomes payable ${hold} days after the order, unless the goods are returned.`, 'Clicks and shares earn no commission, because WeChat does not allow rewards for sharing.'],
	},
	zh: {
		title: '推广联盟', none: '还没有推荐人', noneText: '有人愿意推荐你？给一条专属链接，卖出去的分一份。', why: '只按成交给佣金，不发展下线。为点击和转发付钱，微信等平台会封域名。',
		add: '添加推荐人', name: '怎么称呼', ending: '短名，用在链接里', endingHelp: '用小写字母和数字，例如 li。', leads: '链接打开哪个网页', share: '佣金比例 %', window: '点开后几天内下单有效', hold: '几天后可结算', customer: '推荐人自己的客户编号', payout: '收款方式', save: '保存', paused: '新订单不再计佣金',
		space: '短链所在的空间（以后不能改）', anySpace: '不限', onlyIn: (space: string) => `只计入“${space}”里的短链。`,
		columns: ['短名', '推荐人', '月份', '订单', '可结算', '暂不能结算', '已付', '收款方式', '币种'], month: '月份', table: '下载本月表格', orders: (n: number) => `${number(n)} 单`,
		unconfirmed: '商店的服务器上报，或者导入订单表之后，订单才会出现在这里。', page: '复制佣金页网址', remove: '删除', edit: '修改', addLink: '再加一条链接',
		pay: (sum: string) => `已付 ${sum}`, paidHow: '本系统不转账：照常付款，再回来记一笔。记下后不能撤回。', removeHow: '推荐人页面会失效，佣金记录也会删掉，不能恢复。', counts: '算佣金', rejects: '不算', waiting: (n: number) => `有 ${number(n)} 单等你核对。`, waitingAll: (n: number) => `各月加起来，还有 ${number(n)} 单等你核对。`, review: '去核对', allCount: '全部算佣金', allRejected: '全部不算', judged: (n: number, counts: boolean) => `${number(n)} 单${counts ? '算' : '不算'}佣金`, gone: '这个页面现在打不开，或者网址不完整。',
		partner: '推荐人', of: (who: string, month: string) => `${who} ${month}佣金`, paysAt: (shop: string) => `由${named(shop) ? shop : '店铺'}转账`, paidOn: (d: string) => `${day(d)}已付`, mine: '我的推广链接', clicks: (n: number, orders?: number) => `本月 ${number(n)} 次访问${orders === undefined ? '' : `，${number(orders)} 单`}`, copy: '复制链接', saveCode: '保存二维码',
		taken: '从下次付款里扣除', held: '暂时不能结算', soon: (sum: string, d: string) => `${sum} 过了退货期就能结算，最早 ${day(d)}`, doubtful: (sum: string, mine: boolean) => `${sum} 等${mine ? '你' : '店主'}核对`, yours: '等你核对', states: { held: '等店主核对', payable: '可结算', paid: '已付', rejected: '不算佣金' } as Record<string, string>, until: (d: string) => `退货期，${day(d)}可结算`,
		reasons: { own: '像是自己下的单', quick: '点开两秒内就下单', large: '比平时大很多', claimed: '点击和订单的上报时间对不上' } as Record<string, string>,
		lines: '订单', refund: '退款', number: (ending: string) => (ending ? `尾号 ${ending}` : ''), nothing: '这个月还没有订单', before: '以前的月份',
		how: '佣金怎么算', rules: (share: number, window: number, hold: number) => [`点开链接后 ${window} 天内下单，佣金 ${share}%。`, `满 ${hold} 天没退货，就能结算。`, '只按成交给佣金，点击和转发不算：微信不允许奖励转发。'],
	},
});
