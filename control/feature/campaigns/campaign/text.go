package campaign

import (
	"math"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"
	"golang.org/x/text/message"
)

// Text returns a report to paste into a chat, as a colleague would write it: in Chinese or English, without
// anything to be edited. More is the address of the page; empty: none.
func (r *Results) Text(chinese bool, more string) string {
	w := newWords(chinese)
	head := strings.Join(append([]string{w.head(r)}, r.Limits(chinese)...), "\n")
	totals := w.join([]string{w.clicks(r), w.orders(r), w.refunds(r)})
	parts := []string{head, totals, w.ranking(r), w.join([]string{w.goal(r), w.uncredited(r)}), w.next(r)}
	if more != "" {
		parts = append(parts, w.say("详细数据 %s", "More: %s", more))
	}
	return strings.Join(withoutEmpty(parts), "\n\n")
}

func withoutEmpty(texts []string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

// words writes sentences in one of two languages.
type words struct {
	*message.Printer // groups digits, in both
	chinese          bool
}

func newWords(chinese bool) words { return words{message.NewPrinter(language.English), chinese} }

// join makes a paragraph of those sentences that are not empty.
func (w words) join(sentences []string) string {
	return strings.Join(withoutEmpty(sentences), w.say("", " "))
}

func (w words) say(chinese, english string, values ...any) string {
	if w.chinese {
		return w.Sprintf(chinese, values...)
	}
	return w.Sprintf(english, values...)
}

func (w words) day(day string) string {
	at, err := time.Parse(time.DateOnly, day)
	if err != nil {
		return day
	}
	if w.chinese {
		return at.Format("1月2日")
	}
	return at.Format("2 January")
}

// head says what the report is about, and until when if its last day is not over.
func (w words) head(r *Results) string {
	zone, err := time.LoadLocation(r.TimeZone)
	if err != nil || r.AsOf.In(zone).Format(time.DateOnly) != r.To {
		return w.period(r)
	}
	return w.say("%s（截至 %s）", "%s (as of %s)", w.period(r), r.AsOf.In(zone).Format(w.say("15:04", "15:04 MST")))
}

func (w words) period(r *Results) string {
	title := r.Title
	if title == "" {
		title = w.say("全部短链", "All links")
	}
	from, to := w.day(r.From), w.day(r.To)
	if r.From == r.To {
		return w.say("【%s】%s", "%s, %s", title, to)
	}
	if month := len("2026-12"); len(r.From) > month && strings.HasPrefix(r.To, r.From[:month]) { // say it once
		if w.chinese {
			_, to, _ = strings.Cut(to, "月")
		} else {
			from, _, _ = strings.Cut(from, " ")
		}
	}
	return w.say("【%s】%s至%s", "%s, %s to %s", title, from, to)
}

// before names the days that the results are compared with.
func (w words) before(r *Results) string {
	switch days := len(r.Days); {
	case r.Compared != "":
		return r.Compared
	case days == 1 && r.UpToHour:
		return w.say("昨天同一时段", "yesterday up to this hour")
	case days == 1:
		return w.say("前一天", "the day before")
	case days == 7:
		return w.say("前一周", "the week before")
	default:
		return w.say("之前 %d 天", "the %d days before", days)
	}
}

func (w words) clicks(r *Results) string {
	text := ""
	if r.isIncomplete() {
		text = w.say("至少", "At least ")
	}
	now, before, than := r.Now.People, r.Before.People, w.before(r)
	if text += w.count(now, "访问 %d 次", "click"); now == 0 {
		text = w.say("没有人访问", "No clicks")
	}
	if before >= 20 {
		switch change := int(math.Round(100 * (float64(now)/float64(before) - 1))); {
		case now == 0:
			text += w.say("，%s有 %d 次", "; %s had %d", than, before)
		case change >= 200:
			text += w.say("，是%s的 %d 倍", ", %[2]d times as many as %[1]s", than, (now+before/2)/before)
		case change > 0:
			text += w.say("，比%s多 %d%%", ", %[2]d%% more than %[1]s", than, change)
		case change < 0:
			text += w.say("，比%s少 %d%%", ", %[2]d%% fewer than %[1]s", than, -change)
		default:
			text += w.say("，和%s持平", ", as many as %s", than)
		}
	}
	return text + w.say("。", ".")
}

func (w words) orders(r *Results) string {
	if r.Now.Orders == 0 {
		return ""
	}
	text := w.count(r.Now.Orders, "成交 %d 单", "order")
	if r.Now.Unconfirmed == r.Now.Orders {
		text += w.say("（商店还没确认）", " (not confirmed by the shop)")
	} else if r.Now.Unconfirmed > 0 {
		text += w.say("（其中 %d 单商店还没确认）", " (%d of them not confirmed by the shop)", r.Now.Unconfirmed)
	}
	if len(r.Now.Values) > 0 {
		text += w.say("，%s", ", worth %s", w.amounts(r.Now.Values))
	}
	return text + w.say("。", ".")
}

func (w words) refunds(r *Results) string {
	if r.Refunds == nil || len(r.Refunds.Values) == 0 {
		return ""
	}
	text := w.say("已扣除退款 %s", "Refunds of %s are deducted", w.amounts(r.Refunds.Values))
	if r.Refunds.Full > 0 {
		orders := w.amount(ofOrders, r.Refunds.Full)
		text += w.say("，已退款或取消的 %s没有计入", ", and with them %s refunded or cancelled", orders)
	}
	return text + w.say("。", ".")
}

// amounts lists sums of money in several currencies.
func (w words) amounts(values []Value) string {
	text := ""
	for i, v := range values {
		switch {
		case i == 0:
		case i < len(values)-1:
			text += w.say("、", ", ")
		default:
			text += w.say("、", " and ")
		}
		text += w.money(v)
	}
	return text
}

func (w words) money(v Value) string {
	// Halves are rounded up, as in the console. Formatting alone would round them to the even number.
	amount := w.Sprintf("%.0f", math.Round(v.Amount))
	if v.Amount < 1000 && v.Amount != math.Trunc(v.Amount) {
		amount = w.Sprintf("%.2f", v.Amount)
	}
	switch {
	case w.chinese && v.Currency == "CNY":
		return amount + " 元"
	case v.Currency == "":
		return amount
	}
	return amount + " " + v.Currency
}

func (w words) count(n uint64, chinese, english string) string {
	if n == 1 {
		return w.say(chinese, "%d "+english, n)
	}
	return w.say(chinese, "%d "+english+"s", n)
}

// amount returns a number of what a goal counts, with its unit.
func (w words) amount(of string, n uint64) string {
	switch of {
	case ofOrders:
		return w.count(n, "%d 单", "order")
	case ofMembers:
		return w.count(n, "%d 人", "member")
	}
	return w.count(n, "%d 次", "click")
}

// goal says how far the campaign is. Where the other figures are a part of it, it says that these are not.
func (w words) goal(r *Results) string {
	isPart := r.Scope.IsFiltered() || r.FirstDay != "" && r.From != r.FirstDay || r.To < r.lastDay()
	if r.Goal == nil || r.Starts != "" || !isPart {
		return w.progress(r)
	}
	return w.say("整个活动：%s", "The whole campaign: %s", w.progress(r))
}

// uncredited says which orders count, where a campaign that aims at orders has none: the shop may well have some.
func (w words) uncredited(r *Results) string {
	if r.Goal == nil || r.Goal.Of != ofOrders || r.Goal.Reached > 0 || r.Starts != "" || r.Uncredited {
		return ""
	}
	return w.say(
		"只有带着活动短链的点击编号，或者客户上一次是从活动短链来的订单，才算进活动。",
		"An order counts only if it carries the click id of one of the campaign’s links, or its customer last came through one.",
	)
}

// lastDay returns the last day that the whole campaign has had so far.
func (r *Results) lastDay() string {
	zone, err := time.LoadLocation(r.TimeZone)
	if err != nil {
		return r.To
	}
	today := r.AsOf.In(zone).Format(time.DateOnly)
	if r.Ends != "" {
		return min(today, r.Ends)
	}
	return today
}

func (w words) progress(r *Results) string {
	g := r.Goal
	switch {
	case r.Starts != "":
		return w.say("活动 %s才开始，以上数据不计入活动。", "The campaign starts on %s, so none of this counts yet.", w.day(r.Starts))
	case g == nil:
		return ""
	}
	target, reached := w.amount(g.Of, g.Target), w.amount(g.Of, g.Reached)
	switch {
	case g.Reached == g.Target:
		return w.say("目标 %s已经达成。", "The goal of %s has been reached.", target)
	case g.Reached > g.Target:
		return w.say("目标 %s已经达成，一共 %s。", "The goal of %s has been reached: %s in total.", target, reached)
	case g.Over:
		return w.say("目标 %[1]s，最后做到 %[2]s。", "The goal was %[1]s; we got %[3]d.", target, reached, g.Reached)
	case g.Reached == 0:
		return w.say("目标 %s，现在还是 0。", "The goal is %s; there are none yet.", target)
	}
	so := w.say("目标 %[1]s，已经做到 %[2]s。", "So far, we have %[3]d of the %[1]s we want.", target, reached, g.Reached)
	if g.Of == "orders" && g.Reached == r.Now.Orders || g.Of == "clicks" && g.Reached == r.Now.People { // said before
		left := g.Target - g.Reached
		so = w.say("离目标 %[1]s还差 %[2]s。", "Our goal is %[1]s: %[3]d to go.", target, w.amount(g.Of, left), left)
	}
	switch {
	case g.Expected == 0: // it is too early to say
		return so
	case g.On != "":
		return so + w.say("照这个速度，%s就能达成。", " At this pace, we will get there on %s.", w.day(g.On))
	case r.Ends == "":
		return so + w.say("照现在的速度，一年也做不到。", " At this pace, reaching it will take more than a year.")
	}
	missing := g.Target - min(g.Expected, g.Target)
	return so + w.say("照现在的速度，结束时还差 %[1]s。", " At this pace, we will be %[2]d short at the end.", w.amount(g.Of, missing), missing)
}

// Say returns what is to be done, without figures.
func (r *Results) Say(chinese bool) string {
	w := newWords(chinese)
	lines := make([]string, len(r.Steps))
	for i, s := range r.Steps {
		lines[i] = w.step(s)
	}
	return strings.Join(lines, "\n")
}

// next names the first things to be done.
func (w words) next(r *Results) string {
	some := Results{Steps: r.Steps[:min(len(r.Steps), 2)]}
	return some.Say(w.chinese)
}

func (w words) expiring(s Step) string {
	if s.Left == 0 {
		return w.say("“%s”的群二维码该换了。", "“%s” needs a new code soon.", s.Group)
	}
	places := w.count(uint64(s.Left), "%d 个名额", "place")
	return w.say("“%s”只剩 %s，请加一个备用群。", "“%s” has only %s left: please add a spare group.", s.Group, places)
}

func (w words) step(s Step) string {
	switch s.Kind {
	case "dead":
		return w.say("记得换一下“%s”的网址，已经打不开了。", "Please give “%s” a new destination: its page is gone.", s.Title)
	case "full":
		return w.say("“%s”满了，扫码的人进不了群，快建个新群。", "“%s” is full and turns people away: it needs a new group.", s.Group)
	case "codeless":
		return w.say("“%s”没有能用的群二维码，请上传一个。", "“%s” has no code that works: please upload one.", s.Group)
	case "expiring":
		return w.expiring(s)
	case "untracked":
		return w.say(
			"有 %s还没开启订单统计，带来的订单算不进来。", "Order tracking is off for %s, so orders may be missing.",
			w.count(uint64(s.Links), "%d 条短链", "link"),
		)
	case "refused":
		return w.say("有 %d 次访问被拒绝了，看看规则和短链的访问限制对不对。", "%d clicks were refused. Please check the rules, and which apps the links allow.", s.Visits)
	case "silent":
		return w.say(
			"%[2]s之后就没有来自 %[1]s 的访问了，可能域名被它拦截，先去看看。",
			"There have been no clicks from %[1]s since %[2]s: it may be blocking the domain. Please check.",
			map[bool]string{true: s.Chinese, false: s.English}[w.chinese],
			w.day(s.Since),
		)
	case "unseen":
		switch poster := s.LinkKind == "poster"; {
		case poster && s.Since != "":
			return w.say("去看看“%s”的海报还在不在，%s之后就没人扫了。", "Is the poster “%s” still up? Nobody has scanned it since %s.", s.Title, w.day(s.Since))
		case poster:
			return w.say("去看看“%s”的海报还在不在，一直没人扫。", "Is the poster “%s” still up? Nobody has scanned it.", s.Title)
		case s.Since != "":
			return w.say("“%s”从 %s之后就没人点了，可以再发一次。", "Nobody has opened “%s” since %s: you could post it again.", s.Title, w.day(s.Since))
		}
		return w.say("“%s”一直没人点，看看发出去了没有。", "Nobody has opened “%s”: has it been posted?", s.Title)
	}
	return w.say(
		"“%[1]s”的 %[2]s 页卖得更好，有 %[3]d%% 的把握，可以全部换成它。",
		"Page %[2]s of “%[1]s” sells more (%[3]d%% sure): you can send everybody there.",
		s.Title,
		s.Target,
		s.Sure,
	)
}
