package command

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Refusal is a problem of the API with a text for the command line.
type Refusal struct {
	problem *client.Problem
	text    string
}

// Refuse returns a problem with another text.
func Refuse(p *client.Problem, text string) error { return &Refusal{p, text} }

func (r *Refusal) Error() string { return r.text }

// Unwrap returns the problem.
func (r *Refusal) Unwrap() error { return r.problem }

// WriteProblem writes an error as JSON: the API's problem unchanged, any other
// error in the same form without a status.
func WriteProblem(w io.Writer, err error) {
	p := &client.Problem{Title: "failed", Detail: err.Error()}
	if usage := (*usage.Error)(nil); errors.As(err, &usage) {
		p.Title = "incorrect usage"
	}
	errors.As(err, &p)
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(p) // there is nowhere left to report it
}

// usualLabels maps fields of requests to their names on the command line. Commands
// add others.
var usualLabels = map[string]string{
	"body.url": "the URL", "body.slug": "the slug", "body.domain": "--domain", "body.allow": "--allow", "body.guard": "--guard",
	"body.title": "--title", "body.tags": "--tag", "body.campaign": "--campaign", "body.status": "--status", "body.state": "--state",
	"body.not_before": "--not-before", "body.password": "--password", "body.quota.visits": "--quota", "body.routes": "--route",
	"body.split.targets": "--split", "body.forward.path": "--forward-path", "body.template": "--template", "body.add_reason": "--reason",
	"body.filters": "--filter", "body.not_after": "--not-after", "body.fallback_url": "--fallback", "body.name": "the name",
	"query.domain": "--domain", "query.tag": "--tag", "query.q": "--q", "query.limit": "--limit", "query.cursor": "--cursor",
	"body.canary.percent": "--canary", "body.canary.edges": "--canary-edges", "body.canary.max_failures": "--max-failures",
	"body.canary.max_change": "--max-change", "body.canary.min_visits": "--min-visits", "query.percent": "--canary",
	"body.fold_case": "--fold-case", "body.reserved_slugs": "--reserve", "body.app_schemes": "--app-schemes", "body.aliases": "--alias", "query.sort": "--sort", "body.slug_length": "--slug-length",
	"body.default_status": "--default-status", "body.robots_txt": "--robots-txt", "body.path": "the path", "body.content": "the file", "body.secret": "--secret",
	"query.edge": "--edge", "query.spreadsheet": "--excel", "query.seconds": "--seconds", "body.country": "--country", "body.ip": "--ip", "body.user_agent": "--ua",
}

// tips name the commands that list a field's possible values.
var tips = map[string]string{
	"body.allow": "`suodi platform list` lists the platforms",
	"body.guard": "`suodi platform list` lists the platforms",

	"body.filters":      "`suodi filter list` lists the filters",
	"body.canary.edges": "`suodi fleet` lists the edges",
}

// Describe explains a problem, with one line for each invalid field.
func (c *Line) Describe(p *client.Problem) string {
	if len(p.Errors) == 0 {
		return output.Printable(p.Error())
	}
	var lines, ends []string
	for _, f := range p.Errors {
		f.Location = strings.Replace(f.Location, "body.fields.", "body.", 1) // a template has the flags of a link
		field, rest, _ := strings.Cut(f.Location, "[")
		label := cmp.Or(c.Labels[field], usualLabels[field])
		if inner, found := strings.CutPrefix(f.Location, "body.params."); found {
			label = "--params " + inner
		} else if inner, found := strings.CutPrefix(f.Location, "body.answers."); found {
			label = "--answer " + inner
		} else if label == "" {
			label = f.Location
		} else if _, inner, found := strings.Cut(rest, "]."); found && inner != "name" {
			label += " " + strings.TrimPrefix(inner, "when.")
		}
		if label == "body" && f.Message == p.Detail { // The message is a whole sentence.
			label = ""
		}
		line := label
		if f.Value != nil && f.Value != "" {
			line += " " + quoteValue(f.Value)
		}
		lines = append(lines, output.Printable(strings.TrimSpace(line+" "+f.Message)))
		if tip := tips[field]; tip != "" && (len(ends) == 0 || ends[len(ends)-1] != tip) {
			ends = append(ends, tip)
		}
	}
	text := ""
	if len(lines) == 1 {
		text = lines[0]
	} else {
		text = fmt.Sprintf("%d fields are invalid:\n  %s", len(lines), strings.Join(lines, "\n  "))
	}
	if len(ends) > 0 {
		text += "\n  " + strings.Join(ends, "\n  ")
	}
	return text
}

func quoteValue(value any) string {
	if text, ok := value.(string); ok {
		return fmt.Sprintf("%q", output.Shorten(text, output.ValueWidth))
	}
	data, err := json.Marshal(value)
	if err != nil {
		return ""
	}
	return output.Shorten(string(data), output.ValueWidth)
}
