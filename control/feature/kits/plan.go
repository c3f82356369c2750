package kits

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns"
	"suodi/control/feature/groups"
	"suodi/control/feature/kits/kit"
	"suodi/control/feature/kits/kituse"
	"suodi/control/feature/links"
	"suodi/control/feature/links/newlink"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// plan is what one use of a kit creates.
type plan struct {
	kit     *kit.Kit
	answers map[string]string
	checker *catalog.Checker
	domain  link.Domain
	// pictures are those of the kit's weeks, by their names.
	pictures map[string][]byte

	// operations create everything. The last one stores use.
	operations []*statepb.Operation
	use        *statepb.KitUse
}

// planUse fills in a kit. It checks its links and campaigns as if the caller had sent them one by one.
func (s *Service) planUse(ctx context.Context, in *kitUseInput, id string) (*plan, error) {
	chosen, err := chosenKit(ctx, in)
	if err != nil {
		return nil, err
	}
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	p := &plan{
		kit:      chosen,
		answers:  in.Body.Answers,
		checker:  checker,
		domain:   chosenDomain(in.Body.Domain, checker),
		pictures: map[string][]byte{},
		use:      &statepb.KitUse{Name: id, Kit: chosen.Name, Title: chosen.Title},
	}
	linkFields, campaignFields, err := s.fillKit(ctx, p, in.Body.DryRun)
	if err != nil {
		return nil, err
	}
	for i, fields := range linkFields {
		l, err := s.newLink(ctx, p, fields)
		if err != nil {
			return nil, p.problemIn(fmt.Sprintf("links[%d]", i), err)
		}
		p.addLink(l, i)
	}
	for i, fields := range campaignFields {
		if err := s.addCampaign(ctx, p, fmt.Sprintf("campaigns[%d]", i), fields); err != nil {
			return nil, err
		}
	}
	record := &statepb.Operation_PutKitUse{PutKitUse: &statepb.PutKitUse{Use: p.use}}
	p.operations = append(p.operations, &statepb.Operation{Operation: record})
	return p, nil
}

// chosenKit returns the kit that a request has sent, or the shipped one that it names.
func chosenKit(ctx context.Context, in *kitUseInput) (*kit.Kit, error) {
	if in.Body.File != "" {
		return kit.Read([]byte(in.Body.File))
	}
	shipped, err := kit.Shipped()
	if err != nil {
		return nil, err
	}
	for _, candidate := range shipped[languageOf(ctx)] {
		if candidate.Name == in.Body.Kit {
			return candidate, nil
		}
	}
	return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "kit", in.Body.Kit,
		"does not exist; GET /v1/kits lists the kits; send one of your own in the file field")
}

// chosenDomain returns the domain that a request names, or the caller's only one, or the default one.
func chosenDomain(named string, checker *catalog.Checker) link.Domain {
	switch {
	case named != "":
		return link.Domain(named)
	case len(checker.Grant.Domains) == 1:
		return link.Domain(checker.Grant.Domains[0])
	default:
		return checker.Default
	}
}

// fillKit returns the fields of the kit's links and campaigns, with names that are free. A preview has examples for
// missing answers, and no pictures.
func (s *Service) fillKit(ctx context.Context, p *plan, preview bool) (links, campaigns []map[string]any, err error) {
	place := kit.Place{
		Base:   p.checker.BaseURL(p.domain),
		Today:  s.Now().In(p.checker.TimeZones()(p.domain)),
		Sample: preview,
	}
	if !preview {
		place.Picture = p.addPicture
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		if err := kituse.CheckGroups(r, p.kit, p.answers, p.domain); err != nil {
			return err
		}
		place.Free = kituse.NewNamer(r, p.domain).Free
		links, campaigns, err = p.kit.Fill(p.answers, place)
		return err
	})
	return links, campaigns, err
}

// addPicture keeps a picture of the kit, and returns its name. Encoding it anew may make it a tenth larger.
func (p *plan) addPicture(data []byte) (string, error) {
	picture, err := groups.ShrinkPicture(data, min(len(data)*11/10, state.MaxWeekPicture))
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(picture)
	name := hex.EncodeToString(sum[:])
	p.pictures[name] = picture
	return name, nil
}

// newLink returns the link with some fields of a kit, which are those of a row in a batch.
func (s *Service) newLink(ctx context.Context, p *plan, fields map[string]any) (*link.Link, error) {
	fields["domain"] = string(p.domain)
	text, err := json.Marshal(fields)
	if err != nil {
		return nil, err
	}
	var row links.BatchRow
	_ = row.UnmarshalJSON(text) // The row keeps its error.
	if row.Err != nil {
		return nil, links.RowProblem(row.Err)
	}
	filled, err := s.links.Fill(ctx, row.NewLink, text)
	if err != nil {
		return nil, err
	}
	l, err := p.checker.NewLink(ctx, &filled.LinkFields)
	if err != nil {
		return nil, err
	}
	return l, p.checker.Normalize(l, &link.Link{})
}

// addLink adds the link with an index in the kit, and the pictures of its week.
func (p *plan) addLink(l *link.Link, index int) {
	p.operations = append(p.operations, newlink.Operation(l, false, index))
	p.use.Links = append(p.use.Links, l.Key().String())
	if l.Week == nil {
		return
	}
	for _, entry := range l.Week.Entries {
		if picture := p.pictures[entry.Picture]; picture != nil {
			put := &statepb.PutWeekPicture{Domain: string(l.Domain), Slug: string(l.Slug), Picture: picture}
			operation := &statepb.Operation{Operation: &statepb.Operation_PutWeekPicture{PutWeekPicture: put}}
			p.operations = append(p.operations, operation)
		}
	}
}

// addCampaign adds the campaign with some fields, which is a part of the kit such as "campaigns[0]".
func (s *Service) addCampaign(ctx context.Context, p *plan, part string, fields map[string]any) error {
	put := &endpoint.PutInput[campaigns.CampaignFields]{NamePath: endpoint.NamePath{Name: fields["name"].(string)}}
	delete(fields, "name")
	if err := p.decodeCampaign(fields, &put.Body); err != nil {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, part, "", "is not a campaign: "+err.Error())
	}
	mustBeNew := &feedpb.Revision{}
	operation, err := s.campaigns.PutCampaign(ctx, put, mustBeNew)
	if err != nil {
		return p.problemIn(part, err)
	}
	p.operations = append(p.operations, operation)
	p.use.Campaigns = append(p.use.Campaigns, put.Name)
	return nil
}

// decodeCampaign reads a campaign's fields. A kit refers to its links by their short URLs, a campaign by their names.
func (p *plan) decodeCampaign(fields map[string]any, into *campaigns.CampaignFields) error {
	text, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	text = bytes.ReplaceAll(text, []byte(p.checker.BaseURL(p.domain)+"/"), []byte(p.domain+"/"))
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	return decoder.Decode(into)
}

// problemIn returns the error of a link or a campaign as a problem of that part of the kit, or of the answer from which
// the refused value came.
func (p *plan) problemIn(part string, err error) error {
	original := endpoint.FromError(err)
	problem := *original
	problem.Detail = part + "." + original.Detail
	problem.Errors = slices.Clone(original.Errors)
	for i, refused := range original.Errors {
		field := strings.TrimPrefix(refused.Location, "body.")
		moved := *refused
		moved.Location = "body." + part + "." + field
		if question, found := p.questionAnswered(refused.Value); found {
			moved.Location = "body.answers." + question
			problem.Detail = "answers." + question + strings.TrimPrefix(original.Detail, field)
		}
		problem.Errors[i] = &moved
	}
	return &problem
}

// questionAnswered returns the name of a question that was answered with a value.
func (p *plan) questionAnswered(value any) (name string, found bool) {
	for name, answer := range p.answers {
		if value != "" && value == strings.TrimSpace(answer) {
			return name, true
		}
	}
	return "", false
}
