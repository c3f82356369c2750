// Package chinese translates the API's messages from English to Chinese. Messages are written in
// English where they are produced; this package translates them clause by clause, and keeps
// unknown clauses and user input unchanged. It also knows what the console calls fields, in both
// languages. It must know nothing of requests.
package chinese

import (
	_ "embed" // for phrases
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"suodi/control/protocol/link"
)

// phrases has one clause per line, with its translation after a tab. {} stands for a value, in the
// same order in both. Of the clauses that match, the one that says most beside its values is used.
//
//go:embed phrases.tsv
var phrases string

type phrase struct {
	english []string // the text between the values
	chinese string
}

// parsed returns phrases, parsed on first use.
var parsed = sync.OnceValue(func() (all []phrase) {
	for line := range strings.Lines(phrases) {
		if english, translated, found := strings.Cut(strings.TrimSpace(line), "\t"); found {
			all = append(all, phrase{strings.Split(english, "{}"), translated})
		}
	}
	said := func(p phrase) int { return len(strings.Join(p.english, "")) }
	slices.SortStableFunc(all, func(a, b phrase) int { return said(b) - said(a) })
	return all
})

// label is what the console calls a field.
type label struct{ english, chinese string }

func (l label) in(chinese bool) string {
	if chinese {
		return l.chinese
	}
	return l.english
}

// fields maps the names of fields, of links and of other bodies, to their labels.
var fields = func() map[string]label {
	names := map[string]label{
		"password":           {"Password", "密码"},
		"hide_values":        {"Hide order values", "不显示成交额"},
		"time_zone":          {"Time zone", "时区"},
		"page_name":          {"Name shown on pages", "页面上的名称"},
		"footer_text":        {"Footer text", "页脚文字"},
		"footer_url":         {"Footer link", "页脚链接"},
		"base_url":           {"Short links start with", "短链开头"},
		"root_url":           {"The bare domain redirects to", "直接打开域名时跳转"},
		"not_found_url":      {"Missing links redirect to", "短链不存在时跳转"},
		"name":               {"Name", "名称"},
		"events":             {"Notify about", "事件"},
		"secret":             {"Signing secret", "密钥"},
		"expires_at":         {"Expires after", "到期时间"},
		"start":              {"First day", "第一天"},
		"end":                {"Last day", "最后一天"},
		"target":             {"Target", "数量"},
		"mail":               {"Mail addresses", "邮箱"},
		"webhooks":           {"Chat groups and other receivers", "群机器人等接收方"},
		"compare":            {"Compare with", "对比"},
		"until":              {"Available until", "有效期到"},
		"entries":            {"Entry", "排期"},
		"slots":              {"Group", "群"},
		"topic":              {"Branch or topic", "门店或主题"},
		"notice":             {"Notice", "提示"},
		"rules":              {"Guide for colleagues", "同事守则"},
		"welcome":            {"Welcome message for new members", "新人欢迎语"},
		"next":               {"Where do members go next?", "接下来引导到哪个群？"},
		"days":               {"When", "时间"},
		"hours":              {"Hours", "开始和结束"},
		"text":               {"Text to post", "要发的文案"},
		"to":                 {"Destination", "跳转到"},
		"weight":             {"Share", "比例"},
		"address":            {"E-mail address", "邮箱"},
		"user":               {"User name", "用户名"},
		"host":               {"Server", "服务器"},
		"port":               {"Port", "端口"},
		"security":           {"Encryption", "加密"},
		"current_password":   {"Current password", "现在的密码"},
		"issuer":             {"Issuer URL", "登录服务的地址"},
		"client_id":          {"Client ID", "Client ID"},
		"client_secret":      {"Client secret", "Client secret"},
		"header":             {"Header with the e-mail address", "邮箱所在的请求头"},
		"networks":           {"Networks", "网段"},
		"groups":             {"Groups", "群组"},
		"group":              {"Group", "群组"},
		"roles":              {"Roles", "角色"},
		"domains":            {"Domains", "域名"},
		"rate":               {"Requests per second", "每秒请求数"},
		"app_schemes":        {"Apps that links can open", "短链可以打开的应用"},
		"slug_length":        {"Length of generated endings", "自动后缀的长度"},
		"reserved_slugs":     {"Reserved endings", "保留的后缀"},
		"fold_case":          {"Ignore case", "不区分大小写"},
		"check_destinations": {"Check destinations", "检查目标网址"},
		"guest_url":          {"Console address for guests", "访客新建短链的地址"},
		"origin":             {"Origin", "源站"},
		"origin_name":        {"Name in the origin's certificate", "源站证书上的域名"},
		"origin_ca":          {"Authority of the origin's certificate", "源站证书的颁发机构"},
		"headers":            {"Headers", "响应头"},
		"short_link_habits":  {"Forgive stray characters after links", "容忍短链后的多余字符"},
		"logo_color":         {"Colour of the logo", "标志的颜色"},
		"add":                {"Entries to add", "要加上的"},
		"reason":             {"Reason", "原因"},
		"add_reason":         {"Reason", "原因"},
		"action":             {"Visitors see", "访客看到"},
		"hosts":              {"Hosts", "域名"},
		"from":               {"Sender", "发件人"},
		"move.from":          {"Prefix", "开头"},
		"when.from":          {"From", "开始时间"},
		"buttons.from":       {"From", "开始时间"},
		"date":               {"Date", "日期"},
		"picture":            {"Picture", "图片"},
		"image":              {"Picture", "图片"},
		"buttons":            {"Button", "按钮"},
		"farewell":           {"Farewell message", "结束语"},
		"size":               {"Total members", "群里最多几人"},
		"daily":              {"Visitors per day", "每天几位访客"},
		"members":            {"Members", "群里人数"},
		"ends":               {"Until", "停用时间"},
		"countries":          {"Countries", "国家和地区"},
		"country":            {"Country", "国家和地区"},
		"languages":          {"Languages", "语言"},
		"devices":            {"Devices", "设备"},
		"os":                 {"Systems", "系统"},
		"platforms":          {"Apps", "应用"},
		"weekdays":           {"Days of the week", "星期"},
		"zone":               {"Time zone", "时区"},
		"visits":             {"Click limit", "访问次数上限"},
		"medium":             {"Medium", "媒介"},
		"term":               {"Term", "关键词"},
		"content":            {"Content", "内容"},
		"utm_campaign":       {"Campaign", "活动"},
		"tag":                {"Tag", "标签"},
		"goal":               {"Goal", "目标"},
		"link":               {"Link", "短链"},
		"campaigns":          {"Campaigns", "活动"},
		"deleted":            {"Deleted", "删除"},
		"share":              {"Commission", "佣金比例"},
		"window":             {"Attribution window", "点开后几天内下单有效"},
		"hold":               {"Holding period", "几天后可结算"},
		"payout":             {"Payout method", "收款方式"},
		"customer":           {"Customer ID", "客户编号"},
		"customers":          {"Customers", "客户"},
		"key":                {"Top customers", "核心客户"},
		"high":               {"High value", "高价值客户"},
		"lost_after":         {"Days until a customer counts as lost", "多少天没来算流失"},
		"amount":             {"Amount", "金额"},
		"currency":           {"Currency", "货币"},
		"order":              {"Order number", "订单号"},
		"undo":               {"Code for undoing", "撤回码"},
		"continues":          {"Earlier code for undoing", "上一次的撤回码"},
		"addresses":          {"Old addresses", "旧地址"},
		"redirects":          {"Redirects", "跳转"},
		"reasons":            {"Reasons of suggestions", "建议的原因"},
		"sure":               {"Sure suggestions", "有把握的建议"},
		"refunded":           {"Refunded", "退款"},
		"at":                 {"Time", "时间"},
		"about":              {"Description", "说明"},
		"author":             {"Author", "作者"},
		"questions":          {"Question", "问题"},
		"ask":                {"Question", "问题"},
		"example":            {"Example", "示例"},
		"packages":           {"Android packages", "安卓包名"},

		"origin_timeout_seconds": {"Seconds to wait for the origin", "等待源站的秒数"},
		"origin_idle_seconds":    {"Seconds to keep an idle connection", "空闲连接保留的秒数"},
		"origins":                {"Servers", "源站服务器"},
		"origin_paths":           {"Paths with their own servers", "有单独服务器的路径"},
		"origin_host":            {"Host for the origin", "发给源站的 Host"},
		"origin_health":          {"Health path", "健康检查路径"},
		"health":                 {"Health path", "健康检查路径"},
		"drop_headers":           {"Headers to drop", "要去掉的响应头"},
		"error_page":             {"Error page", "错误页"},
		"https_only":             {"HTTPS only", "只用 HTTPS"},
		"redirect_to":            {"Redirect everything to", "整个域名跳转到"},
	}
	for _, f := range link.Fields {
		if f.Chinese != "" {
			names[f.Name] = label{f.English, f.Chinese}
		}
	}
	return names
}()

// Label returns what the console calls a field such as week.entries[0].url, and which one it is if there are several.
// A field that the console does not have keeps its name.
func Label(field string, inChinese bool) string {
	name, number, within := field, 0, ""
	for part := range strings.FieldsFuncSeq(field, func(r rune) bool { return strings.ContainsRune(".[]", r) }) {
		if i, err := strconv.Atoi(part); err == nil {
			number = i + 1
			continue
		}
		known, ok := fields[within+"."+part]
		if !ok {
			known, ok = fields[part]
		}
		if ok {
			name = known.in(inChinese)
		}
		if ok && !inChinese {
			name = "“" + name + "”"
		}
		within = part
	}
	switch {
	case number > 0 && inChinese:
		return "第 " + strconv.Itoa(number) + " 项的" + name
	case number > 0:
		return "no. " + strconv.Itoa(number) + ", " + name
	}
	return name
}

// Summary returns the summary of a change in the audit log, in which fields are called by their labels.
func Summary(text string, inChinese bool) string {
	changed, rest, more := strings.Cut(text, "; ")
	names := strings.Split(changed, ", ")
	for i, name := range names {
		if known, ok := fields[name]; ok {
			names[i] = known.in(inChinese)
		}
	}
	if changed = strings.Join(names, ", "); more {
		changed += "; " + rest
	}
	return changed
}

// value matches a quoted value at the beginning of a sentence.
var value = regexp.MustCompile(`^"(?:[^"\\]|\\.)*" `)

// about matches a sentence about a field: its name, the quoted value, if any, and the rest.
var about = regexp.MustCompile(`^(?:body\.|query\.|path\.)?([a-z][a-z_]*)((?:\[\d+\])?(?:\.[a-zA-Z_]+(?:\[\d+\])?)*)(?: ("(?:[^"\\]|\\.)*"))?:? (.+)$`)

// Translate translates the known clauses of a sentence. missing reports whether others are left.
func Translate(text string) (translated string, missing bool) {
	if translated, ok := clause(text); ok {
		return translated, false
	}
	var all []string
	for _, part := range clauses(text) {
		in, ok := clause(part)
		if !ok {
			in, ok = ofField(part)
		}
		missing = missing || !ok
		all = append(all, in)
	}
	return strings.Join(all, "；"), missing
}

// clauses splits a sentence at its semicolons, except for those in quoted values.
func clauses(text string) (all []string) {
	begin, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\' && quoted:
			i++
		case text[i] == '"':
			quoted = !quoted
		case !quoted && strings.HasPrefix(text[i:], "; "):
			all = append(all, text[begin:i])
			begin = i + 2
		}
	}
	return append(all, text[begin:])
}

// ofField translates a clause that begins with a field or a value.
func ofField(text string) (translated string, ok bool) {
	if given := value.FindString(text); given != "" { // the field is named elsewhere
		rest, ok := clause(text[len(given):])
		return given + rest, ok
	}
	parts := about.FindStringSubmatch(text)
	if parts == nil {
		return text, false
	}
	rest, ok := clause(parts[4])
	if !ok {
		return text, false
	}
	name := parts[1] + parts[2]
	if !strings.HasPrefix(text, "query.") { // which only programs send
		name = Label(parts[1], true) + parts[2]
	}
	if parts[3] != "" {
		name += " " + parts[3] + " "
	} else if name[len(name)-1] < 0x80 {
		name += " "
	}
	return name + rest, true
}

// list matches values that are several names, such as "301, 302 or 307", and between what parts them.
var (
	list    = regexp.MustCompile(`^[^\s",]+(?:, [^\s",]+)* (?:or|and) [^\s",]+$`)
	between = regexp.MustCompile(`, | or | and `)
)

// clause translates a clause that matches a phrase as a whole.
func clause(text string) (translated string, ok bool) {
	for _, p := range parsed() {
		if values, fits := p.values(text); fits {
			translated = p.chinese
			for _, given := range values {
				if list.MatchString(given) {
					given = between.ReplaceAllString(given, "、")
				}
				translated = strings.Replace(translated, "{}", given, 1)
			}
			return translated, true
		}
	}
	return text, false
}

// values returns the parts of a text that match {} in the phrase.
func (p *phrase) values(text string) (found []string, fits bool) {
	rest, fits := strings.CutPrefix(text, p.english[0])
	if !fits || len(p.english) == 1 {
		return nil, fits && rest == ""
	}
	last := len(p.english) - 1
	for _, between := range p.english[1:last] {
		given, after, there := strings.Cut(rest, between)
		if !there {
			return nil, false
		}
		found, rest = append(found, given), after
	}
	given, fits := strings.CutSuffix(rest, p.english[last])
	found = append(found, given)
	for _, one := range found { // a value must not contain several clauses
		fits = fits && one != "" && len(clauses(one)) == 1
	}
	return found, fits
}
