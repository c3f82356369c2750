// Names of the operations in the audit log. The log has the API's ids, such as delete-domain-file,
// and summaries of changes in English.
import { fieldName } from '../../subjects/link/fields';
import { escapeControls } from '../../text/format';
import { language, words } from '../../text/language.svelte';

const verbs: Record<string, string> = {
	accept: '接受',
	adopt: '接管',
	begin: '开始',
	cancel: '取消',
	change: '更改',
	create: '新建',
	delete: '删除',
	edit: '修改',
	end: '结束',
	finalize: '完成',
	halt: '停止',
	import: '导入',
	issue: '签发',
	keep: '设置',
	note: '记录',
	promote: '启用',
	purge: '彻底删除',
	push: '推送',
	put: '设置',
	redeem: '使用',
	redeliver: '重发',
	remove: '移除',
	rename: '改名',
	renew: '更新',
	restore: '恢复',
	revoke: '撤销',
	rollback: '退回',
	rotate: '更换',
	set: '设置',
	settle: '结算',
	sign: '签发',
	stage: '上传',
	store: '保存',
	test: '测试',
	transfer: '转移',
	undo: '撤回',
	update: '修改',
};

const things: Record<string, string> = {
	acme: '证书账户',
	audit: '审计日志',
	'audit-retention': '审计日志期限',
	authority: '证书机构',
	blocklist: '黑名单',
	campaign: '活动',
	'blocklist-part': '黑名单',
	canary: '试用',
	certificate: '证书',
	chain: '规则顺序',
	guard: '风险改动的确认方式',
	risk: '有风险的改动',
	chunk: '文件',
	cluster: '集群升级',
	customers: '客户',
	orders: '订单表',
	'order-import': '订单表的导入',
	partner: '推荐人',
	commissions: '佣金',
	tiers: '客户分层标准',
	delivery: '通知',
	'kit-use': '模板内容',
	domain: '域名',
	'domain-file': '域名文件',
	sitemap: '站点地图',
	'site-paths': '网站路径的记录',
	edit: '批量修改',
	filter: '规则',
	'group-members': '群成员',
	identity: '节点身份',
	import: '导入',
	'join-token': '加入令牌',
	leadership: '主节点',
	link: '短链',
	list: '名单',
	'list-part': '名单',
	links: '短链',
	'live-code': '群活码',
	'live-links': '换码链接',
	'live-pass': '入群邀请',
	'live-pass-key': '入群邀请密钥',
	'live-secret': '换码链接',
	'live-slot': '群',
	'live-slot-code': '群码',
	'live-slot-members': '群成员',
	member: '控制节点',
	node: '控制节点',
	ownership: '归属',
	platform: '平台',
	refused: '被拒绝的请求',
	secret: '密钥',
	session: '登录',
	share: '分享页面',
	provider: '单点登录',
	applicant: '登录申请',
	mail: '邮件服务器',
	sessions: '登录',
	user: '用户',
	space: '空间',
	invitation: '邀请',
	me: '自己的资料',
	'session-code': '登录码',
	signer: '签名密钥',
	template: '常用设置',
	token: '令牌',
	trash: '回收站',
	'trash-retention': '回收站期限',
	voters: '投票节点数',
	webhook: '通知',
	'week-picture': '排期图片',
	worker: 'Worker',
};

const sums: Record<string, string> = {
	'to the trash': '放进回收站',
	'from the trash': '从回收站',
	purged: '彻底删除',
	'slug freed': '后缀已释放',
};

export function operationName(id: string): string {
	const [, verb = id, thing = ''] = /^([a-z]+)-(.+)$/.exec(id) ?? [];
	const [does, what] = [verbs[verb], thing && things[thing]];
	return language.code === 'zh' && does && what !== undefined ? does + what : escapeControls(id).replaceAll('-', ' ');
}

/** Names of what is stored with links, domains and users, beyond the fields of links. */
const storedNames = words<Record<string, string>>({
	en: {
		password_hash: 'Password',
		base_url: 'Address of short links',
		page_name: 'Name on pages',
		not_found_url: 'Destination of unknown links',
		root_url: 'Destination of the domain itself',
		guest_url: 'Links without signing in',
		fold_case: 'Ignore case',
	},
	zh: {
		password_hash: '密码',
		base_url: '短链的网址',
		page_name: '页面上的名称',
		not_found_url: '短链不存在时跳转',
		root_url: '直接打开域名时跳转',
		guest_url: '不登录也能新建',
		fold_case: '不区分大小写',
		footer_text: '页脚文字',
		footer_url: '页脚链接',
		logo_color: '标志颜色',
		time_zone: '时区',
		check_destinations: '检查目标网址',
		name: '名称',
		address: '邮箱',
		language: '语言',
		roles: '角色',
	},
});

/** Says one part of a summary: a field by its label, or a phrase. */
function describe(part: string): string {
	if (language.code === 'zh' && (sums[part] || part.startsWith('to '))) {
		return sums[part] ?? part.replace('to ', '指向 ');
	}
	return /^[a-z_]+$/.test(part) ? (storedNames()[part] ?? fieldName(part).replaceAll('_', ' ')) : part;
}

/** A summary such as "url, tags; to shop.example.com". */
export const sumUp = (summary: string): string =>
	escapeControls(
		summary
			.split(/(, |; )/)
			.map(describe)
			.join(''),
	);
