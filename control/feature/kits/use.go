package kits

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/feature/kits/kit"
	"suodi/control/feature/links"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxListedUses is how many uses of kits are listed.
const maxListedUses = 20

// kitUseBody is what was made from a kit at once.
type kitUseBody struct {
	ID        string           `json:"id" doc:"Id of the use; empty for a dry run."`
	Kit       kit.Kit          `json:"kit" doc:"The kit; for earlier uses, only its name and title are known."`
	Links     []links.LinkBody `json:"links" doc:"Links that were created and still exist."`
	Campaigns []string         `json:"campaigns" doc:"Names of the campaigns that were created."`
	endpoint.Changed
}

type kitUseInput struct {
	endpoint.WriteInput
	Body struct {
		Kit     string            `json:"kit,omitempty" doc:"Name of a kit that comes with Suodi. Use either this or file."`
		File    string            `json:"file,omitempty" doc:"Content of a kit's file."`
		Answers map[string]string `json:"answers,omitempty" doc:"Answers to the kit's questions, by question name. If one that an export has added (address_1, topics_1, …) is not mentioned, its example is used: the maker's own."`
		Domain  string            `json:"domain,omitempty" doc:"Domain of the links; default: the default domain."`
		DryRun  bool              `json:"dry_run,omitempty" doc:"Return what would be created, with examples for missing answers, without creating anything."`
	}
	RawBody []byte
}

type listKitUsesOutput struct {
	Body struct {
		Uses []kitUseBody `json:"uses" doc:"The latest 20 with links that you can see, newest first."`
	}
}

func (s *Service) registerUses(to *endpoint.Operations) {
	create := endpoint.Operation("create-kit-use", "POST /v1/kit-uses", "kits", "Create everything in a kit")
	create.Description = "Names that are already taken get a number. Either everything is created or nothing is. DELETE /v1/kit-uses/{name} undoes it."
	create.DefaultStatus = http.StatusCreated
	create.MaxBodyBytes = 2 * kit.MaxSize // As a string in JSON, the file is longer.
	endpoint.Register(to, create, s.useKit)

	list := endpoint.Operation("list-kit-uses", "GET /v1/kit-uses", "kits", "List what was created from kits")
	endpoint.Register(to, list, s.listUses)
}

func (s *Service) useKit(ctx context.Context, in *kitUseInput) (*endpoint.Created[kitUseBody], error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/kit-uses", string(in.RawBody))
	id := newUseID(ctx, request)
	preview := kitUseBody{Links: []links.LinkBody{}, Campaigns: []string{}}
	result, err := s.ProposeFor(ctx, request, 0, func() ([]*statepb.Operation, error) {
		planned, err := s.planUse(ctx, in, id)
		if err != nil {
			return nil, err
		}
		// The state applies operations one by one. Trying them first makes sure that all are accepted, or none.
		tried, err := s.try(ctx, planned.operations)
		if err != nil {
			return nil, err
		}
		if in.Body.DryRun {
			preview.showPlan(planned, tried)
			return nil, nil
		}
		return planned.operations, nil
	})
	if err != nil {
		return nil, err
	}
	if in.Body.DryRun {
		return &endpoint.Created[kitUseBody]{Status: http.StatusOK, Body: preview}, nil
	}
	var revision link.Revision
	for _, outcome := range result.GetOutcomes() {
		if refusal := state.Refused(outcome); refusal != nil { // Something has changed since they were tried.
			_, err := s.undoKitUse(ctx, &undoKitUseInput{NamePath: endpoint.NamePath{Name: id}})
			return nil, errors.Join(refusal, err)
		}
		revision = feed.ToRevision(outcome.GetRevision())
	}
	use, err := s.getUse(ctx, id)
	if err != nil {
		return nil, err
	}
	return endpoint.AnswerCreated(s.Finish(ctx, request, revision), *use, "kit-uses", id), nil
}

// newUseID returns a random id, or for a request that may be repeated, one that is the same each time.
func newUseID(ctx context.Context, request *endpoint.Request) string {
	if request.IdempotencyKey != "" {
		return "u" + hex.EncodeToString(request.Idempotency(ctx, 0).GetKey()[:16])
	}
	return "u" + strings.ToLower(rand.Text())
}

// try returns what operations would do, or why one of them would be refused.
func (s *Service) try(ctx context.Context, operations []*statepb.Operation) (*statepb.Result, error) {
	// Applying operations changes them.
	command := proto.CloneOf(&statepb.Command{Actor: endpoint.Actor(ctx), Operations: operations})
	result, err := s.Backend.Propose(endpoint.AsDryRun(ctx), command)
	if errors.Is(err, endpoint.ErrDryRun) {
		return result, nil
	}
	return result, err
}

// showPlan fills the body with what a plan would create, given the result of trying it.
func (b *kitUseBody) showPlan(planned *plan, tried *statepb.Result) {
	b.Kit = *planned.kit
	b.Campaigns = append(b.Campaigns, planned.use.GetCampaigns()...)
	for i, outcome := range tried.GetOutcomes() {
		if planned.operations[i].GetCreateLink() != nil {
			created := state.ToLink(outcome.GetLink(), link.Revision{})
			b.Links = append(b.Links, links.ShowLink(planned.checker.View, created))
		}
	}
}

func (s *Service) listUses(ctx context.Context, _ *struct{}) (*listKitUsesOutput, error) {
	uses, err := s.latestUses(ctx, func(*state.KitUse) bool { return true })
	if err != nil {
		return nil, err
	}
	out := &listKitUsesOutput{}
	out.Body.Uses = uses
	return out, nil
}

// getUse returns the use with an id, if the caller sees any of its links.
func (s *Service) getUse(ctx context.Context, id string) (*kitUseBody, error) {
	uses, err := s.latestUses(ctx, func(use *state.KitUse) bool { return use.GetName() == id })
	if err != nil {
		return nil, err
	}
	if len(uses) == 0 {
		return nil, endpoint.Problem(http.StatusNotFound,
			"there is no kit use "+id+", or all of its links have been deleted; GET /v1/kit-uses lists the kits that were used")
	}
	return &uses[0], nil
}

// latestUses returns the newest of the wanted uses that have links which the caller sees.
func (s *Service) latestUses(ctx context.Context, wanted func(*state.KitUse) bool) ([]kitUseBody, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]kitUseBody, error) {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return nil, err
		}
		uses, err := state.KitUses(r)
		if err != nil {
			return nil, err
		}
		slices.SortFunc(uses, func(a, b state.KitUse) int { return cmp.Compare(b.GetCreatedAt(), a.GetCreatedAt()) })
		bodies := []kitUseBody{}
		for i := 0; i < len(uses) && len(bodies) < maxListedUses; i++ {
			if !wanted(&uses[i]) {
				continue
			}
			shown, err := s.showLinks(ctx, r, view, uses[i].GetLinks())
			if err != nil {
				return nil, err
			}
			if len(shown) > 0 {
				bodies = append(bodies, showUse(view, &uses[i], shown))
			}
		}
		return bodies, nil
	})
}

func showUse(view *catalog.View, use *state.KitUse, shown []links.LinkBody) kitUseBody {
	return kitUseBody{
		ID:        use.GetName(),
		Kit:       kit.Kit{Name: use.GetKit(), Title: use.GetTitle(), Questions: []kit.Question{}},
		Links:     shown,
		Campaigns: append([]string{}, use.GetCampaigns()...),
		Changed:   endpoint.ChangedOf(view.Actors, use, use.Revision),
	}
}

// showLinks returns those of some links that exist and that the caller sees, with their clicks.
func (s *Service) showLinks(
	ctx context.Context, r raftstore.Reader, view *catalog.View, names []string,
) ([]links.LinkBody, error) {
	days, err := state.NewClickDays(r)
	if err != nil {
		return nil, err
	}
	var shown []links.LinkBody
	for _, name := range names {
		key, err := link.ParseName(name)
		if err != nil {
			return nil, err
		}
		l, err := state.GetLink(r, key)
		if err != nil {
			return nil, err
		}
		if l == nil || !endpoint.CallerOf(ctx).Grant().Reaches(string(l.Domain)) {
			continue
		}
		body := links.ShowLink(view, l)
		if err := body.ShowClicks(r, days, s.Now().In(view.TimeZones()(l.Domain))); err != nil {
			return nil, err
		}
		shown = append(shown, body)
	}
	return shown, nil
}
