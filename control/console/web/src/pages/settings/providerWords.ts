import { words } from '../../text/language.svelte';

export const providerWords = words({
	en: {
		title: 'Single sign-on', add: 'Add a provider', none: 'Everybody signs in with a password or a passkey', noneHow: 'Let colleagues sign in with their company accounts.',
		nameHelp: 'Use lower-case letters and digits, such as company.', kind: 'Type', kinds: { openid: 'OpenID Connect', proxy: 'Authenticating proxy' } as Record<string, string>, label: 'Button text',
		issuer: 'Issuer URL', client: 'Client ID', secret: 'Client secret', redirect: (url: string) => `Register this redirect URL with the provider: ${url}`,
		header: 'Header with the e-mail address', networks: 'Proxy networks', networksHelp: 'The header is trusted only on connections from these networks.',
		claim: 'Groups claim', groups: 'Groups header', noGroups: 'The roles below depend on groups. Enter the name of the claim or header that contains them.',
		roles: 'Roles by group', rolesHelp: 'One per line, such as marketing = editor, or agency = member in brand. *@example.com means everyone with an address at that domain. Roles are owner, editor, member, creator and viewer. If empty, only people who already have an account here can sign in.',
		needsApproval: 'Anybody can have an account there, so * lets new people in only once you approve them here. To let colleagues in at once, write *@example.com with your domain.',
		badRole: (line: string) => `“${line}” should look like: marketing = editor. Roles are owner, editor, member, creator and viewer.`,
		trust: 'Trust e-mail addresses even if the provider does not say whether they are verified', only: 'Disable signing in with passwords and passkeys', onlyShort: 'only way to sign in',
		wayBack: 'If the provider fails, you can still sign in with the admin token: choose “Sign in with a token”. Make sure that you have it.', removeHow: 'People who have signed in with it will keep their accounts, but will need another way to sign in.',
		mail: 'E-mail', mailHow: 'With a mail server, Suodi can send invitations and password-reset links.', mailOff: 'Suodi no longer sends e-mail', host: 'SMTP server', hostHelp: 'Add the port if it is not the standard one, as in smtp.example.com:2525', security: 'Encryption',
		securities: { starttls: 'STARTTLS', tls: 'TLS', none: 'None' } as Record<string, string>, user: 'User name', password: 'Password', from: 'Sender', to: 'Send a test e-mail to', test: 'Send', tested: 'Test e-mail sent',
	},
	zh: {
		title: '单点登录', add: '添加登录方式', none: '大家都用密码或通行密钥登录', noneHow: '让同事用公司统一的账号登录。',
		nameHelp: '小写字母和数字，如 company', kind: '由谁验证', kinds: { openid: 'OpenID Connect', proxy: '前面的代理' } as Record<string, string>, label: '按钮上的文字',
		issuer: '登录服务的地址', client: 'Client ID', secret: 'Client secret', redirect: (url: string) => `在登录服务那里登记这个回调地址：${url}`,
		header: '邮箱所在的请求头', networks: '代理的网段', networksHelp: '只有从这些网段连接时，请求头才有效。',
		claim: '群组所在的 claim', groups: '群组所在的请求头', noGroups: '填写从哪里读取群组，下面的角色才会生效。',
		roles: '各群组的角色', rolesHelp: '每行一个，如 marketing = editor 或 agency = member in brand，*@example.com 表示邮箱在该域名下的所有人。角色有 owner、editor、member、creator、viewer。不填则只有已在这里的人能登录。',
		needsApproval: '任何人都能在那里注册，所以靠 * 进来的新人要先在这里获得批准。想让同事直接登录，请写 *@example.com（换成公司的域名）。',
		badRole: (line: string) => `“${line}”应写成 marketing = editor 这样。角色有 owner、editor、member、creator、viewer。`,
		trust: '对方没有说明邮箱是否验证过时，也当作已验证', only: '不再允许用密码或通行密钥登录', onlyShort: '唯一的登录方式',
		wayBack: '登录服务出故障时，可以选“用令牌登录”，用管理员令牌进来。请确认手里有它。', removeHow: '从那里登录过的人会保留，但需要换一种方式登录。',
		mail: '邮件', mailHow: '填好邮件服务器后，缩地可以发送邀请，也可以给忘记密码的人发链接。', mailOff: '不再发送邮件', host: 'SMTP 服务器', hostHelp: '端口特殊时一起写上，如 smtp.example.com:2525', security: '加密',
		securities: { starttls: 'STARTTLS', tls: 'TLS', none: '不加密' } as Record<string, string>, user: '用户名', password: '密码', from: '发件人', to: '发一封测试邮件到', test: '发送', tested: '测试邮件已发出',
	},
});
