package links

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

// extraFlags are the flags of optional fields. An empty value removes the
// field.
type extraFlags struct {
	notBefore string
	quota     uint64
	password  string
	routes    []string
	split     []string
	path      bool
	fixed     bool
	ifMissing bool
	aliases   []string
	texts     map[string]*string // by flag
}

// textFlag is a flag with the text of a field.
type textFlag struct {
	flag, usage string
	path        []string // of names in the body of a request
	values      []string // for completion
}

// textFlags are the text flags of link.Fields and of nested fields.
var textFlags = append(tableFlags(), []textFlag{
	{"when-unsure", "`answer` when an edge cannot tell how much of --quota is left: fallback (default) or serve", []string{"quota", "when_unsure"}, []string{"fallback", "serve"}},
	{"sticky", "`method` that keeps a visitor on the same --split target: hash (default) or cookie", []string{"split", "sticky"}, []string{"hash", "cookie"}},
	{"forward-query", "`mode` for forwarding the visitor's query: off (default), append, visitor_wins or link_wins", []string{"forward", "query"}, []string{"off", "append", "visitor_wins", "link_wins"}},
	{"default", "`text` that replaces %s in the destination when nothing follows the slug", []string{"forward", "default"}, nil},
	{"utm-source", "`value` of utm_source in the destination", []string{"utm", "source"}, nil},
	{"utm-medium", "`value` of utm_medium in the destination", []string{"utm", "medium"}, nil},
	{"utm-campaign", "`value` of utm_campaign in the destination", []string{"utm", "campaign"}, nil},
	{"utm-term", "`value` of utm_term in the destination", []string{"utm", "term"}, nil},
	{"utm-content", "`value` of utm_content in the destination", []string{"utm", "content"}, nil},
	{"ios-link", "universal link `URL` of the iOS app that opens the destination", []string{"deep_links", "ios"}, nil},
	{"android-app", "`package` of the Android app that opens the destination, such as com.example.app", []string{"deep_links", "android", "package"}, nil},
	{"android-link", "`URL` that the Android app opens; default: the destination", []string{"deep_links", "android", "url"}, nil},
	{"android-fallback", "`URL` for visitors without the Android app; default: the destination", []string{"deep_links", "android", "fallback"}, nil},
	{"card-title", "`title` of the preview card that messengers show for the link", []string{"preview", "title"}, nil},
	{"card-text", "`text` of the preview card", []string{"preview", "text"}, nil},
	{"card-image", "`URL` of the preview card's picture", []string{"preview", "image"}, nil},
}...)

// tableFlags returns the flags that link.Fields defines.
func tableFlags() (flags []textFlag) {
	values := map[string][]string{"refused": {link.RefusedPage, "404"}}
	for _, f := range link.Fields {
		if f.Flag != "" {
			flags = append(flags, textFlag{f.Flag, f.Usage, []string{f.Name}, values[f.Name]})
		}
	}
	return flags
}

func (f *extraFlags) register(cmd *cobra.Command, labels map[string]string) {
	flags := cmd.Flags()
	flags.StringVar(&f.notBefore, "not-before", "", "`time` when the link starts working, such as 2026-12-31T20:00:00+08:00, a date (the start of that day) or +72h, +30d; until then, visitors see a countdown")
	flags.Uint64Var(&f.quota, "quota", 0, "maximum `number` of visits to redirect, across all edges; 0 for no limit")
	flags.StringVar(&f.password, "password", "", "`password` that visitors must enter; - reads it from standard input")
	flags.StringArrayVar(&f.routes, "route", nil, "destination for visits that meet certain conditions, such as '`"+routeForm+"`'; can be repeated, the first match wins.\n"+
		"All conditions of a route must be met: platform=wechat|qq, os=ios, device=mobile, country=CN|HK, language=zh, weekday=sat|sun,\n"+
		"hours=09:00-18:00 and zone=Asia/Shanghai, from=2026-12-01, until=2026-12-24, visit=1-100 (the first hundred; 101- for the rest)")
	flags.StringArrayVar(&f.split, "split", nil, "target that gets a share of the visits instead of URL, as `URL=WEIGHT`; use at least two")
	flags.BoolVar(&f.path, "forward-path", false, "also redirect paths below the slug, and append them to the destination")
	flags.BoolVar(&f.fixed, "forward-fixed", false, "redirect all paths below the slug to the destination itself, with nothing appended")
	flags.BoolVar(&f.ifMissing, "if-missing", false, "on a site, redirect only if the origin answers 404 or 410")
	flags.StringArrayVar(&f.aliases, "alias", nil, "another `slug` for the link; can be repeated")
	f.texts = map[string]*string{}
	for _, t := range textFlags {
		f.texts[t.flag] = flags.String(t.flag, "", t.usage)
		labels["body."+strings.Join(t.path, ".")] = "--" + t.flag
		usage.Complete(cmd, t.flag, cobra.FixedCompletions(t.values, cobra.ShellCompDirectiveNoFileComp))
	}
	for _, name := range []string{"not-before", "quota", "password", "route", "split", "alias"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
}

// fill adds the flags' values to the body of a request.
func (f *extraFlags) fill(cmd *cobra.Command, stdin io.Reader, fields map[string]any) error {
	given := cmd.Flags().Changed
	if given("not-before") {
		if err := fillTime(cmd, "not-before", f.notBefore, []string{"never", "now"}, fields); err != nil {
			return err
		}
	}
	if given("quota") {
		fields["quota"] = nil
		if f.quota > 0 {
			fields["quota"] = map[string]any{"visits": f.quota}
		}
	}
	if given("password") {
		password, err := readPassword(f.password, stdin)
		if err != nil {
			return usage.Wrong(cmd, "--password: %s", err)
		}
		fields["password"] = password
	}
	if err := f.fillTargets(cmd, fields); err != nil {
		return err
	}
	if given("alias") {
		fields["aliases"] = usage.Words(f.aliases)
	}
	if given("if-missing") {
		fields["if_missing"] = f.ifMissing
	}
	if given("forward-path") {
		objectIn(fields, "forward")["path"] = f.path
	}
	if given("forward-fixed") {
		objectIn(fields, "forward")["fixed"] = f.fixed
	}
	for _, t := range textFlags {
		if !given(t.flag) {
			continue
		}
		at, last := fields, len(t.path)-1
		for _, name := range t.path[:last] {
			at = objectIn(at, name)
		}
		at[t.path[last]] = *f.texts[t.flag]
	}
	return nil
}

// fillTargets adds routes and split.
func (f *extraFlags) fillTargets(cmd *cobra.Command, fields map[string]any) error {
	if cmd.Flags().Changed("route") {
		routes, local, err := parseRoutes(usage.Words(f.routes))
		if err != nil {
			return usage.Wrong(cmd, "--route: %s", err)
		}
		if fields["routes"] = routes; local {
			fields["routes"] = localRoutes(usage.Words(f.routes))
		}
	}
	if !cmd.Flags().Changed("split") {
		return nil
	}
	var targets []link.Share
	for _, text := range usage.Words(f.split) {
		share, err := parseShare(text)
		if err != nil {
			return usage.Wrong(cmd, "--split: %s", err)
		}
		targets = append(targets, share)
	}
	fields["split"] = nil
	if len(targets) > 0 {
		objectIn(fields, "split")["targets"] = targets
	}
	return nil
}

// objectIn returns the nested object of a name, and creates it if necessary.
func objectIn(fields map[string]any, name string) map[string]any {
	object, ok := fields[name].(map[string]any)
	if !ok {
		object = map[string]any{}
		fields[name] = object
	}
	return object
}

// fillTime adds a time field, null for one of the words in none.
func fillTime(cmd *cobra.Command, flag, text string, none []string, fields map[string]any) error {
	field := strings.ReplaceAll(flag, "-", "_")
	fields[field] = nil
	if text == "" {
		return nil
	}
	for _, word := range none {
		if text == word {
			return nil
		}
	}
	at, zoned, err := usage.ParseZonedTime(text, time.Now())
	if err != nil {
		return usage.Wrong(cmd, "--%s: %s", flag, err)
	}
	fields[field] = localTime{flag, text, flag == "not-before"}
	if zoned {
		fields[field] = readTime{"--" + flag + " " + text, at}
	}
	return nil
}

// readPassword reads a line of standard input for "-", as others on the machine
// can see command lines.
func readPassword(text string, stdin io.Reader) (string, error) {
	if text != "-" {
		return text, nil
	}
	line, err := bufio.NewReader(io.LimitReader(stdin, 4<<10)).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return "", err
	}
	if line = strings.TrimRight(line, "\r\n"); line == "" {
		return "", errors.New("standard input is empty")
	}
	return line, nil
}

// showExtra returns the names and values of optional fields.
func showExtra(l *client.Link) (pairs [][2]string) {
	add := func(name, value string) { // names without a value must not widen the column
		if value != "" {
			pairs = append(pairs, [2]string{name, value})
		}
	}
	if l.NotBefore != nil {
		add("opens", output.Time(*l.NotBefore))
	}
	if q := l.Quota; q != nil {
		add("quota", output.Grouped(q.Visits)+" visits, when unsure: "+q.WhenUnsure)
		if l.VisitsLeft != nil {
			add("visits left", output.Grouped(*l.VisitsLeft)+", not counting those leased to edges")
		}
	}
	if l.IfMissing {
		add("applies", "only if the origin answers 404 or 410")
	}
	if l.HasPassword {
		add("password", "yes")
	}
	for i := range link.Fields {
		if field := &link.Fields[i]; field.Label != "" {
			lines := strings.Split(*field.In(&l.Link).(*string), "\n")
			add(field.Label, strings.Join(lines, " / "))
		}
	}
	if l.Refused != link.RefusedPage {
		add("refused visits", l.Refused)
	}
	for i, route := range l.Routes {
		add("route "+strconv.Itoa(i+1), showRoute(route))
	}
	if l.Week != nil {
		for _, e := range l.Week.Entries {
			add("week", strings.TrimSuffix(strings.TrimSpace(cmp.Or(e.Date, strings.Join(e.Days, ","))+" "+e.Hours)+": "+e.Title+" -> "+e.URL, " -> "))
		}
	}
	if l.Page != nil {
		for _, b := range l.Page.Buttons {
			add("button "+strconv.Itoa(int(b.ID)), b.Title+" -> "+b.URL)
		}
	}
	add("split", showSplit(l.Split))
	if l.Forward.Query != link.QueryOff.String() {
		add("forwards query", l.Forward.Query)
	}
	if l.Forward.Path {
		add("forwards path", "yes")
	}
	if l.Forward.Fixed {
		add("paths below", "lead to the same destination")
	}
	add("%s defaults to", l.Forward.Default)
	add("utm", l.UTM.Query())
	add("iOS link", l.DeepLinks.IOS)
	if a := l.DeepLinks.Android; a != nil {
		add("Android app", strings.TrimSpace(a.Package+" "+a.URL))
	}
	if l.Preview != nil {
		add("card", l.Preview.Title)
	}
	add("template", l.Template)
	if l.ImportedClicks > 0 {
		add("imported clicks", output.Grouped(l.ImportedClicks))
	}
	return pairs
}

// flagGroups returns the flag groups of commands with a link's fields. Flags of
// link.Fields that no group names are in the first.
func flagGroups() []usage.FlagGroup {
	groups := slices.Clone(linkGroups)
	for _, f := range tableFlags() {
		if !slices.ContainsFunc(groups, func(g usage.FlagGroup) bool { return slices.Contains(g.Names, f.flag) }) {
			groups[0].Names = append(slices.Clip(groups[0].Names), f.flag)
		}
	}
	return groups
}

var linkGroups = []usage.FlagGroup{
	{Title: "Address and labels", Names: []string{"slug", "alias", "domain", "url", "template", "find-or-create", "name", "title", "tag", "campaign"}},
	{Title: "Access", Names: []string{"allow", "refused", "guard", "password", "filter"}},
	{
		Title: "Schedule and limits",
		Names: []string{"not-before", "not-after", "quota", "when-unsure", "fallback", "state", "ban-reason"},
	},
	{
		Title: "Destinations and redirects",
		Names: []string{
			"route",
			"split",
			"sticky",
			"status",
			"if-missing",
			"forward-query",
			"forward-path",
			"forward-fixed",
			"default",
			"utm-source",
			"utm-medium",
			"utm-campaign",
			"utm-term",
			"utm-content",
		},
	},
	{
		Title: "Apps and messengers",
		Names: []string{
			"ios-link",
			"android-app",
			"android-link",
			"android-fallback",
			"card-title",
			"card-text",
			"card-image",
		},
	},
}
