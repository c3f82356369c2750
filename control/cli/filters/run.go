package filters

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/list"
	"suodi/wasm/abi"
	"suodi/wasm/guest"
	"suodi/wasm/meter"
	"suodi/wasm/visit"
)

// tryFlags are the flags of filter run.
type tryFlags struct {
	usage.Visit
	region, slug, host, path, timeZone string
	allow, guard, tags                 []string
	campaign, method, scheme           string
	asn                                uint32
	headers, cookies, lists            []string
	params                             string
	repeat                             int
	cluster                            bool
}

const defaultRepeat = 10_000

func runCommand(c *command.Line) *cobra.Command {
	f := &tryFlags{}
	cmd := &cobra.Command{
		Use: "run FILE", Short: "Run a rule set or a module locally on one visit; - reads standard input", Args: usage.Args("the file with the rule set or module"),
		Long: `Run a rule set or a WebAssembly module on one visit, metered and limited as on an
edge, and show its verdict and its cost. The manifest of a module is read from the
manifest.json next to it, if there is one. The exit code is 1 if the filter fails.

No control plane is needed: the platforms are the ones built into this program, and
lists are empty. To use the cluster's platforms and lists, add --cluster. The visit
hash uses a key of zeros, so rules for a share of the visits select different visits
than on edges.`,
		Example: `  suodi filter run rules.yaml --ua 'Mozilla/5.0 … MicroMessenger/8.0.49' --guard wechat
  suodi filter run filter.wasm --country CN --params '{"limit": 3}' --json
  suodi filter run office-hours.yaml --time 03:00 --time-zone Asia/Shanghai`,
		ValidArgsFunction: completeFiles("yaml", "yml", "wasm"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return runFilter(c, cmd, args[0], f)
		},
	}
	f.Register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.region, "region", "", "the visitor's `region`")
	flags.StringVar(&f.slug, "slug", "hello", "`path` of the link")
	flags.StringVar(&f.host, "host", "s.example", "`domain` of the link")
	flags.StringVar(&f.path, "path", "", "`path` that the visitor requested (default: the link's path)")
	flags.StringVar(&f.method, "method", "GET", "`method` of the request")
	flags.StringVar(&f.scheme, "scheme", "https", "`scheme` of the request: http or https")
	flags.StringVar(&f.timeZone, "time-zone", "UTC", "the domain's time zone, a `name` such as Asia/Shanghai")
	flags.StringSliceVar(&f.allow, "allow", nil, "`platforms` that the link allows, separated by commas")
	flags.StringSliceVar(&f.guard, "guard", nil, "`platforms` that the link guards, separated by commas")
	flags.StringSliceVar(&f.tags, "tags", nil, "the link's `tags`, separated by commas")
	flags.StringVar(&f.campaign, "campaign", "", "`name` of the link's campaign")
	flags.Uint32Var(&f.asn, "asn", 0, "`number` of the visitor's network")
	flags.StringArrayVar(&f.headers, "header", nil, "a `header` of the request, such as 'X-Cdn-Country: DE'; can be repeated")
	flags.StringArrayVar(&f.cookies, "cookie", nil, "a `cookie`, such as variant=b; can be repeated")
	flags.StringSliceVar(&f.lists, "list", nil, "`names` of lists that contain everything the filter looks up")
	flags.StringVar(&f.params, "params", "", "the filter's parameters, a JSON `object`")
	flags.IntVar(&f.repeat, "repeat", defaultRepeat, "`number` of calls to measure, for two seconds at most; their median time is shown, or with 1, the time of the first call")
	flags.BoolVar(&f.cluster, "cluster", false, "use the cluster's platforms and lists")
	for _, name := range []string{"region", "slug", "host", "path", "time-zone", "params", "repeat", "header", "cookie", "list", "tags", "campaign", "asn"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	usage.Complete(cmd, "method", cobra.NoFileCompletions)
	usage.Complete(cmd, "scheme", cobra.FixedCompletions([]string{"http", "https"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "allow", c.CompletePlatforms)
	usage.Complete(cmd, "guard", c.CompletePlatforms)
	return cmd
}

func runFilter(c *command.Line, cmd *cobra.Command, file string, f *tryFlags) error {
	if f.repeat < 1 {
		return usage.Wrong(cmd, "--repeat must be 1 or more, not %d", f.repeat)
	}
	catalog, err := catalog(cmd.Context(), c, f.cluster)
	if err != nil {
		return err
	}
	t := &trial{file: nameFile(file), repeat: f.repeat}
	described, err := f.describe(cmd, catalog)
	if err != nil {
		return err
	}
	if err := loadTrial(c, t, file, catalog); err != nil {
		return withPlatformHint(err, f.cluster)
	}
	if t.params, err = abi.CanonicalParams(t.admitted.Manifest.Params, []byte(f.params)); err != nil {
		return usage.Wrong(cmd, "--params: %s", err)
	}
	lists, err := f.findLists(cmd.Context(), c, t.admitted.Manifest.Asked())
	if err != nil {
		return err
	}
	t.setup = model.Local(catalog, lists, model.Domain{Name: f.host, TimeZone: f.timeZone})
	t.request = described.ToRequest()
	report, err := t.run(cmd.Context())
	if err != nil {
		return err
	}
	if report.Undeclared = t.undeclared(cmd.Context(), report); len(report.Undeclared) > 0 {
		c.Say("the filter reads %s without declaring it, so it is always empty, here and on edges; add it to needs in %s", strings.Join(report.Undeclared, ", "), guest.ManifestFile)
	}
	if report.Unseen {
		c.Say("an edge answers this request without asking the filter: %s", whyUnseen(t.request))
	}
	return printTrial(c, report)
}

// whyUnseen says why a request may not have reached the filter.
func whyUnseen(request *model.Request) string {
	if method := string(request.Method); method != http.MethodGet && method != http.MethodHead {
		return "a plain link takes only GET and HEAD; on a site, a filter with paths: all sees the other methods"
	}
	return "it is malformed, or its path cannot have a link; only a filter with paths: all sees such paths"
}

// findLists returns the lists that a filter asks, from the cluster if that is wanted.
func (f *tryFlags) findLists(ctx context.Context, c *command.Line, asks []abi.Ask) (sets list.Sets, err error) {
	sets = list.Sets{}
	asks = slices.DeleteFunc(slices.Clone(asks), func(ask abi.Ask) bool { return slices.Contains(f.lists, ask.List) })
	return sets, addLists(ctx, c, sets, asks, f.cluster)
}

// loadTrial reads the filter of a trial and admits it.
func loadTrial(c *command.Line, t *trial, file string, catalog *visit.Catalog) error {
	source, err := readSource(c, file)
	if err != nil {
		return err
	}
	t.module = source
	if !IsModule(source) {
		set, err := vetting.Compile(source, catalog)
		if err != nil {
			return Mistaken(file, "", err)
		}
		warn(c, file, fieldErrors(set.Module.Warnings))
		t.module, t.own = set.Module.Wasm, true
	}
	if t.admitted, err = meter.Admit(t.module, meter.Options{Compiled: t.own}); err != nil {
		return fmt.Errorf("%s is not a valid filter: %w", t.file, err)
	}
	return nil
}

func printTrial(c *command.Line, r *trialReport) error {
	if c.JSON {
		if err := c.WriteJSON(r); err != nil {
			return err
		}
	} else if err := c.Pairs(r.lines()...); err != nil {
		return err
	}
	if r.Error != "" {
		return fmt.Errorf("%s failed on this visit: %s", r.File, output.Printable(r.Error))
	}
	return nil
}

// lines returns the names and values to print.
func (r *trialReport) lines() [][2]string {
	verdict := r.Action
	if r.Error != "" {
		verdict += " (it failed, and its fail mode is " + string(r.Fail) + ")"
	} else if r.Erred {
		verdict += " (an earlier condition could not be evaluated)"
	}
	fuel := ""
	if r.Fuel > 0 {
		fuel = fmt.Sprintf("%s of %s units", output.Grouped(r.Fuel), output.Grouped(r.FuelLimit))
	}
	took := ""
	switch {
	case r.Error != "", r.Unseen:
	case r.Calls == 1:
		took = output.Duration(time.Duration(r.Nanoseconds)) + " (the first call)"
	default:
		took = fmt.Sprintf("%s (median of %s calls)", output.Duration(time.Duration(r.Nanoseconds)), output.Grouped(r.Calls))
	}
	return [][2]string{
		{"verdict", verdict},
		{"leads to", r.URL},
		{"answer", describeAnswer(r.Answer)},
		{"code", codeText(r.Code)},
		{"reason", describeReason(r.Reason)},
		{"rule", describeRule(r.Rule, r.RuleName)},
		{"class", string(r.Class)},
		{"visitor", r.Platform + " (" + strings.Join(r.Platforms, ", ") + ")"},
		{"browser", r.describeBrowser()},
		{"versions", r.describeVersions()},
		{"fuel", fuel},
		{"time", took},
	}
}

// describeVisitor adds the names and versions by which rules know the visitor.
func (r *trialReport) describeVisitor(v *abi.Visit, catalog *visit.Catalog) {
	platform, _ := catalog.ByNumber(v.Platform)
	r.Platform, r.Platforms = platform.ID, catalog.IDs(v.Platforms)
	r.Browser, r.BrowserFamily = string(v.Browser), string(v.BrowserFamily)
	r.BrowserVersion, r.OSVersion, r.AppVersion = string(v.BrowserVersion), string(v.OSVersion), string(v.AppVersion)
}

func (r *trialReport) describeBrowser() string {
	if r.Browser == r.BrowserFamily {
		return r.Browser
	}
	return r.Browser + ", of the family " + r.BrowserFamily
}

func (r *trialReport) describeVersions() string {
	var known []string
	for _, version := range [][2]string{{"app", r.AppVersion}, {"system", r.OSVersion}, {"browser", r.BrowserVersion}} {
		if version[1] != "" {
			known = append(known, version[0]+" "+version[1])
		}
	}
	return strings.Join(known, ", ")
}

func describeAnswer(answer *forecast.Answer) string {
	if answer == nil {
		return ""
	}
	var parts []string
	if answer.Status != 0 {
		parts = append(parts, fmt.Sprint("status ", answer.Status))
	}
	if answer.Added != "" {
		parts = append(parts, "adds "+answer.Added)
	}
	for _, name := range slices.Sorted(maps.Keys(answer.Headers)) {
		parts = append(parts, name+": "+answer.Headers[name])
	}
	return strings.Join(parts, "; ")
}

func codeText(code uint32) string {
	if code == 0 {
		return ""
	}
	return fmt.Sprint(code)
}

// describeReason returns a reason in all its languages.
func describeReason(r *abi.Reason) string {
	if r == nil {
		return ""
	}
	text := output.BothLanguages(r.Zh, r.En)
	if r.Page == abi.PageNotFound {
		text = strings.TrimSpace(text + " (shown as if the link did not exist)")
	}
	return text
}

func describeRule(number uint32, name string) string {
	switch {
	case number == 0:
		return ""
	case name == "":
		return fmt.Sprint(number)
	}
	return fmt.Sprintf("%d: %s", number, name)
}
