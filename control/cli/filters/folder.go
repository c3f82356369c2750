package filters

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/client"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/list"
	"suodi/wasm/rules"
	"suodi/wasm/visit"
)

// Declared is what some files and folders declare for rules.
type Declared struct {
	RuleSets  []DeclaredRuleSet
	Platforms []visit.Entry
	Lists     map[string]list.Kind
	// Mistakes are those of the other declarations, each with its place.
	Mistakes []error
}

// DeclaredRuleSet is the file of a rule set.
type DeclaredRuleSet struct {
	File   string
	Source []byte
}

// ReadDeclared reads files and folders as apply does.
type ReadDeclared func(roots []string) (*Declared, error)

// folderReport is the JSON output of filter test for a folder or several files.
type folderReport struct {
	RuleSets []*testReport `json:"rule_sets"`
	Remarks  []remark      `json:"remarks"`
}

// remark is an error or a warning at a place in a file.
type remark struct {
	File    string `json:"file,omitempty"`
	Line    int    `json:"line,omitempty"`
	Column  int    `json:"column,omitempty"`
	Level   string `json:"level"`
	Message string `json:"message"`
}

const (
	levelError   = "error"
	levelWarning = "warning"
)

// testDeclared tests rule sets with the platforms and lists that are declared beside them.
func testDeclared(ctx context.Context, c *command.Line, declared *Declared, f *testFlags) error {
	known, err := catalog(ctx, c, f.cluster)
	if err != nil {
		return err
	}
	report := &folderReport{RuleSets: []*testReport{}, Remarks: []remark{}}
	for _, mistake := range declared.Mistakes {
		report.Remarks = append(report.Remarks, remarkOn(mistake))
	}
	if known, err = vetting.WithPlatforms(known, declared.Platforms); err != nil {
		return fmt.Errorf("the declared platforms are invalid: %w", err)
	}
	if len(declared.RuleSets)+len(declared.Mistakes) == 0 {
		return errors.New("there is no rule set in these files; a rule set has a name and rules")
	}
	for _, file := range declared.RuleSets {
		report.test(ctx, file, known, declared.Lists)
	}
	if err := report.print(c); err != nil {
		return err
	}
	return report.conclude(c, len(declared.RuleSets), f.strict)
}

// remarkOn takes apart an error that begins with FILE: or FILE:LINE:.
func remarkOn(mistake error) remark {
	found := remark{Level: levelError, Message: mistake.Error()}
	place, message, hasPlace := strings.Cut(found.Message, ": ")
	if !hasPlace {
		return found
	}
	file, line, _ := strings.Cut(place, ":")
	found.File, found.Message = file, message
	found.Line, found.Column = lineAndColumn(line)
	return found
}

// lineAndColumn reads LINE or LINE:COLUMN. What is missing is 0.
func lineAndColumn(place string) (line, column int) {
	_, _ = fmt.Sscanf(place, "%d:%d", &line, &column)
	return line, column
}

func (r *folderReport) test(
	ctx context.Context,
	file DeclaredRuleSet,
	known *visit.Catalog,
	lists map[string]list.Kind,
) {
	var failures []rules.Failure
	set, err := vetting.Compile(file.Source, known)
	if err == nil {
		failures, err = set.Test(ctx)
	}
	if err != nil {
		mistakes := fieldErrors(rules.Errors(err))
		if len(mistakes) == 0 {
			mistakes = []client.FieldError{{Message: err.Error()}}
		}
		r.add(file.File, levelError, mistakes)
		return
	}
	tested := reportTests(set, failures)
	tested.File = file.File
	tested.Warnings = slices.Concat(fieldErrors(set.Module.Warnings), warningsOnLists(file.Source, set, lists))
	r.RuleSets = append(r.RuleSets, tested)
	r.add(file.File, levelWarning, tested.Warnings)
	for _, failure := range failures {
		message := fmt.Sprintf("test %q: expected %s, got %s", failure.Name, failure.Want, failure.Got)
		r.Remarks = append(r.Remarks, remark{File: file.File, Line: failure.Line, Level: levelError, Message: message})
	}
}

func warningsOnLists(source []byte, set *vetting.RuleSet, lists map[string]list.Kind) (warnings []client.FieldError) {
	for _, ask := range set.Module.Manifest.Asked() {
		if ask.List == "" {
			continue
		}
		message := fmt.Sprintf("the list %s is not declared here; unless the cluster has it, it contains nothing", ask.List)
		if kind, isDeclared := lists[ask.List]; isDeclared {
			message = vetting.Misfit(ask, kind)
		}
		if message != "" {
			warnings = append(
				warnings,
				client.FieldError{Location: "body:" + vetting.PlaceOfList(source, ask.List), Message: message},
			)
		}
	}
	return warnings
}

func (r *folderReport) add(file, level string, details []client.FieldError) {
	for _, detail := range details {
		line, column := lineAndColumn(strings.TrimPrefix(detail.Location, "body:"))
		r.Remarks = append(
			r.Remarks,
			remark{File: file, Line: line, Column: column, Level: level, Message: detail.Message},
		)
	}
}

func (r *folderReport) print(c *command.Line) error {
	if c.JSON {
		return c.WriteJSON(r)
	}
	word := remark.asCompilerDoes
	if c.Getenv("GITHUB_ACTIONS") == "true" {
		word = remark.asAnnotation
	}
	for _, one := range r.Remarks {
		if _, err := fmt.Fprintln(c.Stdout, word(one)); err != nil {
			return err
		}
	}
	return nil
}

func (r remark) asCompilerDoes() string {
	place := fmt.Sprintf("%s:%d:%d", r.File, max(r.Line, 1), max(r.Column, 1))
	return output.Printable(place + ": " + r.Level + ": " + r.Message)
}

// asAnnotation returns the workflow command by which GitHub shows a remark at its line.
func (r remark) asAnnotation() string {
	file := strings.NewReplacer("%", "%25", ":", "%3A", ",", "%2C").Replace(output.Printable(r.File))
	message := strings.ReplaceAll(output.Printable(r.Message), "%", "%25")
	return fmt.Sprintf("::%s file=%s,line=%d,col=%d::%s", r.Level, file, max(r.Line, 1), max(r.Column, 1), message)
}

// conclude sums up, and fails for errors or, if strict, for warnings.
func (r *folderReport) conclude(c *command.Line, ruleSets int, isStrict bool) error {
	levels := map[string]int{}
	for _, one := range r.Remarks {
		levels[one.Level]++
	}
	passed := 0
	for _, tested := range r.RuleSets {
		passed += tested.Passed
	}
	summary := fmt.Sprintf("%s: %s passed, %s, %s", output.Count(ruleSets, "rule set"), output.Count(passed, "test"),
		output.Count(levels[levelError], levelError), output.Count(levels[levelWarning], levelWarning))
	if levels[levelError] > 0 || isStrict && levels[levelWarning] > 0 {
		return errors.New(summary)
	}
	if !c.JSON {
		c.Say("%s", summary)
	}
	return nil
}
