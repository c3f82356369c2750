package campaign

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"suodi/control/protocol/sales"
)

// Results are the figures of a campaign, a link or everything, for some days.
type Results struct {
	Name     string    `json:"name,omitempty" doc:"Name of the campaign; absent if the results are not for a campaign."`
	Title    string    `json:"title" doc:"Display name; empty: the results are for all links together."`
	From     string    `json:"from" doc:"First day."`
	To       string    `json:"to" doc:"Last day, or today if that is earlier."`
	Starts   string    `json:"starts,omitempty" doc:"First day of the campaign, if it has not begun yet. Until then, the figures are today's, and do not count towards the goal."`
	FirstDay string    `json:"first_day,omitempty" doc:"First day of the campaign; absent if the results are not for one."`
	Ends     string    `json:"ends,omitempty" doc:"Last day of the campaign; absent: it has none."`
	TimeZone string    `json:"time_zone" doc:"Time zone of the days."`
	AsOf     time.Time `json:"as_of" doc:"When the figures were read."`

	Scope Scope    `json:"scope" doc:"Place and filter that the figures are limited to."`
	Notes []string `json:"notes" doc:"The scope in the reader's language, and what else the figures lack or include. Show these sentences wherever the figures go."`

	Uncredited bool `json:"uncredited,omitempty" doc:"On these days, the campaign's domains had orders that came without a click. They are not in its figures."`

	Coverage float64  `json:"coverage" doc:"Share of the clicks and orders that the figures are based on, from 0 to 1. Filters miss clicks without details, which are kept only for a limited time, and, if there are very many orders, the oldest ones. For very many links and days, some links may be missing."`
	Goal     *Goal    `json:"goal,omitempty" doc:"The campaign's goal, always counted without the filter; absent: there is none."`
	Now      Sum      `json:"now"`
	Before   Sum      `json:"before" doc:"Figures for the same days of the campaign named in \"compared\", or for the same number of days before."`
	UpToHour bool     `json:"up_to_hour,omitempty" doc:"The period ends today, so the last day of \"before\" counts only up to the present hour, too."`
	Refunds  *Refunds `json:"refunds,omitempty" doc:"What was paid back of the orders in this period; absent: there are too many orders to look through."`
	Compared string   `json:"compared,omitempty" doc:"Title of the campaign that it is compared with."`
	Imported uint64   `json:"imported_clicks,omitempty" doc:"Clicks that another service counted before the links were imported. They are all-time totals, and are not included in the other figures."`
	Minutes  *int     `json:"minutes_to_order,omitempty" doc:"Half of the orders came within this many minutes of the click."`

	Links      []Place      `json:"links" doc:"What brought people in, most orders or clicks first."`
	Posters    []Poster     `json:"posters" doc:"Branches and placements of QR codes, most clicks first; empty if there are too many orders to examine."`
	Breakdowns []Breakdown  `json:"breakdowns" doc:"Who they were."`
	Days       []Day        `json:"days"`
	DaysBefore []Day        `json:"days_before" doc:"The whole comparison period, even if this period is not over yet."`
	Hours      []uint64     `json:"hours" doc:"People's clicks by hour of the day."`
	HoursThen  []uint64     `json:"hours_before" doc:"People's clicks by hour of the day in the comparison period."`
	Steps      []Step       `json:"steps" doc:"What to do next, most urgent first."`
	Report     string       `json:"report" doc:"The results in a few sentences, to paste into a chat."`
	Trials     []Comparison `json:"trials" doc:"Links whose visitors are split between several destinations."`
}

// Sum is the total of some days.
type Sum struct {
	People      uint64  `json:"people" doc:"People's clicks."`
	Bots        uint64  `json:"bots" doc:"Clicks by bots, not included in \"people\"."`
	Visitors    uint64  `json:"daily_visitors,omitempty" doc:"Average number of distinct people per day of the period; absent: unknown, or less than one."`
	SinceFirst  uint64  `json:"visitors,omitempty" doc:"The same average without the days before the first click."`
	Estimated   bool    `json:"visitors_estimated,omitempty" doc:"Visitors are an estimate, within about 2%: a day had more than 1,024."`
	Orders      uint64  `json:"orders"`
	Unconfirmed uint64  `json:"unconfirmed,omitempty" doc:"How many of these orders were reported only by browsers or postbacks."`
	Values      []Value `json:"values" doc:"Value of the orders after refunds, by currency."`
}

// Refunds are what was paid back. Sums have only what is left.
type Refunds struct {
	Full    uint64  `json:"full" doc:"Orders that were refunded in full, and are not counted as orders."`
	Partial uint64  `json:"partial" doc:"Orders that were refunded in part."`
	Values  []Value `json:"values" doc:"How much was refunded, by currency."`
}

// Value is an amount of money.
type Value struct {
	Currency string  `json:"currency" doc:"Empty: the reports did not specify one."`
	Amount   float64 `json:"amount"`
}

// ValuesOf converts thousandths by currency to amounts of money, the largest first. It leaves out those of zero.
func ValuesOf(money map[string]int64) []Value {
	all := []Value{}
	for currency, amount := range money {
		if amount != 0 {
			all = append(all, Value{Currency: currency, Amount: float64(amount) / sales.Scale})
		}
	}
	slices.SortFunc(all, func(a, b Value) int {
		return cmp.Or(cmp.Compare(b.Amount, a.Amount), strings.Compare(a.Currency, b.Currency))
	})
	return all
}

// Place is a link that brought people.
type Place struct {
	Domain string `json:"domain"`
	Slug   string `json:"slug"`
	Title  string `json:"title" doc:"Title of the link, or its slug if it has none. In place of the slug, shared pages have its utm_source and utm_medium, or nothing."`
	Kind   string `json:"kind" enum:"link,poster,group" doc:"poster: utm_medium or a tag says that it is printed. group: it is a live code."`
	State  string `json:"state" enum:"live,soon,paused,ended,broken"`

	Opens        *time.Time `json:"opens,omitempty" doc:"When the link opens; absent unless state is soon."`
	LacksClickID bool       `json:"unlinked,omitempty" doc:"Its destination does not get the click's id, so no orders can be credited to it: see click_parameter."`
	IsPartners   bool       `json:"-"` // It is a partner's link.
	Channel      string     `json:"-"` // Its utm_source and utm_medium, which shared pages show anyway.
	CreatedAt    *time.Time `json:"created_at,omitempty" doc:"When the link was created; absent: it was deleted."`
	Sum
	Days    []uint64 `json:"days" doc:"People's clicks on each day, for at most 100 links. Only the last 62 days are kept, so the list ends with the period, but may begin later."`
	Minutes *int     `json:"minutes_to_order,omitempty" doc:"Half of its orders came within this many minutes of the click."`
}

// Breakdown has the clicks by one property.
type Breakdown struct {
	By     string    `json:"by" doc:"Property, as in GET /v1/stats/top. utm_source and utm_medium are those that the links have now. For bot, these are clicks by bots, grouped by how each was recognized."`
	Values []Portion `json:"values"`
	Other  uint64    `json:"other" doc:"People's clicks with other values."`
}

// Portion is the clicks with one value.
type Portion struct {
	Value  string `json:"value" doc:"Value of the property; -: none, or unknown."`
	Name   string `json:"name,omitempty" doc:"Readable name, such as that of a group; absent: value is readable as is."`
	People uint64 `json:"people"`

	Orders  uint64  `json:"orders,omitempty" doc:"Absent if there are none, or too many to examine."`
	Values  []Value `json:"values,omitempty" doc:"Value of these orders after refunds, by currency."`
	Minutes *int    `json:"minutes_to_order,omitempty" doc:"Half of these orders came within this many minutes of the click."`
}

// Day is a day's figures.
type Day struct {
	Day       string `json:"day"`
	People    uint64 `json:"people"`
	Visitors  uint64 `json:"visitors,omitempty"`
	Estimated bool   `json:"visitors_estimated,omitempty" doc:"Visitors are an estimate."`
	Bots      uint64 `json:"bots"`
	Orders    uint64 `json:"orders"`

	Values []Value `json:"values,omitempty" doc:"Value of the orders after refunds, by currency; absent in days_before."`
}

// Step is something to be done.
type Step struct {
	Kind     string `json:"kind" enum:"dead,full,codeless,untracked,refused,silent,expiring,unseen,winner" doc:"dead: a link's destination is gone. full: a group has no places left, and none takes its visitors. codeless: a group has no code that works. expiring: it will soon be full, or its code will expire. untracked: the goal counts orders, but some links do not pass on the click's id. refused: many visitors were turned away; the link is the most likely place to see why. silent: visits from an app have stopped, which may be blocking the domain. unseen: nobody came through a link, or a branch's poster. winner: one destination in a split performs better."`
	Domain   string `json:"domain"`
	Slug     string `json:"slug,omitempty"`
	Title    string `json:"title,omitempty" doc:"Title of the link."`
	LinkKind string `json:"place,omitempty" doc:"Kind of the link, as in links."`
	Group    string `json:"group,omitempty" doc:"Name of the live code's group."`
	Slot     uint32 `json:"slot,omitempty" doc:"Id of that group."`
	Left     uint32 `json:"left,omitempty" doc:"With expiring: places left in the group, if it needs a spare group and not a new code."`
	Branch   string `json:"branch,omitempty" doc:"With unseen: the topic of the live code whose poster nobody has scanned."`
	Links    int    `json:"links,omitempty" doc:"With untracked: number of these links."`
	Platform string `json:"platform,omitempty" doc:"Id of the app's platform."`
	English  string `json:"-"` // name of the app
	Chinese  string `json:"-"`
	Since    string `json:"since,omitempty" doc:"First day of the problem; with unseen, the last day on which somebody came (absent if nobody ever did)."`
	Visits   uint64 `json:"visits,omitempty" doc:"With refused: number of clicks that got a 403 response, not counting bots."`
	Target   string `json:"target,omitempty" doc:"Letter of the better destination."`
	Sure     int    `json:"sure,omitempty" doc:"Confidence that it is better, in percent."`
}

// Count adds up the clicks of some days.
func Count(days []Day) (sum Sum) {
	sinceFirst := 0
	for _, d := range days {
		sum.People += d.People
		sum.Bots += d.Bots
		sum.Visitors += d.Visitors
		sum.Estimated = sum.Estimated || d.Estimated
		if sum.People > 0 {
			sinceFirst++
		}
	}
	sum.Visitors, sum.SinceFirst = average(sum.Visitors, len(days)), average(sum.Visitors, sinceFirst)
	return sum
}

func average(total uint64, days int) uint64 {
	count := uint64(max(days, 1))
	return (total + count/2) / count
}

// groupSource matches the source of a visit from a group: the slug of its live code, a dot and its number. If there is
// no such group, there is no name to show instead.
var groupSource = regexp.MustCompile(`^.*\.(\d+)$`)

// Share leaves out what clients are not to see: how to reach links, programs, and what is to be done.
func (r *Results) Share() {
	r.Steps, r.Trials, r.Report, r.Now.Bots, r.Before.Bots = []Step{}, []Comparison{}, "", 0, 0
	for _, days := range [][]Day{r.Days, r.DaysBefore} {
		for i := range days {
			days[i].Bots = 0
		}
	}
	r.Breakdowns = slices.DeleteFunc(r.Breakdowns, func(b Breakdown) bool { return slices.Contains([]string{"bot", "campaign", "route"}, b.By) })
	for _, b := range r.Breakdowns {
		for i, v := range b.Values {
			if b.By == "source" { // that of a group has a slug
				b.Values[i].Value = cmp.Or(v.Name, groupSource.ReplaceAllString(v.Value, "#$1"))
			}
		}
	}
	for i := range r.Links {
		p := &r.Links[i]
		if p.Title == p.Slug {
			p.Title = p.Channel
		}
		if r.Title == p.Slug {
			r.Title = ""
		}
		p.Domain, p.Slug, p.Bots, p.LacksClickID = "", "", 0, false
	}
}

// HideValues leaves out what orders are worth.
func (r *Results) HideValues() {
	r.Now.Values, r.Before.Values = []Value{}, []Value{}
	for i := range r.Links {
		r.Links[i].Values = []Value{}
	}
	for i := range r.Days {
		r.Days[i].Values = nil
	}
	for i := range r.Posters {
		r.Posters[i].Values = []Value{}
	}
	if r.Refunds != nil {
		r.Refunds.Values = []Value{}
	}
	for _, b := range r.Breakdowns {
		for i := range b.Values {
			b.Values[i].Values = nil
		}
	}
}
