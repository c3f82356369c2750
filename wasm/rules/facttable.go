package rules

import (
	"math"
	"slices"

	"suodi/wasm/abi"
)

// facts is the table of all facts. The compiler, its warnings, the fields of tests and the console's completion read
// it, and the manual is checked against it.
var facts = slices.Concat(headFacts, askedFacts)

// askedFacts are those of abi.AskedFacts. New facts go here: wasm/DESIGN.md has the steps.
var askedFacts = []fact{
	{
		name: "visit.method", kind: text,
		english: "such as GET or POST", chinese: "请求方法，如 GET、POST",
		words: []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"}, hasOtherWords: true,
	},
	{
		name: "visit.scheme", kind: text,
		english: "http or https", chinese: "http 或 https",
		words: []string{"http", "https"},
	},
}

// headFacts have a place in the visit's head, whose layout is final.
var headFacts = []fact{
	{
		name: "visit.platforms", kind: set,
		english: "all matching platforms", chinese: "识别出的全部平台",
		need: abi.FactPlatforms, off: abi.OffPlatforms,
	},
	{
		name: "visit.platform", kind: platform,
		english: "the most specific platform", chinese: "最具体的平台",
		need: abi.FactPlatforms, off: abi.OffPlatform, load: opI32Load16,
	},
	{
		name: "visit.os", kind: platform,
		english: "the operating system", chinese: "操作系统",
		need: abi.FactPlatforms, off: abi.OffOS, load: opI32Load16,
	},
	{
		name: "visit.device", kind: device,
		english: "mobile, tablet or desktop", chinese: "手机、平板或电脑",
		need: abi.FactPlatforms, off: abi.OffDevice, load: opI32Load8,
	},
	{
		name: "visit.bot", kind: boolean,
		english: "a bot", chinese: "机器人",
		need: abi.FactPlatforms, off: abi.OffBot, load: opI32Load8,
	},
	{
		name: "link.allow", kind: set,
		english: "only these apps can open the link", chinese: "允许访问的平台",
		need: abi.FactLink, off: abi.OffAllow,
	},
	{
		name: "link.guard", kind: set,
		english: "ask visitors to use a browser", chinese: "防红平台",
		need: abi.FactLink, off: abi.OffGuard,
	},
	{
		name: "link.missing", kind: boolean,
		english: "the path has no link", chinese: "这个路径没有链接",
		need: abi.FactLink, off: abi.OffNoLink, load: opI32Load8,
	},
	{
		name: "visit.os_major", kind: integer,
		english: "version of the system", chinese: "版本",
		need: abi.FactVersions, off: abi.OffOSMajor, load: opI64Load16,
		numbers: ranging(0, math.MaxUint16, "a version such as 17"),
	},
	{
		name: "visit.browser_major", kind: integer,
		english: "version of the browser", chinese: "版本",
		need: abi.FactVersions, off: abi.OffBrowserMajor, load: opI64Load16,
		numbers: ranging(0, math.MaxUint16, "a version such as 140"),
	},
	{
		name: "visit.browser", kind: text,
		english: "name of the browser", chinese: "名称",
		need: abi.FactVersions, off: abi.OffBrowser, load: opI32Load,
	},
	{
		name: "visit.country", kind: country,
		english: "two letters", chinese: "两个字母",
		need: abi.FactCountry, off: abi.OffCountry, load: opI32Load16,
	},
	{
		name: "visit.region", kind: text,
		english: "province or state", chinese: "省或州",
		need: abi.FactCountry, off: abi.OffRegion, load: opI32Load,
	},
	{
		name: "visit.language", kind: text,
		english: "the visitor’s preferred language", chinese: "首选语言",
		need: abi.FactLanguage, off: abi.OffLanguage, load: opI32Load,
	},
	{
		name: "visit.hour", kind: integer,
		english: "in the domain’s time zone", chinese: "按域名的时区",
		need: abi.FactClock, off: abi.OffHour, load: opI64Load8,
		numbers: ranging(0, 23, "0 to 23"),
	},
	{
		name: "visit.weekday", kind: integer,
		english: "1 Monday to 7 Sunday", chinese: "1 周一到 7 周日",
		need: abi.FactClock, off: abi.OffWeekday, load: opI64Load8,
		numbers: ranging(1, 7, "1 to 7: Monday is 1, Sunday is 7"),
	},
	{
		name: "visit.date", kind: integer,
		english: "such as 20270324", chinese: "如 20270324",
		need: abi.FactClock, off: abi.OffDate, load: opI64Load32,
		numbers: ranging(1000_01_01, 9999_12_31, "a date such as 20261001"),
	},
	{
		name: "visit.time", kind: integer,
		english: "Unix seconds", chinese: "Unix 秒",
		need: abi.FactClock, off: abi.OffTime, load: opI64Load,
		numbers: ranging(1e9, 1e11, `Unix seconds, such as timestamp("2026-12-24T18:00:00+08:00")`),
	},
	// One bit less than in the visit, so that it is an int and never negative.
	{
		name: "visit.hash", kind: integer,
		english: "constant per visitor and link", chinese: "同一访客在同一短链上不变",
		need: abi.FactHash, off: abi.OffHash, load: opI64Load, drop: 1,
		numbers: ranging(0, math.MaxInt64, "never negative"),
	},
	{
		name: "visit.ip", kind: address,
		english: "use it with inCIDR", chinese: "用于 inCIDR",
		need: abi.FactIP, off: abi.OffIP,
	},
	{
		name: "visit.host", kind: text,
		english: "the short link’s domain", chinese: "短链的域名",
		need: abi.FactHost, off: abi.OffHost, load: opI32Load,
	},
	{
		name: "visit.slug", kind: text,
		english: "the custom ending", chinese: "短链后缀",
		need: abi.FactSlug, off: abi.OffSlug, load: opI32Load,
	},
	{
		name: "visit.path", kind: text,
		english: "including the leading slash", chinese: "带斜杠",
		need: abi.FactPath, off: abi.OffPath, load: opI32Load, encoded: true,
	},
	{
		name: "visit.query", kind: text,
		english: "after the question mark", chinese: "问号后面",
		need: abi.FactQuery, off: abi.OffQuery, load: opI32Load, encoded: true,
	},
	{
		name: "visit.referrer", kind: text,
		english: "page that the visitor came from", chinese: "来源",
		need: abi.FactReferrer, off: abi.OffReferrer, load: opI32Load, encoded: true,
	},
	{
		name: "visit.referrer_host", kind: text,
		english: "without www.", chinese: "来源域名，不含 www.",
		need: abi.FactReferrer, off: abi.OffReferrer, load: opI32Load, host: true,
	},
	{
		name: "visit.user_agent", kind: text,
		english: "as sent by the browser", chinese: "原样",
		need: abi.FactUserAgent, off: abi.OffUserAgent, load: opI32Load,
	},
	{
		name: "visit.visitor", kind: integer,
		english: "constant per address and browser", chinese: "同一地址和浏览器不变",
		need: abi.FactVisitor, off: abi.OffVisitor, load: opI64Load, drop: 1,
	},
	{
		name: "visit.asn", kind: integer,
		english: "network number", chinese: "网络编号 (ASN)",
		need: abi.FactASN, off: abi.OffASN, load: opI64Load32,
	},
	{
		name: "link.tags", kind: tags,
		english: `as in "spring" in link.tags`, chinese: `如 "spring" in link.tags`,
		need: abi.FactLabels, off: abi.OffTags, load: opI32Load,
	},
	{
		name: "link.campaign", kind: text,
		english: "name of the campaign", chinese: "活动名称",
		need: abi.FactLabels, off: abi.OffCampaign, load: opI32Load,
	},
	{
		name: "visit.requested_with", kind: text,
		english: "package name of the Android app", chinese: "安卓应用包名",
		need: abi.FactRequestedWith, off: abi.OffRequestedWith, load: opI32Load,
	},
	{
		name: "visit.minute", kind: integer,
		english: "0 to 59", chinese: "0 到 59",
		need: abi.FactMinute, off: abi.OffMinute, load: opI64Load8,
		numbers: ranging(0, 59, "0 to 59"),
	},
	{
		name: "visit.browser_family", kind: text,
		english: "name of the browser on any device", chinese: "浏览器名称，不分设备",
		need: abi.FactFullVersions, off: abi.OffBrowserFamily, load: opI32Load,
	},
	{
		name: "visit.app_version", kind: text,
		english: `compares as a version: < "8.0.30"`, chinese: `按版本比较：< "8.0.30"`,
		need: abi.FactFullVersions, off: abi.OffAppVersion, load: opI32Load, version: true,
	},
	{
		name: "visit.os_version", kind: text,
		english: `compares as a version: <= "16.3"`, chinese: `按版本比较：<= "16.3"`,
		need: abi.FactFullVersions, off: abi.OffOSVersion, load: opI32Load, version: true,
	},
	{
		name: "visit.browser_version", kind: text,
		english: `compares as a version: < "100"`, chinese: `按版本比较：< "100"`,
		need: abi.FactFullVersions, off: abi.OffBrowserVersion, load: opI32Load, version: true,
	},
}
