package groupcode

import (
	"strings"
	"time"
)

// wechatLife is how long a WeChat group's code is shown after it was created. It works for seven days; the margin
// keeps visitors from being shown an expired one.
const wechatLife = 6*24*time.Hour + 12*time.Hour

func isWeChatGroup(url string) bool { return strings.HasPrefix(url, "https://weixin.qq.com/g/") }

// wechatEnd returns when to stop showing a WeChat group's code whose picture was saved at some time. A time that is
// zero or in the future counts as now.
func wechatEnd(saved, now time.Time, zone *time.Location) (time.Time, error) {
	if saved.IsZero() || saved.After(now) {
		saved = now
	}
	ends := saved.Add(wechatLife).UTC().Truncate(time.Hour)
	if !ends.After(now) {
		day := saved.In(zone).Format(time.DateOnly)
		return time.Time{}, refusal(Ended,
			"the picture is from "+day+", and a WeChat group's code only works for seven days; save a new code in the group")
	}
	return ends, nil
}
