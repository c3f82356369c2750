package campaign

import "strings"

// Scope says which clicks and orders results are about, besides their days. It travels with them, so that a part is
// never taken for the whole.
type Scope struct {
	Tag     string      `json:"tag,omitempty" doc:"Only links with this tag count. Absent for a campaign, which chooses its links itself."`
	Space   string      `json:"space,omitempty" doc:"Title of the space whose links count; absent: any space, or none."`
	Domain  string      `json:"domain,omitempty" doc:"Domain whose links count; absent: any."`
	Partial bool        `json:"partial,omitempty" doc:"Only some links of that place count: those that the viewer, or the creator of the campaign or the shared page, has access to."`
	Filter  []Condition `json:"filter,omitempty" doc:"Only clicks that meet all these conditions count, and their orders."`
}

// Condition is a property by which results are filtered.
type Condition struct {
	By     string   `json:"by" doc:"Property, as in breakdowns, or link."`
	Values []string `json:"values" doc:"Readable names of the values, any of which matches; -: none, or unknown."`
}

// IsFiltered reports whether the results leave out some of the clicks on their links.
func (s *Scope) IsFiltered() bool { return len(s.Filter) > 0 }

// Limits returns a sentence for each way in which the results are not the whole that their title suggests.
func (r *Results) Limits(chinese bool) []string {
	w := newWords(chinese)
	return withoutEmpty([]string{w.place(&r.Scope), w.filter(&r.Scope), w.outside(r), w.coverage(r), w.unclicked(r)})
}

func (w words) place(s *Scope) string {
	var limits []string
	if s.Tag != "" {
		limits = append(limits, w.say("带标签“%s”", "with the tag “%s”", s.Tag))
	}
	if s.Space != "" {
		limits = append(limits, w.say("在“%s”里", "in “%s”", s.Space))
	}
	if s.Domain != "" {
		limits = append(limits, w.say("在 %s 上", "on %s", s.Domain))
	}
	where := strings.Join(limits, w.say("、", " "))
	switch {
	case s.Partial && where == "":
		return w.say("只计入有权查看的那部分短链。", "Only some links count: access to the others is limited.")
	case s.Partial:
		return w.say("只计入%s的短链中有权查看的那部分。", "Only some links %s count: access to the others is limited.", where)
	case where != "":
		return w.say("只计入%s的短链。", "Only links %s count.", where)
	}
	return ""
}

func (w words) filter(s *Scope) string {
	if !s.IsFiltered() {
		return ""
	}
	conditions := make([]string, len(s.Filter))
	for i, condition := range s.Filter {
		values := make([]string, len(condition.Values))
		for j, value := range condition.Values {
			values[j] = w.value(condition.By, value)
		}
		conditions[i] = w.say("%s：%s", "%s: %s", w.property(condition.By), strings.Join(values, w.say("、", " or ")))
	}
	return w.say("已筛选，只看%s。", "Filtered by %s.", strings.Join(conditions, w.say("；", "; ")))
}

func (w words) property(by string) string {
	names := map[string][2]string{
		"link": {"短链", "link"}, "platform": {"平台", "app"}, "os": {"系统", "system"},
		"browser": {"浏览器", "browser"}, "device": {"设备", "device"}, "country": {"国家", "country"},
		"region": {"地区", "region"}, "language": {"语言", "language"}, "referrer": {"来源", "referrer"},
		"source": {"海报或群", "poster or post"}, "campaign": {"utm_campaign", "utm_campaign"},
		"route": {"去向", "destination"}, "status": {"状态码", "status code"}, "bot": {"机器人", "bot"},
		"group": {"群", "group"}, "hour": {"时段", "hour"}, "weekday": {"星期", "day of the week"},
	}[by]
	return w.say(names[0], names[1])
}

// value names the values that are the same on every installation.
func (w words) value(by, value string) string {
	names, known := map[string][2]string{
		"weekday mon": {"周一", "Monday"}, "weekday tue": {"周二", "Tuesday"}, "weekday wed": {"周三", "Wednesday"},
		"weekday thu": {"周四", "Thursday"}, "weekday fri": {"周五", "Friday"}, "weekday sat": {"周六", "Saturday"},
		"weekday sun": {"周日", "Sunday"}, "platform -": {"浏览器", "browser"}, "referrer -": {"直接访问", "direct"},
		"device mobile": {"手机", "phone"}, "device tablet": {"平板", "tablet"}, "device desktop": {"电脑", "computer"},
	}[by+" "+value]
	switch {
	case known:
		return w.say(names[0], names[1])
	case value == "-":
		return w.say("无或未知", "none or unknown")
	case by == "hour":
		return value + ":00"
	}
	return value
}

// outside says so if the days of a campaign's results reach beyond its own.
func (w words) outside(r *Results) string {
	switch {
	case r.Starts != "": // The goal says that nothing counts yet.
		return ""
	case r.From < r.FirstDay:
		return w.say("包含活动开始（%s）之前的日子。", "Includes days before the campaign began on %s.", w.day(r.FirstDay))
	case r.Ends != "" && r.To > r.Ends:
		return w.say("包含活动结束（%s）之后的日子。", "Includes days after the campaign ended on %s.", w.day(r.Ends))
	}
	return ""
}

func (w words) coverage(r *Results) string {
	if !r.isIncomplete() {
		return ""
	}
	return w.say("这些数字只涵盖 %d%% 的访问。", "These figures cover only %d%% of the clicks.", int(100*r.Coverage))
}

// unclicked says so if the shop has orders that may be owed to a campaign, but cannot be credited to it.
func (w words) unclicked(r *Results) string {
	if !r.Uncredited {
		return ""
	}
	return w.say(
		"这几天另有订单没有点击编号，不知道从哪条短链来，没有算进活动。",
		"Other orders of these days have no click id, so their link is unknown, and they do not count for the campaign.",
	)
}

// isIncomplete reports whether the figures lack a noticeable part of the clicks.
func (r *Results) isIncomplete() bool { return r.Coverage > 0 && r.Coverage < 0.99 }
