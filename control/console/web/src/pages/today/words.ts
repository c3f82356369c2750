import { session } from '../../app/session.svelte';
import { clock, escapeControls, number } from '../../text/format';
import { words } from '../../text/language.svelte';
import type { Post } from '../week/week';

/** Who did something, unless it was oneself. */
const by = (post: Post, after: string) => (post.by === session.me?.id || !post.by_name ? '' : escapeControls(post.by_name) + after);
const at = (post: Post) => clock(post.at).slice(0, 5);

export const todayWords = words({
	en: {
		title: 'Today', date: (day: string, weekday: string) => `${weekday}, ${day}`, left: (n: number) => (n === 1 ? '1 thing left' : `${n} things left`),
		posts: 'Post in your groups', send: 'Send', post: (post: Post) => (post.skipped ? 'Skipped today' : `Sent at ${at(post)}`) + (by(post, '') && ` by ${by(post, '')}`), others: (n: number) => (n === 1 ? '1 other group' : `${n} other groups`), empty: (n: number) => `${n === 1 ? '1 group is' : `${n} groups are`} left out because nobody has been sent there yet. If a group already has members, enter its member count under Groups.`, noPost: 'Nothing is planned for today.', plan: 'Plan the week',
		codes: 'Replace group codes', quiet: 'Quiet groups', wake: 'Send a post', see: 'See suggestions', commissions: 'Partners’ commissions',
		done: 'All done for today', yesterday: 'Yesterday', visits: (n: string) => `${n} visits`, change: (change: string, day: string) => `${change} compared with the ${day} before`,
		best: (name: string, n: number) => `Most visits came from ${name}: ${number(n)}.`, next: 'Next',
		sendTo: (name: string) => `Send to ${name}`, copied: 'Text copied, including this group’s own link.', uncopied: 'Copy this text:',
		hold: 'Press and hold the picture to send it to the group', drag: 'Drag the picture into the group’s chat', then: 'Then paste the text.', copiedPlain: 'Text copied, including the link.', copiedText: 'Text copied.', paste: 'Paste it into the group’s chat.', group: 'Group',
		goOn: (name: string) => `Sent. Next: ${name}`, last: 'Sent', skip: 'Skip this group today', back: 'Back to today',
	},
	zh: {
		title: '今天', date: (day: string, weekday: string) => `${day} ${weekday}`, left: (n: number) => `还有 ${n} 件事`,
		posts: '发到群里', send: '去发', post: (post: Post) => by(post, ' ') + (post.skipped ? '今天不发' : `${at(post)} 已发`), others: (n: number) => `还有 ${n} 个群也可以发`, empty: (n: number) => `另有 ${n} 个群还没开始进人，先不用发。群里已经有人的话，到“群活码”里填写群人数。`, noPost: '今天没有排期。', plan: '去排期',
		codes: '更换群码', quiet: '唤醒沉默群', wake: '去唤醒', see: '看看怎么办', commissions: '核对佣金',
		done: '今天的事都做完了', yesterday: '昨天', visits: (n: string) => `${n} 次访问`, change: (change: string, day: string) => `${change} 比上${day}`,
		best: (name: string, n: number) => `${name}带来的访问最多，有 ${number(n)} 次。`, next: '接下来',
		sendTo: (name: string) => `发到${name}`, copied: '文案已复制，链接是这个群专用的。', uncopied: '复制这段文案：',
		hold: '长按图片，转发到群里', drag: '把图片拖到群聊里', then: '再粘贴文案，就发好了。', copiedPlain: '文案已复制，链接在里面。', copiedText: '文案已复制。', paste: '粘贴到群里就行。', group: '群',
		goOn: (name: string) => `发好了，下一个：${name}`, last: '发好了', skip: '这个群今天不发', back: '回到今天',
	},
});
