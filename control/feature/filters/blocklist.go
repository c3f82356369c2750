package filters

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/blocklist"
	"suodi/control/feature/transfer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// blocklistTimeout is how long uploading a list may take.
const blocklistTimeout = 2 * time.Minute

// BlocklistBody is a block list as the API returns it.
type BlocklistBody struct {
	Name   string `json:"name"`
	Action string `json:"action" doc:"Response to visits: refuse (a 403 page) or ban (a 451 page)."`
	Reason string `json:"reason" doc:"Reason shown on the page; empty: none."`
	Source string `json:"source" doc:"Where the list comes from, for display."`
	Hosts  uint64 `json:"hosts" doc:"Number of hosts in the list."`
	URLs   uint64 `json:"urls" doc:"Number of URL hashes in the list."`
	Digest string `json:"digest,omitempty" doc:"Hash of all entries; only present when a single list is read."`
	endpoint.Changed
}

func showBlocklist(view *catalog.View, stored *state.Blocklist) (BlocklistBody, error) {
	return BlocklistBody{
		Name:    stored.GetName(),
		Action:  actionOf(stored.GetBan()),
		Reason:  stored.GetReason(),
		Source:  stored.GetSource(),
		Hosts:   stored.GetHosts(),
		URLs:    stored.GetUrls(),
		Digest:  stored.Digest,
		Changed: endpoint.ChangedOf(view.Actors, stored, stored.Revision),
	}, nil
}

// showUnsaved returns a block list as a dry run would have stored it.
func showUnsaved(settings *statepb.Blocklist) (BlocklistBody, error) {
	return showBlocklist(&catalog.View{}, &state.Blocklist{Blocklist: settings})
}

func actionOf(bans bool) string {
	if bans {
		return blocklist.Banned
	}
	return blocklist.Refused
}

type listBlocklistsOutput struct {
	Body struct {
		Lists []BlocklistBody `json:"lists" doc:"Sorted by name."`
	}
}

type putBlocklistInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the list's current ETag."`
	Action  string `query:"action" enum:"refuse,ban" default:"refuse" doc:"Response to visits to the links that the list blocks: refuse (a 403 page) or ban (a 451 page)."`
	Reason  string `query:"reason" maxLength:"200" doc:"Reason shown on the page."`
	Source  string `query:"source" maxLength:"200" doc:"Where the list comes from, for display."`
	SkipBad bool   `query:"skip_bad" doc:"Skip invalid lines; otherwise a single invalid line makes the request fail."`
	DryRun  bool   `query:"dry_run" doc:"Report which links would be affected without changing anything."`
	RawBody []byte `contentType:"text/plain"`
}

type putBlocklistOutput struct {
	Status int
	ETag   string `header:"ETag"`
	Behind string `header:"Suodi-Edges-Behind" doc:"With 202: comma-separated ids of the edges that did not receive the change in time."`
	Body   struct {
		BlocklistBody
		Skipped int                    `json:"skipped" doc:"Number of lines skipped."`
		Bad     []string               `json:"bad" doc:"The first few skipped lines."`
		Effect  *blocklist.BlockEffect `json:"effect,omitempty" doc:"Affected links, in a dry run."`
	}
}

type checkBlockedInput struct {
	URL string `query:"url" required:"true" maxLength:"8192" doc:"URL to look up."`
}

type checkBlockedOutput struct {
	Body struct {
		URL     string `json:"url" doc:"Canonical form of the URL. Its hash is looked up in the block lists."`
		Blocked bool   `json:"blocked"`
		List    string `json:"list" doc:"Name of the list that contains it; empty: none."`
		Entry   string `json:"entry" doc:"The matching entry: a host, or the URL."`
		Action  string `json:"action" doc:"Response to visits: refuse or ban; empty: visitors are redirected."`
		BlockedEntry
	}
}

func (s *Service) registerBlocklists(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-blocklists", "GET /v1/blocklists", "blocklists",
		"List the block lists",
	), endpoint.ListAll(s.Core, state.Blocklists, showBlocklist,
		func(out *listBlocklistsOutput) *[]BlocklistBody { return &out.Body.Lists }))
	endpoint.Register(to, endpoint.Operation(
		"get-blocklist", "GET /v1/blocklists/{name}", "blocklists",
		"Show a block list",
	), s.getBlocklist)
	put := endpoint.Operation(
		"put-blocklist", "PUT /v1/blocklists/{name}", "blocklists",
		"Replace a block list with a text file that has one host, URL or hash per line",
	)
	put.MaxBodyBytes, put.BodyReadTimeout = safety.MaxText+1, blocklistTimeout
	endpoint.Register(to, put, s.putBlocklist)
	s.registerBlocklistEdits(to)
	remove := endpoint.Operation(
		"delete-blocklist", "DELETE /v1/blocklists/{name}", "blocklists",
		"Delete a block list",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, endpoint.DeleteOne(s.Core, "DELETE /v1/blocklists", deleteBlocklist))
	endpoint.Register(to, endpoint.Operation(
		"check-blocked", "GET /v1/blocked", "blocklists",
		"Find the block list that contains a URL",
	), s.checkBlocked)
}

func (s *Service) getBlocklist(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[BlocklistBody], error) {
	return endpoint.GetOne(s.Core, "block list", state.GetWholeBlocklist, showBlocklist)(ctx, in)
}

func deleteBlocklist(name string, expected *feedpb.Revision) *statepb.Operation {
	remove := &statepb.DeleteBlocklist{Name: name, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_DeleteBlocklist{DeleteBlocklist: remove}}
}

// cleanText cleans the text of a field in its place.
func cleanText(field string, text *string) error {
	clean, problem := link.CleanText(field, *text, link.MaxTitle)
	if problem != nil {
		return problem
	}
	*text = clean
	return nil
}

// entries returns what is in the request's body.
func (in *putBlocklistInput) entries() (*safety.List, skippedLines, error) {
	text, err := transfer.DecodeText(in.RawBody)
	if err != nil {
		return nil, skippedLines{}, err
	}
	entries, first, more, err := safety.ParseText(string(text))
	if err != nil {
		return nil, skippedLines{}, endpoint.Problem(http.StatusUnprocessableEntity, "the list has "+err.Error())
	}
	skipped := skippedLines{first: first, more: more}
	if len(first) == 0 || in.SkipBad {
		return entries, skipped, nil
	}
	problem := endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf(
		"the list has invalid lines (%d), such as %s; correct them, or skip them with ?skip_bad=true",
		skipped.count(), first[0]))
	for _, line := range first {
		location := fmt.Sprintf("body[%d]", line.Line)
		detail := &huma.ErrorDetail{Location: location, Message: line.Reason, Value: line.Text}
		problem.Errors = append(problem.Errors, detail)
	}
	return nil, skipped, problem
}

func (s *Service) putBlocklist(ctx context.Context, in *putBlocklistInput) (*putBlocklistOutput, error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(cleanText("reason", &in.Reason), cleanText("source", &in.Source)); err != nil {
		return nil, err
	}
	entries, skipped, err := in.entries()
	if err != nil {
		return nil, err
	}
	settings := &statepb.Blocklist{
		Name: in.Name, Ban: in.Action == blocklist.Banned, Reason: in.Reason, Source: in.Source,
	}
	out := &putBlocklistOutput{Status: http.StatusOK}
	out.Body.Skipped = skipped.count()
	out.Body.Bad = skipped.show()
	if in.DryRun {
		change := &state.BlocklistChange{List: settings, Parts: entries.Parts(), Whole: true}
		out.Body.Effect, err = endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*blocklist.BlockEffect, error) {
			return s.effectOf(ctx, r, change)
		})
		if err != nil {
			return nil, err
		}
		settings.Hosts, settings.Urls = entries.Count()
		out.Body.BlocklistBody, err = showUnsaved(settings)
		return out, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/blocklists",
		in.Name, in.IfMatch, in.Action, in.Reason, in.Source, fmt.Sprint(in.SkipBad), string(in.RawBody))
	put := &statepb.PutBlocklist{List: settings, Expected: expected}
	revision, err := s.replaceBlocklist(ctx, request, put, entries)
	if err != nil {
		return nil, err
	}
	shown, err := s.getBlocklist(ctx, &in.NamePath)
	if err != nil {
		return nil, err
	}
	result := s.Finish(ctx, request, revision)
	out.Status = result.Status
	out.Behind = result.Behind
	out.ETag = shown.ETag
	out.Body.BlocklistBody = shown.Body
	return out, nil
}

// replaceBlocklist replaces a list, unless the request is a retry of one that has.
func (s *Service) replaceBlocklist(
	ctx context.Context, request *endpoint.Request, put *statepb.PutBlocklist, entries *safety.List,
) (link.Revision, error) {
	idempotency := request.Idempotency(ctx, 0)
	cached, err := s.CachedResult(ctx, request, idempotency)
	if err != nil {
		return link.Revision{}, err
	}
	if cached == nil {
		return blocklist.Replace(ctx, s.Backend, blocklist.Replacement{
			Put: put, Entries: entries, Actor: endpoint.Actor(ctx), Owner: request.Owner, Idempotency: idempotency,
		})
	}
	for _, outcome := range cached.GetOutcomes() {
		if err := state.Refused(outcome); err != nil {
			return link.Revision{}, err
		}
	}
	return lastRevision(cached), nil
}

// lastRevision returns the revision of the last change in a cached result, which is never without outcomes.
func lastRevision(cached *statepb.Result) link.Revision {
	outcomes := cached.GetOutcomes()
	return feed.ToRevision(outcomes[len(outcomes)-1].GetRevision())
}

func (s *Service) checkBlocked(ctx context.Context, in *checkBlockedInput) (*checkBlockedOutput, error) {
	scheme, _, _ := strings.Cut(in.URL, ":")
	destination, err := link.ParseDestination(in.URL, link.DestinationPolicy{Schemes: []string{scheme}})
	if err != nil {
		return nil, err
	}
	out := &checkBlockedOutput{}
	out.Body.URL = destination.URL
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		set, err := s.Catalog.Blocked(r)
		if err != nil {
			return err
		}
		rule, from, to := set.Match([]byte(destination.URL))
		if rule == nil {
			return nil
		}
		out.Body.Blocked = true
		out.Body.List = rule.List
		out.Body.Entry = destination.URL[from:to]
		out.Body.Action = actionOf(rule.Ban)
		out.Body.Reason = rule.Reason
		entry := []byte(out.Body.Entry)
		if from == 0 { // The whole URL matches, which lists contain as a hash.
			hash := sha256.Sum256(entry)
			entry = hash[:]
		}
		note, err := state.BlockNoteOf(r, rule.List, entry)
		if note != nil {
			out.Body.BlockedEntry = entryOf(note, rule.Reason)
		}
		return err
	})
	return out, err
}
