package webhook

import (
	"fmt"
	"strings"

	"suodi/control/state/statepb"
)

// postsText returns a message, in a chat's language, with today's posts from the weeks of links. Each
// text is a paragraph of its own, ready to be copied.
func postsText(format string, e *statepb.Event) string {
	today, tomorrow, allDay, more := "Today: %s", "Tomorrow: %s", "all day", "… and %d more"
	if isChinese(format) {
		today, tomorrow, allDay, more = "今天发：%s", "明天发：%s", "全天", "……还有 %d 条"
	}
	var b strings.Builder
	count, listed := 0, 0
	for _, l := range e.GetLinks() {
		count += len(l.GetPosts())
	}
	for _, l := range e.GetLinks() {
		for _, p := range l.GetPosts() {
			hours := p.GetHours()
			if hours == "" {
				hours = allDay
			}
			heading := today
			if p.GetTomorrow() {
				heading = tomorrow
			}
			text := fmt.Sprintf(heading, p.GetTitle()+" ("+hours+")") + "\n\n" + p.GetText()
			if listed > 0 {
				text = "\n\n" + text
			}
			if listed > 0 && b.Len()+len(text) > maxText {
				fmt.Fprintf(&b, "\n\n"+more, count-listed)
				return b.String()
			}
			b.WriteString(text)
			listed++
		}
	}
	return b.String()
}

// isChinese reports whether messages in a format are in Chinese.
func isChinese(format string) bool { return format == WeCom || format == DingTalk || format == Feishu }
