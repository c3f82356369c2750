package filters

import (
	"bytes"
	"errors"
	"maps"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"gopkg.in/yaml.v3"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
	"suodi/wasm/rules"
)

// pushFlags are the flags of filter push.
type pushFlags struct {
	name                 string
	promote, named       bool
	canary               string
	caution              command.Caution
	forecast, noForecast bool
	command.Waiting
}

func pushCommand(c *command.Line) *cobra.Command {
	f := &pushFlags{}
	cmd := &cobra.Command{
		Use: "push FILE", Short: "Push a rule set or a module; - reads it from standard input", Args: usage.Args("the file with the rule set or module"),
		Long: `Push a rule set or a WebAssembly module. It becomes the filter's staged version,
which can then be promoted. A rule set is compiled and its tests are run. The
manifest of a module is read from the manifest.json next to it, if there is one.
If an edge is connected, a forecast shows which recent visits the version would
have handled differently.

` + aboutGuard,
		Example: `  suodi filter push rules.yaml
  suodi filter push rules.yaml --promote
  suodi filter push filter.wasm --canary 5%
  suodi filter push plain.wasm --name device-models`,
		ValidArgsFunction: completeFiles("yaml", "yml", "wasm"),
		RunE: func(cmd *cobra.Command, args []string) error {
			request, err := f.request(cmd)
			if err != nil {
				return err
			}
			return pushFilter(c, cmd, args[0], request, &f.caution)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.name, "name", "", "the filter's `name` (default: the name in the file, else the file's own name)")
	flags.BoolVar(&f.promote, "promote", false, "also activate it everywhere")
	flags.StringVar(&f.canary, "canary", "", "also activate it for a `share` of the visits, such as 5%")
	flags.BoolVar(&f.named, "named", false, "with --promote or --canary: do not append a new filter to the chain; it runs only for links and domains that use it")
	f.caution.Register(cmd, "with --promote or --canary: the filter's `name`")
	flags.BoolVar(&f.forecast, "forecast", false, "if no forecast is possible, explain why")
	flags.BoolVar(&f.noForecast, "no-forecast", false, "do not show the forecast")
	usage.Complete(cmd, "name", c.CompleteFilters)
	usage.Complete(cmd, "canary", cobra.NoFileCompletions)
	f.Register(cmd)
	return cmd
}

// request returns the request that the flags describe.
func (f *pushFlags) request(cmd *cobra.Command) (client.PushFilterRequest, error) {
	request := client.PushFilterRequest{Name: f.name, Change: f.Change()}
	var err error
	switch {
	case f.promote && f.canary != "":
		err = usage.Wrong(cmd, "--promote and --canary cannot be used together; choose one")
	case f.forecast && f.noForecast:
		err = usage.Wrong(cmd, "--forecast and --no-forecast cannot be used together; choose one")
	case f.named && !f.promote && f.canary == "":
		err = usage.Wrong(cmd, "--named needs --promote or --canary; otherwise, pass it to `suodi filter promote`")
	case len(f.caution.Yes) > 0 && !f.promote && f.canary == "":
		err = usage.Wrong(cmd, "--yes needs --promote or --canary; nothing else needs confirmation")
	case f.promote:
		request.Promote = "all"
	case f.canary != "":
		request.Promote = "canary"
		if request.Percent, err = output.ParsePercent(f.canary); err != nil {
			err = usage.Wrong(cmd, "--canary: %s", err)
		}
	}
	if f.named {
		request.Chain = "no"
	}
	if f.forecast {
		request.Forecast = "1"
	}
	if f.noForecast {
		request.Forecast = "0"
	}
	return request, err
}

func pushFilter(
	c *command.Line,
	cmd *cobra.Command,
	file string,
	request client.PushFilterRequest,
	caution *command.Caution,
) error {
	source, err := readSource(c, file)
	if err != nil {
		return err
	}
	if request.Name == "" {
		request.Name = NameOf(source, file)
	}
	if !abi.ValidName(request.Name) {
		return usage.Wrong(cmd, "%q is not a valid filter name (use lower-case letters, digits, - and _, starting with a letter, at most 63 characters); set one with --name", request.Name)
	}
	s, err := c.Connect()
	if err != nil {
		return err
	}
	f, got, err := command.Guarded(
		c,
		caution,
		request.Name,
		func(guard command.Guard) (*client.Filter, *client.Response, error) {
			request.Confirm = guard.Confirm
			request.Strict = caution.Strict ||
				guard.Strict && request.Promote != "" // Nobody is asked about a staged version.
			bar := c.Progress("pushing "+request.Name, len(source))
			defer bar.End()
			request.Body = client.Bytes(source, MediaType(source))
			request.Body.Reader = &output.Reader{Reader: bytes.NewReader(source), Tell: bar.Show}
			f, got, err := s.PushFilter(cmd.Context(), request)
			return f, got, s.Explain(err)
		},
	)
	if p := (*client.Problem)(nil); errors.As(err, &p) && p.Status == http.StatusUnprocessableEntity && IsMistake(p) {
		return command.Refuse(p, DescribeMistakes(p, file))
	}
	if err != nil {
		return withForecast(c, err, request.Forecast == "0")
	}
	if err := printFilter(c, got, f); err != nil {
		return err
	}
	if !c.JSON {
		warn(c, file, f.Warnings)
	}
	if f.Forecast != nil && !c.JSON {
		printForecast(c, f.Forecast)
	}
	return nil
}

// IsMistake reports whether a problem is in the pushed source, not in the
// request.
func IsMistake(p *client.Problem) bool {
	return slices.ContainsFunc(p.Errors, func(f client.FieldError) bool { return strings.HasPrefix(f.Location, "body:") })
}

var nameLine = regexp.MustCompile(`(?m)^name:[ \t]*["']?([a-z][a-z0-9_-]*)`)

// NameOf returns the name that a rule set or module gives itself. Invalid
// sources get the name that they seem to have, or their file's: they are sent as
// well, so that the control plane can explain what is wrong.
func NameOf(source []byte, file string) string {
	if IsModule(source) {
		if m, err := meter.Admit(source, meter.Options{}); err == nil && m.HasManifest {
			return m.Manifest.Name
		}
		return fileName(file)
	}
	var head struct {
		Name string `yaml:"name"`
	}
	if err := yaml.Unmarshal(source, &head); err == nil && abi.ValidName(head.Name) {
		return head.Name
	}
	if m := nameLine.FindSubmatch(source); m != nil {
		return string(m[1])
	}
	if name := fileName(file); abi.ValidName(name) {
		return name
	}
	return "unnamed"
}

func fileName(file string) string { return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)) }

// maxShownAgent is the width of a shown user agent, in columns.
const maxShownAgent = 80

// maxIdleShown is how many rules a set may have for those without visits to be listed.
const maxIdleShown = rules.MaxRules

// printRules shows what each rule did.
func printRules(c *command.Line, f *client.Forecast) {
	if len(f.Rules) > 0 && f.Visits > 0 {
		c.Say("matches in the last %s:", output.Count(f.Visits, "visit"))
	}
	for _, r := range f.Rules {
		if r.Visits == 0 && len(f.Rules) > maxIdleShown {
			continue
		}
		name := output.Printable(r.Name)
		if r.Total > 0 {
			name += ": " + output.Grouped(r.Total) + " in all"
		}
		if r.Beyond > 0 {
			name += ", " + output.Grouped(r.Beyond) + " of them over its limit"
		}
		switch {
		case r.Never:
			c.Say("  line %d  never  %s: no visit and no known device matches", r.Line, name)
		case f.Visits > 0 && r.Example == "":
			c.Say("  line %d  0  %s", r.Line, name)
		case f.Visits > 0:
			c.Say("  line %d  %s  %s, for example %s", r.Line, output.Grouped(r.Visits), name, output.Printable(r.Example))
		}
	}
}

// printForecast shows how a version would have decided recent visits
// differently.
func printForecast(c *command.Line, f *client.Forecast) {
	if f.Unavailable != "" {
		c.Say("no forecast: %s", output.Printable(f.Unavailable))
		return
	}
	printRules(c, f)
	if f.Visits == 0 {
		c.Say("no forecast: there were no recent visits")
		return
	}
	text := "none of the last " + output.Count(f.Visits, "visit") + " would be handled differently"
	if f.Changed > 0 {
		text = output.Grouped(f.Changed) + " of the last " + output.Count(f.Visits, "visit") + " (" + output.Share(f.Changed, f.Visits) + ") would be handled differently"
	}
	if f.Changed == 0 && f.Note != "" {
		text += ", as far as can be seen"
	}
	c.Say("forecast: %s", text)
	kinds := slices.SortedFunc(maps.Keys(f.FromTo), func(a, b string) int {
		if f.FromTo[a] != f.FromTo[b] {
			return f.FromTo[b] - f.FromTo[a]
		}
		return strings.Compare(a, b)
	})
	for _, kind := range kinds {
		c.Say("  %s  %s", output.Grouped(f.FromTo[kind]), output.Printable(strings.ReplaceAll(kind, "→", " → ")))
	}
	shown := map[client.ForecastExample]bool{}
	for _, e := range f.Examples {
		if shown[e] {
			continue
		}
		shown[e] = true
		who := strings.TrimSpace(e.Platform + " " + e.Country)
		c.Say("  for example %s → %s: %s %s", output.Printable(e.Before), output.Printable(e.After), output.Printable(who), output.Shorten(output.Printable(e.UserAgent), maxShownAgent))
	}
	if len(f.MissingFacts) > 0 && f.Note == "" { // Older nodes do not put them into words.
		c.Say("  note: recent visits were recorded without %s", output.Printable(strings.Join(f.MissingFacts, ", ")))
	}
	if f.Note != "" {
		c.Say("  note: %s", output.Printable(f.Note))
	}
}
