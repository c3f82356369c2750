package domains

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/feature/filters"
	"suodi/control/feature/filters/vetting"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/feature/transfer/patterns"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// ruleImport takes the rule sets of one import. It lives as long as the request whose context it has.
type ruleImport struct {
	ctx      context.Context
	filters  *filters.Service
	domains  *Service
	links    *catalog.Checker
	conflict statepb.Conflict
	isDry    bool
}

// TakeRules lets an import make rule sets for domains, if whoever runs it may push filters.
func (s *Service) TakeRules(ctx context.Context, pusher *filters.Service, task *bulk.Import) {
	if grant := task.Links.Grant; !grant.Has(auth.FiltersPush) || grant.Limited() || task.Compare != nil {
		return
	}
	rules := &ruleImport{
		ctx: ctx, filters: pusher, domains: s, links: task.Links, conflict: task.Conflict, isDry: task.DryRun,
	}
	task.Options.Filters, task.PutRules = rules, rules.put
}

// CheckSite implements exchange.Filters.
func (r *ruleImport) CheckSite(site string) error {
	_, err := link.ParseDestination(site+"/", r.links.DestinationPolicy())
	return err
}

// Admit implements exchange.Filters.
func (r *ruleImport) Admit(set exchange.RuleSet) (mistakes []exchange.Mistake, err error) {
	if _, isRegistered := r.links.Domains[set.Domain]; !isRegistered {
		return nil, fmt.Errorf("its domain %s is not registered", set.Domain)
	}
	outcome, err := r.outcome(r.ctx, set)
	if err != nil || outcome == unchanged || outcome == skipped {
		return nil, err
	}
	isTooNew, err := r.filters.AdmitImported(r.ctx, set.Name, set.Source)
	if isTooNew {
		return nil, exchange.TooNewError{Reason: err}
	}
	refusal, isRefused := errors.AsType[*vetting.Refusal](err)
	if !isRefused || len(refusal.Remarks) == 0 {
		return nil, err
	}
	for _, remark := range refusal.Remarks {
		line, _, _ := strings.Cut(remark.Place, ":")
		number, _ := strconv.Atoi(line) // Without one it is about the whole set.
		mistakes = append(mistakes, exchange.Mistake{Line: number, Text: remark.Message})
	}
	return mistakes, nil
}

// What an import does with a filter.
const (
	created   = "created"
	updated   = "updated"
	unchanged = "unchanged"
	skipped   = "skipped"
)

func (r *ruleImport) outcome(ctx context.Context, set exchange.RuleSet) (string, error) {
	source, exists, err := r.filters.SourceInForce(ctx, set.Name)
	switch {
	case err != nil || !exists:
		return created, err
	case string(source) == string(set.Source):
		return unchanged, nil
	case r.conflict == statepb.Conflict_CONFLICT_UPDATE:
		return updated, nil
	case string(source) == strings.Replace(string(set.Source), patterns.MergesSlashes+"\n", "", 1):
		return unchanged, nil // It is what the same file gave before all edges could merge slashes.
	case r.conflict == statepb.Conflict_CONFLICT_SKIP:
		return skipped, nil
	}
	return "", fmt.Errorf("the filter %s exists and differs; import with on_conflict=update to replace it, or rename the file to add another", set.Name)
}

// put puts a rule set in force. Admins bind it to its domain; others may only put it in the chain.
func (r *ruleImport) put(ctx context.Context, set exchange.RuleSet) (done bulk.RuleSet, err error) {
	done = bulk.RuleSet{Filter: set.Name, Domain: string(set.Domain), Rows: set.Rows}
	done.Outcome, err = r.outcome(ctx, set)
	if err != nil || r.isDry || done.Outcome == skipped {
		return done, err
	}
	binds := r.links.Grant.Has(auth.Admin)
	if done.Outcome != unchanged {
		imported := filters.Imported{Name: set.Name, Domain: set.Domain, Source: set.Source}
		done.Warnings, err = r.filters.PushImported(ctx, imported, binds)
	}
	if err != nil || !binds {
		return done, err
	}
	warnings, err := r.domains.bind(ctx, set.Domain, set.Name)
	done.Warnings = append(done.Warnings, warnings...)
	return done, err
}
