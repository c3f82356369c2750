package links

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type purgeLinkInput struct {
	LinkChange
	Release bool `query:"release" doc:"Free the slug for new links."`
}

type purgeTrashInput struct {
	endpoint.WriteInput
	Before    time.Time `query:"before" doc:"Only links that were deleted before this time; to purge them all, give the current time."`
	OlderThan string    `query:"older_than" pattern:"^[0-9]{1,9}$" patternDescription:"seconds" doc:"Only links that were deleted at least this many seconds ago. Use it instead of \"before\" if you retry requests with an Idempotency-Key, because the query then stays the same."`
	Domain    string    `query:"domain" doc:"Only links on this domain."`
	Release   bool      `query:"release" doc:"Free the slugs for new links."`
	DryRun    bool      `query:"dry_run" doc:"Report how many links would be purged, without purging them."`
}

// limit returns the time before which links must have been deleted to be purged.
func (in *purgeTrashInput) limit(now time.Time) (time.Time, error) {
	if in.Before.IsZero() == (in.OlderThan == "") {
		err := endpoint.InvalidField("before", "", "or older_than must be specified, but not both")
		return time.Time{}, endpoint.InQuery(err)
	}
	if in.OlderThan == "" {
		return in.Before, nil
	}
	seconds, err := strconv.Atoi(in.OlderThan)
	return now.Add(-time.Duration(seconds) * time.Second), err
}

// domains returns those whose trash is to be purged; none: all.
func (in *purgeTrashInput) domains(grant auth.Grant) ([]string, error) {
	if grant.See != nil || grant.Change != nil {
		return nil, endpoint.Problem(http.StatusForbidden,
			"only users who can change all of a domain's links can empty its trash; purge single links instead")
	}
	if in.Domain == "" {
		return grant.Domains, nil
	}
	domain, err := link.ParseDomain(in.Domain)
	if err != nil {
		return nil, err
	}
	return []string{string(domain)}, grant.Permit(string(domain))
}

type purgeTrashOutput struct {
	Body struct {
		Purged int  `json:"purged" doc:"Number of links that were purged, or would be purged in a dry run."`
		DryRun bool `json:"dry_run"`
	}
}

// purgeLink purges a link in the trash, unless it has just been restored.
func (s *Service) purgeLink(ctx context.Context, in *purgeLinkInput) (*endpoint.ChangeResult, error) {
	key, want, err := in.target()
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent,
		"DELETE /v1/trash/link", key.String(), in.IfMatch, strconv.FormatBool(in.Release))
	result, err := s.ProposeFor(ctx, request, 0, func() ([]*statepb.Operation, error) {
		return s.purgeOperations(ctx, key, want, in.Release)
	})
	if err != nil {
		return nil, err
	}
	outcome := result.GetOutcomes()[0]
	if outcome.GetRefusal() == statepb.Refusal_REFUSAL_CHANGED && want == nil {
		return nil, notTrashed(key) // It has been restored in between.
	}
	if err := state.Refused(outcome); err != nil {
		return nil, err
	}
	answer := s.Finish(ctx, request, feed.ToRevision(outcome.GetRevision()))
	answer.ETag = ""
	return &answer, nil
}

// purgeOperations returns what purges a link that has the revision want, or if this is nil, that which it has in the
// trash.
func (s *Service) purgeOperations(
	ctx context.Context, key link.Key, want *feedpb.Revision, release bool,
) ([]*statepb.Operation, error) {
	trashed, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*state.Trashed, error) {
		return state.GetTrashed(r, key)
	})
	if err != nil {
		return nil, err
	}
	if trashed == nil {
		return nil, notTrashed(key)
	}
	deletion := &statepb.DeleteLink{
		Domain:   string(key.Domain),
		Slug:     string(key.Slug),
		Expected: cmp.Or(want, feed.FromRevision(trashed.Revision)),
		Release:  release,
		Purge:    true,
	}
	return []*statepb.Operation{{Operation: &statepb.Operation_DeleteLink{DeleteLink: deletion}}}, nil
}

func (s *Service) purgeTrash(ctx context.Context, in *purgeTrashInput) (*purgeTrashOutput, error) {
	domains, err := in.domains(endpoint.CallerOf(ctx).Grant())
	if err != nil {
		return nil, err
	}
	before, err := in.limit(s.Now())
	if err != nil {
		return nil, err
	}
	out := &purgeTrashOutput{}
	out.Body.DryRun = in.DryRun
	if in.DryRun {
		out.Body.Purged, err = endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (int, error) {
			return state.CountTrash(r, before, domains)
		})
		return out, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"DELETE /v1/trash", in.Before.Format(time.RFC3339Nano), in.OlderThan, in.Domain, strconv.FormatBool(in.Release))
	purge := &statepb.PurgeTrash{Before: max(1, before.UnixNano()), Domains: domains, Release: in.Release}
	out.Body.Purged, err = s.purgeInSteps(ctx, request, purge)
	return out, err
}

// purgeInSteps purges links with several commands, and returns how many. Repeating an interrupted request completes it.
func (s *Service) purgeInSteps(ctx context.Context, request *endpoint.Request, purge *statepb.PurgeTrash) (int, error) {
	build := func() ([]*statepb.Operation, error) {
		return []*statepb.Operation{{Operation: &statepb.Operation_PurgeTrash{PurgeTrash: purge}}}, nil
	}
	purged := 0
	for step := 0; ; step++ {
		result, err := s.ProposeFor(ctx, request, step, build)
		if err != nil {
			return 0, err
		}
		outcome := result.GetOutcomes()[0]
		if err := state.Refused(outcome); err != nil {
			return 0, err
		}
		purged += int(outcome.GetPurged())
		purge.After = outcome.GetNext()
		if purge.After == 0 {
			return purged, nil
		}
	}
}
