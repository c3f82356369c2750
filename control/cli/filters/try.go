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
	"time"
	"unique"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/feature/filters/replay"
	"suodi/control/feature/filters/rollout"
	"suodi/control/lib/country"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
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
	config, err := f.config(ctx, c, file)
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
	report, err := replay.Run(ctx, config, &output.Reader{Reader: log, Tell: bar.Show})
	bar.End()
	if err != nil {
		return fmt.Errorf("%s: %w", nameFile(f.log), err)
	}
	if c.JSON {
		return c.WriteJSON(report)
	}
	return printReplay(c, report)
}

// config returns what the log is run through.
func (f *replayFlags) config(ctx context.Context, c *command.Line, file string) (config replay.Config, err error) {
	if config.Platforms, err = catalog(ctx, c, f.cluster); err != nil {
		return config, fmt.Errorf("%w; to compare without a cluster, add --against FILE or --against none", err)
	}
	source, err := readSource(c, file)
	if err != nil {
		return config, err
	}
	earlier, params, err := f.earlier(ctx, c, NameOf(source, file))
	if err != nil {
		return config, err
	}
	versions := &versionLoader{line: c, config: &config, fromCluster: f.cluster}
	if config.InForce, err = versions.load(ctx, cmp.Or(f.against, "the active version"), earlier, params); err != nil {
		return config, err
	}
	if config.New, err = versions.load(ctx, file, source, []byte(cmp.Or(f.params, string(params)))); err != nil {
		return config, err
	}
	if config.New.Rules != nil && !c.JSON {
		warn(c, file, fieldErrors(config.New.Rules.Module.Warnings))
	}
	if config.Countries, err = f.countries(); err != nil {
		return config, err
	}
	return config, f.setDomains(ctx, c, &config)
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

// versionLoader loads versions, and adds the lists that they ask to a configuration.
type versionLoader struct {
	line        *command.Line
	config      *replay.Config
	fromCluster bool
}

func (l *versionLoader) load(
	ctx context.Context,
	file string,
	source, params []byte,
) (version replay.Version, err error) {
	version.Module = source
	if !IsModule(source) {
		if version.Rules, err = rollout.Compile(source, l.config.Platforms); err != nil {
			return version, Mistaken(file, "", err)
		}
		version.Module = version.Rules.Module.Wasm
	}
	admitted, err := meter.Admit(version.Module, meter.Options{})
	if err != nil {
		return version, fmt.Errorf("%s is not a valid filter: %w", nameFile(file), err)
	}
	if version.Params, err = declaredParams(admitted.Manifest.Params, params); err != nil {
		return version, fmt.Errorf("%s: %w; give its parameters with --params", nameFile(file), err)
	}
	return version, l.loadLists(ctx, admitted.Manifest.Asked())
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

func (l *versionLoader) loadLists(ctx context.Context, asks []abi.Ask) (err error) {
	if l.config.Lists == nil {
		l.config.Lists = list.Sets{}
	}
	for _, ask := range asks {
		name := unique.Make(ask.List)
		if _, isLoaded := l.config.Lists[name]; isLoaded || ask.List == "" {
			continue
		}
		l.config.Lists[name] = nil // It is empty.
		if !l.fromCluster {
			l.line.Say("the list %s is empty here; add --cluster to use the cluster's lists", ask.List)
		} else if l.config.Lists[name], err = clusterList(ctx, l.line, ask.List); err != nil {
			return err
		}
	}
	return nil
}

func (f *replayFlags) countries() (*country.Database, error) {
	database, err := country.Open(country.Config{Path: f.countryDB})
	if err == nil && f.countryDB != "" && database.Status().Err != nil {
		err = fmt.Errorf("--country-db: %w", database.Status().Err)
	}
	return database, err
}

// setDomains sets the usual host and the time zones.
func (f *replayFlags) setDomains(ctx context.Context, c *command.Line, config *replay.Config) error {
	zone, err := time.LoadLocation(f.timeZone)
	if err != nil {
		return usage.New(fmt.Sprintf("--time-zone %q is unknown; use a name such as Asia/Shanghai", f.timeZone))
	}
	config.Host = f.host
	config.Zone = func(string) *time.Location { return zone }
	if !f.cluster {
		return nil
	}
	session, err := c.Connect()
	if err != nil {
		return err
	}
	domains, err := session.Domains(ctx)
	if err != nil {
		return err
	}
	config.Host = cmp.Or(f.host, string(domains.Default))
	if zoneOf := domains.TimeZones(); f.timeZone == "" {
		config.Zone = func(host string) *time.Location {
			own, _ := zoneOf(link.Domain(host)) // A zone that this machine does not know is taken as UTC.
			return cmp.Or(own, zone)
		}
	}
	return nil
}
