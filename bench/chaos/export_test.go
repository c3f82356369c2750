package chaos

import (
	"time"

	"suodi/control/protocol/link"
)

// Operation is one line of a history, for tests.
type Operation struct {
	Kind, URL, Outcome, Got string
	Call, Return            int64
}

// Linearizable reports whether a link's history is linearizable.
func Linearizable(ops ...Operation) bool {
	h := newHistory()
	for _, op := range ops {
		h.add(operation{Key: "k", Kind: kind(op.Kind), URL: op.URL, Outcome: outcome(op.Outcome), Got: op.Got, Call: op.Call, Return: op.Return})
	}
	wrong, open := h.check(time.Second)
	return len(wrong)+len(open) == 0
}

// Follower is a follower of the feed, for tests.
type Follower = follower

// NewLedger returns a ledger for followers to share.
func NewLedger() *ledger { return newLedger() }

// NewFollower returns a follower that reports the properties violated.
func NewFollower(name string, l *ledger, report func(property string)) *Follower {
	return newFollower(name, l, func(property, _ string, _ ...any) { report(property) })
}

// Links returns the destinations of links by slug.
func (f *follower) Links() (link.Revision, map[string]string, error) { return f.links() }

// Revert announces that the cluster is restored from a backup.
func (f *follower) Revert() { f.revert() }

// Names of properties.
const (
	Order, Same, Travel = propOrder, propSame, propTravel
)

// Alerts returns the alerts among rules, as `suodi ops alerts --json` prints them, that hold for some metrics.
func Alerts(rules, metrics string) (names []string, err error) {
	parsed, err := parseRules([]byte(rules))
	for _, rule := range parsed {
		if rule.holds(metrics) {
			names = append(names, rule.name)
		}
	}
	return names, err
}

// CallsAttentionTo reports whether the output of `suodi cluster status` calls attention to a node or an edge.
func CallsAttentionTo(status, id string) bool { return callsAttentionTo(status, id) }
