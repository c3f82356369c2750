package filters

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/vetting"
	"suodi/control/lib/country"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
	"suodi/wasm/visit"
)

// replayFlags are the flags of filter try.
type replayFlags struct {
	log, against, params string
	host, timeZone       string
	countryDB            string
	cluster              bool
}

// againstNothing is the value of --against for a filter that passes every visit.
const againstNothing = "none"

const passingRules = `{name: none, rules: [{when: "false", then: deny}]}`

func tryCommand(c *command.Line) *cobra.Command {
	f := &replayFlags{}
	cmd := &cobra.Command{
		Use: "try FILE --log ACCESS.LOG", Short: "Run an access log through the active version and a new one, and show what changes",
		Args: usage.Args("the file with the rule set or module"),
		Long: `Run the requests of an access log through the filter's active version and the one in FILE,
with the code that edges run and at each line's own time. This shows how many answers change, by rule, app and link,
what each rule costs, and which facts the log lacks. Nothing is pushed, and the log stays on this machine.
Only a filter with paths: all sees the requests that, by their line, have found no link: those answered
with 404, and the pages of a site.

The log is an edge's own, or one of nginx or Apache in the combined format. It may be gzipped, and of any size. The
active version, its parameters, and platforms, lists and time zones come from the cluster. With --against, no control
plane is needed: the platforms are the built-in ones and lists are empty, unless you add --cluster.`,
		Example: `  suodi filter try rules.yaml --log access.log.1.gz
  suodi filter try rules.yaml --log access.log --against old.yaml --country-db GeoLite2-Country.mmdb
  zcat access.log.*.gz | suodi filter try rules.yaml --log - --against none --json`,
		ValidArgsFunction: completeFiles("yaml", "yml", "wasm"),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case f.log == "":
				return usage.Wrong(cmd, "name the access log with --log; `suodi filter run` tries a single visit")
			case f.log == "-" && args[0] == "-":
				return usage.Wrong(cmd, "only one of the rule set and the log can come from standard input")
			}
			f.cluster = f.cluster || f.against == ""
			return f.run(cmd.Context(), c, args[0])
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.log, "log", "", "`file` with the access log; - reads standard input")
	flags.StringVar(&f.against, "against", "", "`file` with the version to compare with, or none (default: the cluster's active version)")
	flags.StringVar(&f.params, "params", "", "the new version's parameters, a JSON `object` (default: those in the chain)")
	flags.StringVar(&f.host, "host", "", "`domain` of requests for which the log names none (default: the default domain)")
	flags.StringVar(&f.timeZone, "time-zone", "", "`name` of the time zone for rules (default: each domain's, else UTC)")
	flags.StringVar(&f.countryDB, "country-db", "", "`file` with a location database, as for edges")
	flags.BoolVar(&f.cluster, "cluster", false, "with --against: use the cluster's platforms, lists and time zones")
	for _, name := range []string{"params", "host", "time-zone"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	return cmd
}

func (f *replayFlags) run(ctx context.Context, c *command.Line, file string) error {
	replay, err := f.replay(ctx, c, file)
	if err != nil {
		return err
	}
	log, size := c.Stdin, int64(0)
	if f.log != "-" {
		opened, err := os.Open(f.log)
		if err != nil {
			return err
		}
		defer func() { _ = opened.Close() }() // It was only read.
		log = opened
		size, _ = opened.Seek(0, io.SeekEnd) // A pipe has no size, and stays where it is.
		_, _ = opened.Seek(0, io.SeekStart)
	}
	bar := c.Progress("trying "+nameFile(f.log), int(size))
	report, err := replay.Run(ctx, &output.Reader{Reader: log, Tell: bar.Show})
	bar.End()
	if err != nil {
		return fmt.Errorf("%s: %w", nameFile(f.log), err)
	}
	if c.JSON {
		return c.WriteJSON(report)
	}
	return printReplay(c, report)
}

// replay returns what the log is run through.
func (f *replayFlags) replay(ctx context.Context, c *command.Line, file string) (*forecast.Replay, error) {
	platforms, err := catalog(ctx, c, f.cluster)
	if err != nil {
		return nil, fmt.Errorf("%w; to compare without a cluster, add --against FILE or --against none", err)
	}
	source, err := readSource(c, file)
	if err != nil {
		return nil, err
	}
	earlier, params, err := f.earlier(ctx, c, NameOf(source, file))
	if err != nil {
		return nil, err
	}
	replay := &forecast.Replay{}
	versions := &versionLoader{line: c, platforms: platforms, lists: list.Sets{}, fromCluster: f.cluster}
	replay.InForce, _, err = versions.load(ctx, cmp.Or(f.against, "the active version"), earlier, params)
	if err != nil {
		return nil, err
	}
	replay.New, replay.Rules, err = versions.load(ctx, file, source, []byte(cmp.Or(f.params, string(params))))
	if err != nil {
		return nil, err
	}
	if replay.Rules != nil && !c.JSON {
		warn(c, file, fieldErrors(replay.Rules.Module.Warnings))
	}
	if replay.Countries, err = f.countries(); err != nil {
		return nil, err
	}
	domains, err := f.domains(ctx, c, replay)
	replay.Setup = model.Local(platforms, versions.lists, domains...)
	return replay, err
}

// earlier returns the rule set or module to compare with, and its parameters.
func (f *replayFlags) earlier(ctx context.Context, c *command.Line, name string) (source, params []byte, err error) {
	switch f.against {
	case "":
		return activeVersion(ctx, c, name)
	case againstNothing:
		return []byte(passingRules), nil, nil
	}
	source, err = ReadFile(f.against)
	return source, []byte(f.params), err
}

func activeVersion(ctx context.Context, c *command.Line, name string) (source, params []byte, err error) {
	filter, _, err := command.Ask(ctx, c, (*client.Client).GetFilter, client.GetFilterRequest{Name: name})
	if errors.Is(err, client.ErrNotFound) || err == nil && filter.Current == 0 {
		c.Say("no version of %s is active, so this compares with a filter that passes every visit", name)
		return []byte(passingRules), nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	active := client.GetFilterVersionRequest{Name: name, Version: filter.Current}
	version, _, err := command.Ask(ctx, c, (*client.Client).GetFilterVersion, active)
	if err != nil {
		return nil, nil, err
	}
	if version.Source == "" {
		return nil, nil, fmt.Errorf("version %d of %s was pushed as a module; name its file with --against, and add --cluster",
			filter.Current, name)
	}
	chain, _, err := command.Get(ctx, c, (*client.Client).GetChain)
	if err != nil {
		return nil, nil, err
	}
	return []byte(version.Source), chain.Params[name], nil
}

// versionLoader loads versions, and collects the lists that they ask.
type versionLoader struct {
	line        *command.Line
	platforms   *visit.Catalog
	lists       list.Sets
	fromCluster bool
}

// load returns a version as it runs, and its rules unless it is a module.
func (l *versionLoader) load(
	ctx context.Context, file string, source, params []byte,
) (version wasm.Binding, rules *vetting.RuleSet, err error) {
	version = wasm.Binding{Name: cmp.Or(NameOf(source, file), "unnamed"), Module: source}
	if !IsModule(source) {
		if rules, err = vetting.Compile(source, l.platforms); err != nil {
			return version, nil, Mistaken(file, "", err)
		}
		version.Module = rules.Module.Wasm
	}
	admitted, err := meter.Admit(version.Module, meter.Options{})
	if err != nil {
		return version, nil, fmt.Errorf("%s is not a valid filter: %w", nameFile(file), err)
	}
	if version.Params, err = declaredParams(admitted.Manifest.Params, params); err != nil {
		return version, nil, fmt.Errorf("%s: %w; give its parameters with --params", nameFile(file), err)
	}
	return version, rules, addLists(ctx, l.line, l.lists, admitted.Manifest.Asked(), l.fromCluster)
}

// declaredParams returns the parameters that a version gets. Those that only the other version declares are left out.
func declaredParams(declared map[string]abi.Param, given []byte) ([]byte, error) {
	values := map[string]json.RawMessage{}
	if len(given) > 0 {
		if err := json.Unmarshal(given, &values); err != nil {
			return nil, fmt.Errorf("the parameters are not a JSON object: %w", err)
		}
	}
	maps.DeleteFunc(values, func(name string, _ json.RawMessage) bool {
		_, isDeclared := declared[name]
		return !isDeclared
	})
	var kept bytes.Buffer
	encoder := json.NewEncoder(&kept)
	encoder.SetEscapeHTML(false) // Parameters cannot have backslashes.
	if err := encoder.Encode(values); err != nil {
		return nil, err
	}
	return abi.CanonicalParams(declared, kept.Bytes())
}

func (f *replayFlags) countries() (*country.Database, error) {
	database, err := country.Open(country.Config{Path: f.countryDB})
	if err == nil && f.countryDB != "" && database.Status().Err != nil {
		err = fmt.Errorf("--country-db: %w", database.Status().Err)
	}
	return database, err
}

// domains returns those of the cluster, the default one first, or else one that stands for all. It tells the replay
// about their hosts.
func (f *replayFlags) domains(ctx context.Context, c *command.Line, replay *forecast.Replay) ([]model.Domain, error) {
	if _, err := time.LoadLocation(f.timeZone); err != nil {
		return nil, usage.New(fmt.Sprintf("--time-zone %q is unknown; use a name such as Asia/Shanghai", f.timeZone))
	}
	if !f.cluster {
		replay.Host, replay.KeepsHosts = f.host, true
		return []model.Domain{{Name: model.AnyHost, TimeZone: f.timeZone}}, nil
	}
	session, err := c.Connect()
	if err != nil {
		return nil, err
	}
	known, err := session.Domains(ctx)
	if err != nil {
		return nil, err
	}
	replay.Host, replay.Sites = strings.ToLower(cmp.Or(f.host, string(known.Default))), map[string]bool{}
	var domains []model.Domain
	for _, d := range known.All {
		replay.Sites[d.Name] = d.Origin != ""
		domain := model.Domain{Name: d.Name, TimeZone: cmp.Or(f.timeZone, d.TimeZone), IsShort: d.Origin == ""}
		if d.Name == string(known.Default) {
			domains = slices.Insert(domains, 0, domain)
		} else {
			domains = append(domains, domain)
		}
	}
	if known.Named(link.Domain(replay.Host)) == nil { // Rules are tried before their domain is added, too.
		domains = append(domains, model.Domain{Name: cmp.Or(replay.Host, model.AnyHost), TimeZone: f.timeZone})
	}
	return domains, nil
}
