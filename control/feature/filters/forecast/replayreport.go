package forecast

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"suodi/control/lib/accesslog"
	"suodi/wasm/visit"
)

// Report says how a new version would have answered the requests of a log.
type Report struct {
	Lines        int       `json:"lines" doc:"Requests in the log."`
	Visits       int       `json:"visits" doc:"Visits that they stand for: more than lines if an edge logged only a sample, in which case limits are reached too late."`
	Skipped      int       `json:"skipped" doc:"Lines that are no requests in a known format."`
	FirstSkipped int       `json:"first_skipped,omitempty" doc:"Number of the first of those."`
	From         time.Time `json:"from" doc:"Time of the earliest request."`
	To           time.Time `json:"to" doc:"Time of the latest request."`

	Changed  int              `json:"changed" doc:"Requests that would be answered differently."`
	ByAnswer []ChangeCount    `json:"by_answer" doc:"Those by what changes, such as pass→deny; most frequent first."`
	ByApp    []ChangeCount    `json:"by_app" doc:"Those by the visitor's platform; the ten most frequent."`
	ByLink   []ChangeCount    `json:"by_link" doc:"Those by host and path; the ten most frequent among the first 100,000 that occur."`
	Rules    []RuleEffect     `json:"rules" doc:"The rules of the new version, in order; none for a module."`
	Examples []ChangedRequest `json:"examples" doc:"Up to ten of them, each with another rule, change or platform."`
	Lacking  []string         `json:"lacking" doc:"Facts that a version reads and the log lacks, or has only in part. They were taken as empty, and the scheme as https, so decisions by them may be wrong."`
}

// ChangeCount is how many changed requests have something in common.
type ChangeCount struct {
	Name  string `json:"name"`
	Lines int    `json:"lines"`
}

// RuleEffect is what a rule did.
type RuleEffect struct {
	Name    string `json:"name" doc:"The rule's name, or the beginning of its condition."`
	Line    int    `json:"line,omitempty" doc:"Line of the rule set where it begins."`
	Decided int    `json:"decided" doc:"Requests whose answer it decided."`
	Changed int    `json:"changed" doc:"How many of those the version in force answers differently."`
	Fuel    *int   `json:"fuel,omitempty" doc:"Units of fuel that it takes on its own, on average over a sample of the requests that reach it; absent: none does."`
}

// ChangedRequest is a request that would be answered differently.
type ChangedRequest struct {
	Line      int       `json:"line" doc:"Number of its line in the log."`
	At        time.Time `json:"at"`
	Link      string    `json:"link" doc:"Host and path."`
	Platform  string    `json:"platform"`
	UserAgent string    `json:"user_agent"`
	Before    string    `json:"before"`
	After     string    `json:"after"`
	Rule      int       `json:"rule,omitempty" doc:"Number of the new version's rule that decides, from 1; absent: none does."`

	platform uint8
}

const (
	mostShown = 10
	// maxLinks bounds the paths that are told apart: scanners try any number of them.
	maxLinks = 100_000
)

// change is the kinds of a request's two answers.
type change struct{ before, after kind }

// likeness is what examples must differ in.
type likeness struct {
	change
	rule     int
	platform uint8
}

// tally is a report in the making.
type tally struct {
	Report

	byAnswer map[change]int
	byApp    [256]int
	byLink   map[string]*int
	isShown  map[likeness]bool
	link     []byte
}

func newTally(rules []string) *tally {
	t := &tally{byAnswer: map[change]int{}, byLink: map[string]*int{}, isShown: map[likeness]bool{}}
	t.Rules = make([]RuleEffect, len(rules))
	t.Examples = []ChangedRequest{}
	for i, name := range rules {
		t.Rules[i].Name = name
	}
	return t
}

func (t *tally) noteLine(line *accesslog.Line) {
	if t.Lines == 0 || line.Time.Before(t.From) {
		t.From = line.Time.UTC()
	}
	if t.Lines == 0 || line.Time.After(t.To) {
		t.To = line.Time.UTC()
	}
	t.Lines++
	t.Visits += line.Stands
}

// replayed is a line with what both versions have decided about it.
type replayed struct {
	*accesslog.Line
	host          []byte
	platform      uint8
	before, after Decision
}

func (t *tally) add(line *replayed) {
	t.noteLine(line.Line)
	before, after, number := line.before, line.after, int(line.after.Rule)
	rule := &RuleEffect{}
	if number > 0 && number <= len(t.Rules) {
		rule = &t.Rules[number-1]
	}
	rule.Decided++
	if before.equals(after) {
		return
	}
	what := change{before.kind(), after.kind()}
	t.Changed++
	rule.Changed++
	t.byAnswer[what]++
	t.byApp[line.platform]++
	t.countLink(line)
	like := likeness{what, number, line.platform}
	if len(t.Examples) == mostShown || t.isShown[like] {
		return
	}
	t.isShown[like] = true
	t.Examples = append(t.Examples, ChangedRequest{
		Line: line.Number, At: line.Time.UTC(), Link: shown(t.link), UserAgent: shown(line.UserAgent),
		Before: before.inBrief(), After: after.inBrief(), Rule: number, platform: line.platform,
	})
}

func (t *tally) countLink(line *replayed) {
	path, _, _ := bytes.Cut(line.Target, []byte("?"))
	t.link = append(append(t.link[:0], line.host...), path...)
	t.link = t.link[:min(len(t.link), maxShown)]
	if lines := t.byLink[string(t.link)]; lines != nil {
		*lines++
	} else if len(t.byLink) < maxLinks {
		t.byLink[string(t.link)] = new(1)
	}
}

func (t *tally) report(platforms *visit.Catalog) *Report {
	idOf := func(number uint8) string {
		entry, _ := platforms.ByNumber(number)
		return entry.ID
	}
	report := t.Report
	for what, lines := range t.byAnswer {
		name := what.before.String() + "→" + what.after.String()
		report.ByAnswer = append(report.ByAnswer, ChangeCount{name, lines})
	}
	for number, lines := range t.byApp {
		if lines > 0 {
			report.ByApp = append(report.ByApp, ChangeCount{idOf(uint8(number)), lines})
		}
	}
	for link, lines := range t.byLink {
		report.ByLink = append(report.ByLink, ChangeCount{shown(link), *lines})
	}
	for i := range report.Examples {
		report.Examples[i].Platform = idOf(report.Examples[i].platform)
	}
	report.ByAnswer = mostFrequent(report.ByAnswer, len(report.ByAnswer))
	report.ByApp = mostFrequent(report.ByApp, mostShown)
	report.ByLink = mostFrequent(report.ByLink, mostShown)
	return &report
}

func mostFrequent(counts []ChangeCount, most int) []ChangeCount {
	slices.SortFunc(counts, func(a, b ChangeCount) int { return cmp.Or(b.Lines-a.Lines, cmp.Compare(a.Name, b.Name)) })
	return append([]ChangeCount{}, counts[:min(len(counts), most)]...)
}
