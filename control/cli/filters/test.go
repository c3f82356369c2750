package filters

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/platforms"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/feature/filters/vetting"
	"suodi/wasm/rules"
	"suodi/wasm/visit"
)

// testReport is the JSON output of filter test.
type testReport struct {
	File   string       `json:"file,omitempty"` // among several
	Name   string       `json:"name"`
	Passed int          `json:"passed"`
	Failed int          `json:"failed"`
	Tests  []testResult `json:"tests"`

	Warnings []client.FieldError `json:"warnings,omitempty"` // conditions that never hold, or always do
}

type testResult struct {
	Name   string `json:"name"`
	Line   int    `json:"line"`
	Passed bool   `json:"passed"`
	Want   string `json:"want,omitempty"` // of a failed one
	Got    string `json:"got,omitempty"`
}

// testFlags are the flags of filter test.
type testFlags struct{ cluster, strict bool }

func testCommand(c *command.Line, readDeclared ReadDeclared) *cobra.Command {
	f := &testFlags{}
	cmd := &cobra.Command{
		Use: "test FILE|FOLDER...", Short: "Compile rule sets and run their tests locally; - reads standard input",
		Long: `Compile rule sets and run their tests, as a push would. The exit code is 1 if one has a
mistake or a test fails. No control plane is needed: the platforms are the ones built into
this program. To use the cluster's platforms, including any that admins have added, add
--cluster.

A folder, or several files, are read as apply reads them: rules can use the platforms that
are declared there, and are checked against the declared lists. Each finding is one line,
FILE:LINE:COLUMN: error: MESSAGE, or an annotation in GitHub Actions.`,
		Example:           "  suodi filter test rules.yaml\n  suodi filter test rules.yaml --cluster --json\n  suodi filter test config/ --strict",
		ValidArgsFunction: completeFiles("yaml", "yml"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usage.Args("the file with the rule set")(cmd, args)
			}
			if info, err := os.Stat(args[0]); len(args) == 1 && (err != nil || !info.IsDir()) {
				return testRules(cmd.Context(), c, args[0], f)
			}
			declared, err := readDeclared(args)
			if err != nil {
				return err
			}
			return testDeclared(cmd.Context(), c, declared, f)
		},
	}
	cmd.Flags().BoolVar(&f.cluster, "cluster", false, "use the cluster's platforms instead of the built-in ones")
	cmd.Flags().BoolVar(&f.strict, "strict", false, "fail for warnings too")
	return cmd
}

// catalog returns the built-in platforms, or the cluster's.
func catalog(ctx context.Context, c *command.Line, cluster bool) (*visit.Catalog, error) {
	if !cluster {
		return visit.Shipped(), nil
	}
	return platforms.Catalog(ctx, c)
}

func testRules(ctx context.Context, c *command.Line, file string, f *testFlags) error {
	source, err := readSource(c, file)
	if err != nil {
		return err
	}
	if IsModule(source) {
		return fmt.Errorf("%s is a module: only rule sets have tests; `suodi filter run` runs it on a visit", nameFile(file))
	}
	catalog, err := catalog(ctx, c, f.cluster)
	if err != nil {
		return err
	}
	set, err := vetting.Compile(source, catalog)
	if err != nil {
		return withPlatformHint(Mistaken(file, "", err), f.cluster)
	}
	failures, err := set.Test(ctx)
	if err != nil {
		return Mistaken(file, "", err)
	}
	report := reportTests(set, failures)
	report.Warnings = fieldErrors(set.Module.Warnings)
	if err := printTests(c, file, report); err != nil || !f.strict || len(report.Warnings) == 0 {
		return err
	}
	return fmt.Errorf("%s has %s", report.Name, output.Count(len(report.Warnings), "warning"))
}

// withPlatformHint says where else a platform may be that is not built in.
func withPlatformHint(err error, isOfCluster bool) error {
	if isOfCluster || !strings.Contains(err.Error(), "unknown platform") {
		return err
	}
	return fmt.Errorf("%w\nfor platforms that admins have added, add --cluster; `suodi filter test FOLDER` knows those declared in the folder", err)
}

// reportTests returns the results of all tests, given the failures in the order
// of the tests.
func reportTests(set *vetting.RuleSet, failures []rules.Failure) *testReport {
	report := &testReport{Name: set.Name, Tests: []testResult{}}
	for _, t := range set.Tests {
		result := testResult{Name: t.Name, Line: t.Line, Passed: true}
		if len(failures) > 0 && failures[0].Line == t.Line && failures[0].Name == t.Name {
			result.Passed, result.Want, result.Got = false, failures[0].Want, failures[0].Got
			failures = failures[1:]
			report.Failed++
		} else {
			report.Passed++
		}
		report.Tests = append(report.Tests, result)
	}
	return report
}

func printTests(c *command.Line, file string, report *testReport) error {
	if c.JSON {
		if err := c.WriteJSON(report); err != nil {
			return err
		}
	}
	if !c.JSON {
		warn(c, file, report.Warnings)
	}
	style := c.Style(c.Stdout)
	for _, t := range report.Tests {
		if c.JSON {
			break
		}
		place := style.Dim(fmt.Sprintf("%s:%d:", nameFile(file), t.Line))
		line := place + " ok " + output.Printable(t.Name)
		if !t.Passed {
			line = place + " " + style.Bold("FAIL") + " " + output.Printable(t.Name) + ": expected " + output.Printable(t.Want) + ", got " + output.Printable(t.Got)
		}
		if _, err := fmt.Fprintln(c.Stdout, line); err != nil {
			return err
		}
	}
	all := len(report.Tests)
	switch {
	case report.Failed > 0:
		return fmt.Errorf("%s: %d of %s failed", report.Name, report.Failed, output.Count(all, "test"))
	case c.JSON:
	case all == 0:
		c.Say("%s compiles; it has no tests", report.Name)
	default:
		c.Say("%s compiles and passes its %s", report.Name, output.Count(all, "test"))
	}
	return nil
}
