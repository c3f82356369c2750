package account

import (
	"fmt"

	"suodi/control/lib/mail"
)

// TrialLetter returns the message that tries the mail settings.
func TrialLetter(to string, inChinese bool) mail.Message {
	if inChinese {
		return mail.Message{To: to, Subject: "缩地可以发邮件了", Text: "收到这封邮件，说明设置正确。"}
	}
	return mail.Message{
		To:      to,
		Subject: "Suodi can send mail",
		Text:    "If you can read this message, the mail settings work.",
	}
}

// InvitationLetter returns the message with which somebody invites a colleague to open a URL.
func InvitationLetter(to, inviter, url string, inChinese bool) mail.Message {
	subject := "%s has invited you to create short links"
	text := "%s has invited you to create short links together.\n\n" +
		"Open this link to sign in. It works only once, and expires within a week:\n\n%s\n\n" +
		"If you do not know who that is, ignore this message.\n"
	if inChinese {
		subject = "%s 邀请您一起做短链"
		text = "%s 邀请您一起做短链。\n\n" +
			"打开这个链接即可登录，只能用一次，一周内有效：\n\n%s\n\n" +
			"如果不认识对方，请忽略这封邮件。\n"
	}
	name := mail.Name(inviter)
	return mail.Message{To: to, Subject: fmt.Sprintf(subject, name), Text: fmt.Sprintf(text, name, url)}
}

// ResetLetter returns the message with the URL at which a user chooses a new password.
func ResetLetter(to, user, url string, inChinese bool) mail.Message {
	subject := "Choose a new password"
	text := "Somebody, most likely you, has asked to reset the password for %s.\n\n" +
		"Open this link to choose a new one. It works only once, and expires within an hour:\n\n%s\n\n" +
		"If it was not you, ignore this message. Your password will not change.\n"
	if inChinese {
		subject = "设一个新密码"
		text = "有人（多半是您自己）忘了 %s 的密码。\n\n" +
			"打开这个链接设一个新密码，只能用一次，一小时内有效：\n\n%s\n\n" +
			"如果不是您本人，不用理会，原来的密码不变。\n"
	}
	return mail.Message{To: to, Subject: subject, Text: fmt.Sprintf(text, mail.Name(user), url)}
}
