package leader

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"suodi/control/cluster"
	"suodi/control/feature/filters/blocklist"
	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/guard"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/vetting"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// listInterval is how often the leader looks for named lists that are due.
	listInterval = 2 * time.Second
	// listRetry is when a list is fetched again that could not be, unless it is due before.
	listRetry = time.Minute
)

// listFetcher fetches named lists from their addresses, while this node leads.
type listFetcher struct {
	node   *cluster.Node
	client *http.Client
	logger *slog.Logger
	risks  *guard.Assessor
	tried  map[string]listTry // by name

	toChinese func(string) (string, bool)
}

// listTry is when a list was fetched, and when it is due again.
type listTry struct{ at, next time.Time }

// isDue reports whether to fetch a list: at once after people have changed it, or made it anew.
func (t listTry) isDue(l *statepb.Blocklist, now time.Time) bool {
	return l.GetUrl() != "" && (!now.Before(t.next) || l.GetUpdatedBy() != system && l.GetUpdatedAt() > t.at.UnixNano())
}

func newListFetcher(config Config) *listFetcher {
	// Admins choose the addresses, and lists are often on the nodes' own network; a cloud's service for the
	// secrets of its machines is there, too.
	secrets := netip.MustParseAddr("fd00:ec2::254")
	transport := config.transport(func(to netip.AddrPort) bool {
		return to.Addr().Unmap().IsPrivate() && to.Addr() != secrets || config.WebhookAddresses != nil && config.WebhookAddresses(to)
	})
	admitter := &vetting.Admitter{Backend: config.Node, Patience: config.ForecastPatience}
	return &listFetcher{
		node:   config.Node,
		client: &http.Client{Transport: transport, Timeout: time.Minute},
		logger: config.Logger.With("part", "lists"),
		tried:  map[string]listTry{},
		risks: &guard.Assessor{
			Forecaster: &forecast.Forecaster{Admitter: admitter, Now: config.Node.Now},
			Catalog:    catalog.NewCache(),
		},
		toChinese: config.ToChinese,
	}
}

// run ends with ctx.
func (f *listFetcher) run(ctx context.Context) {
	runEvery(ctx, listInterval, f.logger, "cannot update lists, retrying", f.fetchDue)
}

func (f *listFetcher) fetchDue(ctx context.Context) error {
	if !f.node.Leads() {
		return nil
	}
	var lists []state.Blocklist
	err := f.node.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		lists, err = state.Lists(r)
		return err
	})
	for _, l := range lists {
		now, every := time.Now(), time.Duration(l.GetMinutes())*time.Minute
		if !f.tried[l.GetName()].isDue(l.Blocklist, now) {
			continue
		}
		found, failed := f.update(ctx, l)
		if !found {
			every = min(every, listRetry)
		}
		f.tried[l.GetName()] = listTry{now, now.Add(every)}
		err = errors.Join(err, failed) // a list that was changed meanwhile is due again
	}
	return err
}

// update fetches a list, and notes why if that fails. found: there were entries.
func (f *listFetcher) update(ctx context.Context, l state.Blocklist) (found bool, err error) {
	entries, problem := f.fetch(ctx, l)
	found = entries != nil
	fetched, err := f.assess(ctx, l, entries)
	if err != nil {
		return false, err
	}
	if fetched.isHeldBack {
		problem = "the new entries are held back; " + fetched.risks
	}
	expected := feed.FromRevision(l.Revision)
	if problem != l.GetProblem() {
		l.Problem = problem
		edit := &statepb.EditBlocklist{List: l.Blocklist, Expected: expected}
		outcome, err := f.propose(
			ctx,
			&statepb.Operation{Operation: &statepb.Operation_EditBlocklist{EditBlocklist: edit}},
		)
		if err != nil {
			return false, err
		}
		expected = outcome.GetRevision()
	}
	if !fetched.differs || fetched.isHeldBack {
		return found, nil
	}
	put := &statepb.PutBlocklist{List: l.Blocklist, Expected: expected}
	if _, err = blocklist.Replace(
		ctx,
		f.node,
		blocklist.Replacement{Put: put, Entries: entries, Actor: system},
	); err != nil {
		return false, err // it is tried again soon
	}
	if fetched.risks != "" {
		translated, _ := f.toChinese(fetched.risks)
		_, err = f.propose(ctx, fetched.change.Note(fetched.risks, translated))
	}
	return true, err
}

func (f *listFetcher) propose(ctx context.Context, operation *statepb.Operation) (*statepb.Outcome, error) {
	result, err := f.node.Propose(ctx, &statepb.Command{Actor: system, Operations: []*statepb.Operation{operation}})
	if err != nil {
		return nil, err
	}
	return result.GetOutcomes()[0], state.Refused(result.GetOutcomes()[0])
}

// fetchedList is what the entries that were fetched for a list mean.
type fetchedList struct {
	differs bool
	change  guard.Change
	// risks says how they would harm many visitors. Nobody is there to confirm them, so a strict guard holds them back.
	risks      string
	isHeldBack bool
}

func (f *listFetcher) assess(
	ctx context.Context,
	l state.Blocklist,
	entries *safety.List,
) (fetched fetchedList, err error) {
	if entries == nil {
		return fetched, nil
	}
	name := strings.TrimPrefix(l.GetName(), state.ListName(""))
	var users map[string][]string
	var isStrict bool
	err = f.node.ReadLocal(ctx, func(r raftstore.Reader) error {
		stored, err := state.GetWholeBlocklist(r, l.GetName())
		if err != nil {
			return err
		}
		fetched.differs = stored != nil && stored.Digest != entries.Digest() // It may have been deleted meanwhile.
		if users, err = namedlist.Users(r); err != nil {
			return err
		}
		isStrict, err = state.IsGuardStrict(r)
		return err
	})
	if err != nil || !fetched.differs || len(users[name]) == 0 {
		return fetched, err
	}
	fetched.change = guard.Change{
		Kind: "list",
		Name: name,
		Make: guard.Replacing(&statepb.PutBlocklist{List: l.Blocklist}, entries),
	}
	findings, err := f.risks.Assess(ctx, fetched.change)
	fetched.risks = guard.Join(findings)
	fetched.isHeldBack = isStrict && len(findings) > 0
	return fetched, err
}

// fetch returns the entries at a list's address, nil if there are none, and what is wrong. That does not
// repeat the answer, which may be another service's.
func (f *listFetcher) fetch(ctx context.Context, l state.Blocklist) (entries *safety.List, problem string) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, l.GetUrl(), nil)
	if err != nil {
		return nil, err.Error()
	}
	answer, err := f.client.Do(request)
	if err != nil {
		return nil, err.Error()
	}
	defer func() { _ = answer.Body.Close() }() // it was only read
	if answer.StatusCode != http.StatusOK {
		return nil, "the address responds with " + answer.Status
	}
	decoded, err := exchange.Text(io.LimitReader(answer.Body, safety.MaxText+1))
	if err != nil {
		return nil, err.Error()
	}
	text, err := io.ReadAll(decoded)
	switch {
	case err != nil:
		return nil, err.Error()
	case len(text) > safety.MaxText:
		return nil, fmt.Sprintf("it is larger than %d MiB", safety.MaxText>>20)
	}
	entries, wrong, more, err := list.Kind(l.GetKind()).Parse(text)
	switch {
	case err != nil:
		return nil, "it has " + err.Error()
	case len(entries.Hosts) == 0:
		return nil, "it has no entries of kind " + l.GetKind()
	case len(wrong) > 0:
		return entries, fmt.Sprintf("%d lines are not valid entries, the first of them line %d", len(wrong)+more, wrong[0].Line)
	}
	return entries, ""
}
