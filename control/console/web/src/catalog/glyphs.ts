// Glyphs of platforms, on a 24 px grid with 1.7 px lines. They show what people do there and are
// not logos. A platform without its own glyph gets that of its kind.
const glyphs: Record<string, string> = {
	wechat: 'M9 4H4.500C3.700 4 3 4.700 3 5.500v6c0 .800.700 1.500 1.500 1.500H5v3l3-3M9 4h4.500c.800 0 1.500.700 1.500 1.500V8M10.500 8h9c.800 0 1.500.700 1.500 1.500v6c0 .800-.700 1.500-1.500 1.500H19v3l-3.500-3h-5c-.800 0-1.500-.700-1.500-1.500v-6C9 8.700 9.700 8 10.500 8Z',
	qq: 'M12 4c5 0 8.500 3.200 8.500 7.500S17 19 12 19c-1 0-2-.100-2.800-.400L5 20.500l.800-3.600C4.300 15.500 3.500 13.700 3.500 11.500 3.500 7.200 7 4 12 4ZM8.700 11.500h.01M15.300 11.500h.01',
	wecom: 'M4 8h16v11H4zM9 8V5h6v3M4 13h16M12 12v2',
	dingtalk: 'M6 17V11a6 6 0 0 1 12 0v6l1.500 1.500h-15zM10 21h4M12 3v2',
	alipay: 'M4 5h16v14H4zM9 8l3 4 3-4M12 12v4.500M9.500 12.500h5M9.500 14.700h5',
	taobao: 'M5 8h14l1 12H4zM8.500 10.500V7.500a3.500 3.500 0 0 1 7 0v3',
	douyin: 'M9 17.500V5.500l10-1.500v11.500M9 17.500a2.500 2.500 0 1 1-5 0 2.500 2.500 0 0 1 5 0ZM19 15.500a2.500 2.500 0 1 1-5 0 2.500 2.500 0 0 1 5 0Z',
	kuaishou: 'M3.500 7h11v10h-11zM14.500 11l6-3.500v9l-6-3.500',
	xiaohongshu: 'M12 7c-2-1.700-4.700-2-8-2v13c3.300 0 6 .300 8 2 2-1.700 4.700-2 8-2V5c-3.300 0-6 .300-8 2Zm0 0v13',
	weibo: 'M4 10v4l3 .500L8.500 19h2.500l-1-4 7 3V6L7 9.500ZM20 10.500v3',
	feishu: 'M6 3.500h8l4.500 4.500v12.500H6zM13.500 3.500V8.500h5M9 12.500h6M9 16h6',
	ios: 'M8 3h8a1.500 1.500 0 0 1 1.500 1.500v15A1.500 1.500 0 0 1 16 21H8a1.500 1.500 0 0 1-1.500-1.500v-15A1.500 1.500 0 0 1 8 3ZM10.500 5.500h3',
	android:
		'M8 3h8a1.500 1.500 0 0 1 1.500 1.500v15A1.500 1.500 0 0 1 16 21H8a1.500 1.500 0 0 1-1.500-1.500v-15A1.500 1.500 0 0 1 8 3ZM6.500 17h11M12 19h.01',
	harmonyos:
		'M6.500 4h11A2.500 2.500 0 0 1 20 6.500v11a2.500 2.500 0 0 1-2.500 2.500h-11A2.500 2.500 0 0 1 4 17.500v-11A2.500 2.500 0 0 1 6.500 4ZM9 9.500h.01M15 9.500h.01M8.500 14h7',
	desktop: 'M3.500 5h17v11h-17zM12 16v3.500M8.500 19.500h7',
	browser:
		'M12 20.500a8.500 8.500 0 1 0 0-17 8.500 8.500 0 0 0 0 17ZM3.500 12h17M12 3.500c5 5 5 12 0 17-5-5-5-12 0-17Z',
	crawler: 'M12 4v16M4 12h16M6.500 6.500l11 11M17.500 6.500l-11 11',
	app: 'M5 5h5.500v5.500H5zM13.500 5H19v5.500h-5.500zM5 13.500h5.500V19H5zM13.500 13.500H19V19h-5.500z',
	more: 'M6.5 11.60a0.4 0.4 0 1 0 0 0.8a0.4 0.4 0 1 0 0-0.8M12 11.60a0.4 0.4 0 1 0 0 0.8a0.4 0.4 0 1 0 0-0.8M17.5 11.60a0.4 0.4 0 1 0 0 0.8a0.4 0.4 0 1 0 0-0.8',
};

const kinds: Record<string, string> = { os: 'desktop', device: 'ios', crawler: 'crawler' };
const same: Record<string, string> = {
	qzone: 'qq',
	tiktok: 'douyin',
	windows: 'desktop',
	macos: 'desktop',
	linux: 'desktop',
	chromeos: 'desktop',
	mobile: 'ios',
	tablet: 'harmonyos',
	quark: 'browser',
	uc: 'browser',
	qqbrowser: 'browser',
	webview: 'browser',
	toutiao: 'feishu',
	zhihu: 'xiaohongshu',
	bilibili: 'kuaishou',
	telegram: 'wechat',
	line: 'wechat',
	messenger: 'wechat',
	whatsapp: 'wechat',
	kakaotalk: 'wechat',
	googlebot: 'crawler',
	bingbot: 'crawler',
	baiduspider: 'crawler',
};

export const glyph = (id: string, kind = 'app'): string =>
	glyphs[id] ?? glyphs[same[id] ?? ''] ?? glyphs[kinds[kind] ?? 'app'] ?? '';
