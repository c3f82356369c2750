package kits

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns"
	"suodi/control/feature/groups"
	"suodi/control/feature/kits/kit"
	"suodi/control/feature/links"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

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
		Answers map[string]string `json:"answers,omitempty" doc:"Answers to the kit's questions, by question name."`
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

type undoKitUseInput struct {
	endpoint.NamePath
	endpoint.WriteInput
}

type undoneKitBody struct {
	Left []string `json:"left" doc:"Links and campaigns that were kept because somebody has changed them since."`
}

func (s *Service) useKit(ctx context.Context, in *kitUseInput) (*endpoint.Created[kitUseBody], error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/kit-uses", string(in.RawBody))
	id := "u" + strings.ToLower(rand.Text())
	if r.IdempotencyKey != "" {
		id = "u" + hex.EncodeToString(r.Idempotency(ctx, 0).GetKey()[:16])
	}
	preview := kitUseBody{Links: []links.LinkBody{}, Campaigns: []string{}}
	result, err := s.ProposeFor(ctx, r, 0, func() ([]*statepb.Operation, error) {
		k, operations, err := s.planKit(ctx, in, id)
		if err != nil {
			return nil, err
		}
		tried, err := s.attempt(ctx, operations)
		if err != nil || !in.Body.DryRun {
			return operations, err
		}
		d, err := s.LocalChecker(ctx)
		preview.Kit = *k
		for i, out := range tried.GetOutcomes() {
			if operations[i].GetCreateLink() != nil && err == nil {
				preview.Links = append(preview.Links, links.ShowLink(d.View, state.ToLink(out.GetLink(), link.Revision{})))
			}
		}
		preview.Campaigns = append(preview.Campaigns, operations[len(operations)-1].GetPutKitUse().GetUse().GetCampaigns()...)
		return nil, err
	})
	if err != nil || in.Body.DryRun {
		return &endpoint.Created[kitUseBody]{Status: http.StatusOK, Body: preview}, err
	}
	var revision link.Revision
	for _, out := range result.GetOutcomes() {
		if refused := state.Refused(out); refused != nil { // for what happened since it was tried
			_, err := s.undoKitUse(ctx, &undoKitUseInput{NamePath: endpoint.NamePath{Name: id}})
			return nil, errors.Join(refused, err)
		}
		revision = feed.ToRevision(out.GetRevision())
	}
	uses, err := s.kitUses(ctx, id)
	if err != nil {
		return nil, err
	}
	return endpoint.AnswerCreated(s.Finish(ctx, r, revision), uses[0], "kit-uses", id), nil
}

// attempt returns what operations would do, or why one of them would be refused.
func (s *Service) attempt(ctx context.Context, operations []*statepb.Operation) (*statepb.Result, error) {
	c := endpoint.CallerOf(ctx)
	command := proto.Clone(&statepb.Command{Actor: c.ID(), Operations: operations}).(*statepb.Command)
	result, err := s.Backend.Propose(endpoint.AsDryRun(ctx), command)
	if errors.Is(err, endpoint.ErrDryRun) {
		err = nil
	}
	return result, err
}

// planKit returns the operations that make what is in a kit. The last one records that.
func (s *Service) planKit(ctx context.Context, in *kitUseInput, id string) (k *kit.Kit, operations []*statepb.Operation, err error) {
	if in.Body.File != "" {
		k, err = kit.Read([]byte(in.Body.File))
	} else {
		shipped, wrong := kit.Shipped()
		all := shipped[languageOf(ctx)]
		if at := slices.IndexFunc(all, func(k *kit.Kit) bool { return k.Name == in.Body.Kit }); at >= 0 {
			k = all[at]
		} else if err = wrong; err == nil {
			err = endpoint.FieldProblem(http.StatusUnprocessableEntity, "kit", in.Body.Kit, "does not exist; GET /v1/kits lists the kits; send one of your own in the file field")
		}
	}
	if err != nil {
		return nil, nil, err
	}
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, nil, err
	}
	domain := link.Domain(cmp.Or(in.Body.Domain, string(d.Default)))
	if only := d.Grant.Domains; in.Body.Domain == "" && len(only) == 1 {
		domain = link.Domain(only[0])
	}
	stored := map[string][]byte{}
	at := kit.Place{Base: d.BaseURL(domain), Today: s.Now().In(d.TimeZones()(domain)), Sample: in.Body.DryRun}
	if !in.Body.DryRun {
		at.Picture = func(data []byte) (string, error) {
			picture, err := groups.ShrinkPicture(data, min(len(data)*11/10, state.MaxWeekPicture))
			sum := sha256.Sum256(picture)
			name := hex.EncodeToString(sum[:])
			stored[name] = picture
			return name, err
		}
	}
	var linkFields, campaignFields []map[string]any
	if err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		for _, q := range k.Questions {
			group := cmp.Or(strings.TrimSpace(in.Body.Answers[q.Name]), q.Default)
			if q.Type != "group" || group == "" {
				continue
			}
			if l, err := state.GetLink(r, link.Key{Domain: domain, Slug: link.Slug(group)}); err != nil {
				return err
			} else if l == nil || l.Live == nil {
				return link.Refuse("answers."+q.Name, group, "is not a live code on "+string(domain), "use the slug of one, or leave it out for a new one")
			}
		}
		at.Free = freeNames(r, domain)
		linkFields, campaignFields, err = k.Fill(in.Body.Answers, at)
		return err
	}); err != nil {
		return nil, nil, err
	}
	use := &statepb.KitUse{Name: id, Kit: k.Name, Title: k.Title}
	for i, fields := range linkFields {
		fields["domain"] = string(domain)
		text, err := json.Marshal(fields)
		row, filled := links.BatchRow{}, links.NewLink{}
		_ = row.UnmarshalJSON(text) // keeps its error
		if row.Err != nil {
			err = links.RowProblem(row.Err)
		} else if err == nil {
			filled, err = s.links.Fill(ctx, row.NewLink, text)
		}
		l := &link.Link{}
		if err == nil {
			l, err = d.NewLink(ctx, &filled.LinkFields)
		}
		if err == nil {
			err = d.Normalize(l, &link.Link{})
		}
		if err != nil {
			return nil, nil, withinKit(fmt.Sprintf("links[%d]", i), in.Body.Answers, err)
		}
		operations, use.Links = append(operations, links.CreateOperation(l, false, i)), append(use.Links, l.Key().String())
		if l.Week != nil {
			for _, e := range l.Week.Entries {
				if picture := stored[e.Picture]; picture != nil {
					operations = append(operations, &statepb.Operation{Operation: &statepb.Operation_PutWeekPicture{PutWeekPicture: &statepb.PutWeekPicture{Domain: string(l.Domain), Slug: string(l.Slug), Picture: picture}}})
				}
			}
		}
	}
	for i, fields := range campaignFields {
		put := &endpoint.PutInput[campaigns.CampaignFields]{NamePath: endpoint.NamePath{Name: fields["name"].(string)}}
		delete(fields, "name")
		text, err := json.Marshal(fields)
		decoder := json.NewDecoder(bytes.NewReader(bytes.ReplaceAll(text, []byte(at.Base+"/"), []byte(domain+"/"))))
		decoder.DisallowUnknownFields()
		if err = errors.Join(err, decoder.Decode(&put.Body)); err != nil {
			return nil, nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, fmt.Sprintf("campaigns[%d]", i), "", "is not a campaign: "+err.Error())
		}
		op, err := s.campaigns.PutCampaign(ctx, put, &feedpb.Revision{})
		if err != nil {
			return nil, nil, withinKit(fmt.Sprintf("campaigns[%d]", i), in.Body.Answers, err)
		}
		operations, use.Campaigns = append(operations, op), append(use.Campaigns, put.Name)
	}
	return k, append(operations, &statepb.Operation{Operation: &statepb.Operation_PutKitUse{PutKitUse: &statepb.PutKitUse{Use: use}}}), nil
}

// freeNames returns a function that appends a number to names that are taken.
func freeNames(r raftstore.Reader, domain link.Domain) func(kind, name string) (string, error) {
	next := map[string]int{} // the number that a name gets; 0: it has not been given yet
	return func(kind, name string) (free string, err error) {
		for taken := true; taken && err == nil; {
			free = name
			if next[kind+name]++; next[kind+name] > 1 {
				free = fmt.Sprintf("%s-%d", name, next[kind+name])
			}
			if taken = free != name && next[kind+free] > 0; !taken && kind == "links" {
				taken, err = state.HasSlug(r, link.Key{Domain: domain, Slug: link.Slug(free)})
			} else if !taken {
				var c *state.Campaign
				c, err = state.GetCampaign(r, free)
				taken = c != nil
			}
		}
		next[kind+free] = max(next[kind+free], 1)
		return free, err
	}
}

// withinKit returns a problem of one thing as that of the kit's part, or of the answer that is wrong there.
func withinKit(part string, answers map[string]string, err error) error {
	model := *endpoint.FromError(err)
	detail := part + "." + model.Detail
	model.Errors = slices.Clone(model.Errors)
	for i, e := range model.Errors {
		one := *e
		field := strings.TrimPrefix(e.Location, "body.")
		one.Location = "body." + part + "." + field
		for name, answer := range answers {
			if answer = strings.TrimSpace(answer); answer != "" && answer == e.Value {
				one.Location = "body.answers." + name
				detail = "answers." + name + strings.TrimPrefix(model.Detail, field)
			}
		}
		model.Errors[i] = &one
	}
	model.Detail = detail
	return &model
}

// kitUses returns the use with an id, or the latest ones if that is empty, with what the caller sees of them.
func (s *Service) kitUses(ctx context.Context, id string) (uses []kitUseBody, err error) {
	uses = []kitUseBody{}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		days, wrong := state.NewClickDays(r)
		all, err := state.KitUses(r)
		err = errors.Join(err, wrong)
		slices.SortFunc(all, func(x, y state.KitUse) int { return cmp.Compare(y.GetCreatedAt(), x.GetCreatedAt()) })
		for i := 0; i < len(all) && len(uses) < shownUses && err == nil; i++ {
			u := &all[i]
			if id != "" && id != u.GetName() {
				continue
			}
			body := kitUseBody{ID: u.GetName(), Kit: kit.Kit{Name: u.GetKit(), Title: u.GetTitle(), Questions: []kit.Question{}}, Links: []links.LinkBody{}, Campaigns: append([]string{}, u.GetCampaigns()...), Changed: endpoint.ChangedOf(view.Actors, u, u.Revision)}
			for _, name := range u.GetLinks() {
				key, wrong := link.ParseName(name)
				l, failed := state.GetLink(r, key)
				if err = errors.Join(err, wrong, failed); l != nil && endpoint.CallerOf(ctx).Grant().Reaches(string(l.Domain)) {
					one := links.ShowLink(view, l)
					err = errors.Join(err, one.ShowClicks(r, days, s.Now().In(view.TimeZones()(l.Domain))))
					body.Links = append(body.Links, one)
				}
			}
			if len(body.Links) > 0 {
				uses = append(uses, body)
			}
		}
		return err
	})
	if err == nil && id != "" && len(uses) == 0 {
		err = endpoint.Problem(http.StatusNotFound, "there is no kit use "+id+", or all of its links have been deleted; GET /v1/kit-uses lists the kits that were used")
	}
	return uses, err
}

// visited reports whether somebody has opened one of the links, which have their clicks.
func (s *Service) visited(ctx context.Context, links []links.LinkBody) bool {
	var subjects []clicks.Subject
	for i := range links {
		if c := links[i].Clicks; c.People+c.Bots+c.Before > 0 {
			return true
		}
		subjects = append(subjects, links[i].Subjects()...)
	}
	return slices.ContainsFunc(s.Waiting.Of(ctx, subjects, endpoint.LongWait), func(w clicks.Waiting) bool { return len(w.Sums) > 0 })
}

// undoKitUse deletes what a kit has made, unless it was changed since.
func (s *Service) undoKitUse(ctx context.Context, in *undoKitUseInput) (*endpoint.Output[undoneKitBody], error) {
	uses, err := s.kitUses(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	use := &uses[0]
	if endpoint.CallerOf(ctx).Grant().Change != nil && use.UpdatedBy != endpoint.Actor(ctx) {
		return nil, endpoint.Problem(http.StatusForbidden, "somebody else has used this kit; ask them to undo it")
	}
	release := s.Now().Sub(use.CreatedAt) < rash && !s.visited(ctx, use.Links)
	names, operations, made := use.Campaigns, []*statepb.Operation{}, feed.FromRevision(use.Revision)
	for _, name := range use.Campaigns {
		operations = append(operations, &statepb.Operation{Operation: &statepb.Operation_DeleteCampaign{DeleteCampaign: &statepb.DeleteCampaign{Name: name, Expected: made}}})
	}
	for i := range use.Links {
		l := &use.Links[i]
		names = append(names, l.Key().String())
		operations = append(operations, &statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{
			Domain: string(l.Domain), Slug: string(l.Slug), Expected: made, Release: release,
		}}})
	}
	operations = append(operations, &statepb.Operation{Operation: &statepb.Operation_DeleteKitUse{DeleteKitUse: &statepb.DeleteKitUse{Name: in.Name}}})
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "DELETE /v1/kit-uses", in.Name)
	result, err := s.ProposeFor(ctx, r, 0, func() ([]*statepb.Operation, error) { return operations, nil })
	if err != nil {
		return nil, err
	}
	left := []string{}
	for i, out := range result.GetOutcomes()[:min(len(names), len(result.GetOutcomes()))] {
		if state.Refused(out) != nil && out.GetRefusal() != statepb.Refusal_REFUSAL_NOT_FOUND {
			left = append(left, names[i])
		}
	}
	head, _, err := s.Backend.Fleet()
	return endpoint.Answer(s.Finish(ctx, r, head), undoneKitBody{left}), err
}
