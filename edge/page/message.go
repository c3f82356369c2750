package page

// message is the texts of a page that only informs.
type message struct {
	Title string // also the heading
	Text  string // what happened
	Hint  string // what the visitor can do
	From  string // precedes the platform's name; empty: not shown
	Note  bool   // whether a reason is shown
	On    string // the button to Data.Target; empty: none
	Join  string // the same if that is a group with a name, which follows
	IPad  string // what to do on an iPad, whose Safari identifies itself as a Mac
}

// ByInvitation is the reason that Closed gives visitors without a pass for a group that needs one.
var ByInvitation = [languages]string{
	English: "You need an invitation. If you have one, open the link in it; otherwise, ask the shop for one.",
	Chinese: "入群需要邀请。已经收到邀请的，请打开邀请里的链接；还没有的，可以向店铺要。",
}

// CannotJoin returns the reason that Closed gives the visitors of a branch whose groups are full, or have no code.
func CannotJoin(lang Lang, branch string, isFull bool) string {
	switch {
	case lang == Chinese && isFull:
		return branch + "的群已经满了。请找店员加好友，请对方拉你进群；也可以过几天再扫。"
	case lang == Chinese:
		return branch + "的群暂时没有能用的二维码。请找店员加好友，请对方拉你进群；也可以稍后再扫。"
	case isFull:
		return "The group of " + branch + " is full. Ask the staff there to add you, or scan again in a few days."
	}
	return "The group of " + branch + " has no working code at the moment. Ask the staff there to add you, or scan again later."
}

// messages are the texts of every page without its own template. They state
// facts and blame nobody; Expired must fit links that expired, were archived or
// used up, and BadRequest must fit 400, 414 and 431.
var messages = [kinds][languages]message{
	Refused: {
		English: {
			Title: "This link cannot be opened here",
			Text:  "Its publisher has restricted where it can be opened.",
			Hint:  "Try another app or device, or ask whoever gave you the link.",
			From:  "This visit came from ",
			Note:  true,
			On:    "Continue",
			IPad:  "Are you on an iPad? Safari identifies itself as a Mac. Tap the button on the left of the address bar and choose “Request Mobile Website”. The link will then open.",
		},
		Chinese: {
			Title: "这个链接在这里打不开",
			Text:  "发布者限定了它可以在哪里打开，这次访问不在范围之内。",
			Hint:  "可以换一个应用或设备再试，或询问给你链接的人。",
			From:  "这次访问来自：",
			Note:  true,
			On:    "继续前往",
			IPad:  "你用的是 iPad 吗？它的 Safari 会自称 Mac。点一下地址栏左侧的按钮，选择“请求移动网站”，链接就会打开。",
		},
	},
	NotFound: {
		English: {
			Title: "This link does not exist",
			Text:  "The address may be mistyped, or the link may have been removed.",
			Hint:  "Check the address, or ask whoever gave it to you.",
		},
		Chinese: {
			Title: "没有这个链接",
			Text:  "地址可能输错了，也可能链接已被删除。",
			Hint:  "请核对地址，或询问给你链接的人。",
		},
	},
	Paused: {
		English: {
			Title: "This link is paused",
			Text:  "Its publisher has switched it off for now.",
			Hint:  "Try again later, or ask whoever gave you the link.",
		},
		Chinese: {
			Title: "这个链接已暂停",
			Text:  "发布者暂时停用了它。",
			Hint:  "可以过些时候再试，或询问给你链接的人。",
		},
	},
	Closed: {
		English: {Title: "You cannot join this group at the moment", Text: "You can continue from here.", On: "Continue", Join: "Join ", Note: true},
		Chinese: {Title: "这个群现在不能加入", Text: "可以从这里继续。", On: "继续前往", Join: "加入", Note: true},
	},
	Expired: {
		English: {
			Title: "This link is no longer available",
			Text:  "It has expired, reached its limit or been archived.",
			Hint:  "Ask whoever gave it to you for a new one.",
		},
		Chinese: {
			Title: "这个链接已失效",
			Text:  "它已经过期、用完了次数，或被归档。",
			Hint:  "可以向给你链接的人要一个新的。",
		},
	},
	Banned: {
		English: {
			Title: "This link has been banned",
			Text:  "The operator of this service has blocked access to it.",
			Hint:  "If you think this is a mistake, tell whoever gave you the link.",
			Note:  true,
		},
		Chinese: {
			Title: "这个链接已被封禁",
			Text:  "本服务的管理者停止了对它的访问。",
			Hint:  "如果你认为有误，请告诉给你链接的人。",
			Note:  true,
		},
	},
	Blocked: {
		English: {
			Title: "This link points to a blocked address",
			Text:  "The operator of this service does not allow links to it.",
			Hint:  "If you think this is a mistake, tell whoever gave you the link.",
			Note:  true,
		},
		Chinese: {
			Title: "这个链接的目标地址已被屏蔽",
			Text:  "本服务的管理者不允许跳转到那里。",
			Hint:  "如果你认为有误，请告诉给你链接的人。",
			Note:  true,
		},
	},
	Circular: {
		English: {
			Title: "This link does not go anywhere",
			Text:  "It points back to this service instead of to a page.",
			Hint:  "Tell whoever gave it to you that it needs to be corrected.",
		},
		Chinese: {
			Title: "这个链接没有去处",
			Text:  "它绕回了本服务，没有通往任何页面。",
			Hint:  "请告诉给你链接的人：它的目标地址需要更正。",
		},
	},
	Unavailable: {
		English: {
			Title: "Not available right now",
			Text:  "This link cannot be opened at the moment.",
			Hint:  "Wait a moment, then reload this page.",
		},
		Chinese: {
			Title: "暂时无法打开",
			Text:  "现在打不开这个链接。",
			Hint:  "请稍等片刻，再刷新这个页面。",
		},
	},
	Gone: {
		English: {
			Title: "This page is gone",
			Text:  "Its publisher has removed it for good.",
			Note:  true,
		},
		Chinese: {
			Title: "这个页面已不存在",
			Text:  "发布者已将它永久移除。",
			Note:  true,
		},
	},
	Withheld: {
		English: {
			Title: "Not available for legal reasons",
			Text:  "Its publisher may not show this page here.",
			Note:  true,
		},
		Chinese: {
			Title: "因法律原因无法访问",
			Text:  "发布者不能在这里提供这个页面。",
			Note:  true,
		},
	},
	OriginDown: {
		English: {
			Title: "This site is not answering",
			Text:  "The page cannot be loaded at the moment.",
			Hint:  "Wait a moment, then reload this page.",
		},
		Chinese: {
			Title: "网站暂时没有响应",
			Text:  "现在无法加载这个页面。",
			Hint:  "请稍等片刻，再刷新页面。",
		},
	},
	Maintenance: {
		English: {
			Title: "Closed for maintenance",
			Text:  "This page will be back when the work is done.",
			Hint:  "The address stays the same: open it again later.",
			Note:  true,
		},
		Chinese: {
			Title: "正在维护",
			Text:  "维护结束后，这个页面会恢复访问。",
			Hint:  "网址不变，请稍后再打开。",
			Note:  true,
		},
	},
	BadRequest: {
		English: {
			Title: "This request could not be read",
			Text:  "It is too long or malformed.",
			Hint:  "Go back to where you found the link and open it again.",
		},
		Chinese: {
			Title: "无法识别这个请求",
			Text:  "它太长，或格式不正确。",
			Hint:  "请回到链接的来处，重新打开一次。",
		},
	},
	Root: {
		English: {
			Title: "Nothing here",
			Text:  "This domain is only used for short links. It has no page of its own.",
			Hint:  "To open a link, enter its full address.",
		},
		Chinese: {
			Title: "这里没有内容",
			Text:  "这个域名用来打开短链接，本身没有页面。",
			Hint:  "要打开链接，请输入它的完整地址。",
		},
	},
	TooMany: {
		English: {
			Title: "Too many requests",
			Text:  "There have been too many requests in a short time.",
			Hint:  "Wait a moment, then open the link again.",
			Note:  true,
		},
		Chinese: {
			Title: "请求过于频繁",
			Text:  "短时间内的请求超过了允许的数量。",
			Hint:  "请稍等片刻，再打开链接。",
			Note:  true,
		},
	},
	Throttled: {
		English: {
			Title: "Too many wrong passwords",
			Text:  "For now, this link does not accept any more passwords from your network.",
			Hint:  "Make sure that you have the right password, wait a while, then open the link again.",
		},
		Chinese: {
			Title: "密码错误次数过多",
			Text:  "暂时不再接受来自你所在网络的密码尝试。",
			Hint:  "请稍等片刻，核对密码后再打开链接。",
		},
	},
	Uncounted: {
		English: {
			Title: "Your visits are not counted",
			Text:  "Opening this domain’s links in this browser is not counted in their statistics.",
			Hint:  "This lasts a year, or until you delete this browser’s cookies. To be counted again, open /.count-me-in on this domain.",
		},
		Chinese: {
			Title: "你的访问不会被统计",
			Text:  "用这个浏览器打开本域名的链接，不会计入访问统计。",
			Hint:  "有效期一年，清除浏览器 Cookie 后失效。要恢复统计，请打开本域名下的 /.count-me-in。",
		},
	},
	Counted: {
		English: {
			Title: "Your visits are counted",
			Text:  "Opening this domain’s links in this browser is counted in their statistics.",
			Hint:  "To stop being counted, open /.count-me-out on this domain.",
		},
		Chinese: {
			Title: "你的访问会被统计",
			Text:  "用这个浏览器打开本域名的链接，会计入访问统计。",
			Hint:  "不想被统计，请打开本域名下的 /.count-me-out。",
		},
	},
}
