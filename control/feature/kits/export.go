package kits

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups"
	"suodi/control/feature/kits/kit"
	"suodi/control/feature/kits/kituse"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// maxPictureBytes is how large the pictures of a file may be together, given that it has them in base64.
const maxPictureBytes = kit.MaxSize * 2 / 3

type packKitInput struct {
	Body struct {
		Name      string         `json:"name" minLength:"1" maxLength:"63"`
		Title     string         `json:"title,omitempty" maxLength:"200" doc:"Default: the name."`
		About     string         `json:"about,omitempty" maxLength:"200" doc:"What it is for."`
		Author    string         `json:"author,omitempty" maxLength:"200" doc:"Default: your name."`
		Links     []string       `json:"links" minItems:"1" maxItems:"100" doc:"Links to include, such as go.example.com/members."`
		Campaigns []string       `json:"campaigns,omitempty" maxItems:"20" doc:"Names of campaigns to include."`
		Questions []kit.Question `json:"questions,omitempty" maxItems:"20" doc:"Questions for whoever uses the kit. Wherever a question's example appears in the kit's texts and addresses, it is replaced with the answer."`
	}
}

type packedKitBody struct {
	File string `json:"file" doc:"The kit as YAML; the first line is \"template: 1\"."`

	Questions []kit.Question `json:"questions" doc:"All that the kit asks: your questions, and one for every other address and for the branches of live codes."`
	LeftOut   []kit.Omission `json:"left_out" doc:"What the file does not have."`
}

// exportedLinks are the links of a new kit.
type exportedLinks struct {
	links   []*link.Link
	names   []string
	baseURL string
	// weekEntries is how many pictures they can have.
	weekEntries int
	leftOut     []kit.Omission
}

func (s *Service) registerExport(to *endpoint.Operations) {
	pack := endpoint.Operation(
		"export-kit", "POST /v1/kits/export", "kits",
		"Create a kit from links and campaigns",
	)
	pack.Description = "The file contains no group codes, member counts, passwords, notes or past dates, and asks for every address that your questions do not replace. Nothing is stored."
	endpoint.Register(to, pack, s.packKit)
}

func (s *Service) packKit(ctx context.Context, in *packKitInput) (*endpoint.Output[packedKitBody], error) {
	body := &in.Body
	exported, err := s.exportLinks(ctx, body.Links)
	if err != nil {
		return nil, err
	}
	campaigns := []map[string]any{}
	for _, name := range body.Campaigns {
		campaign, err := s.visibleCampaign(ctx, name)
		if err != nil {
			return nil, err
		}
		campaigns = append(campaigns, kituse.PortableCampaign(campaign, exported.names))
		exported.leftOut = append(exported.leftOut, kituse.CampaignOmissions(campaign, exported.names)...)
	}
	packed := &kit.Kit{
		Name:      body.Name,
		Title:     cmp.Or(body.Title, body.Name),
		About:     body.About,
		Author:    cmp.Or(body.Author, endpoint.CallerOf(ctx).User().GetName()),
		Questions: body.Questions,
		Language:  languageOf(ctx),
	}
	picture := func(l *link.Link, name string) ([]byte, error) {
		return s.exportPicture(ctx, l, name, maxPictureBytes/exported.weekEntries)
	}
	file, err := packed.Pack(exported.links, campaigns, exported.baseURL, picture)
	answer := packedKitBody{
		File:      string(file),
		Questions: append([]kit.Question{}, packed.Questions...),
		LeftOut:   append(append([]kit.Omission{}, kit.Omissions(exported.links)...), exported.leftOut...),
	}
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, answer), err
}

// exportLinks reads some links, without their partners, and with their times in the zones of their domains.
func (s *Service) exportLinks(ctx context.Context, names []string) (*exportedLinks, error) {
	exported := &exportedLinks{}
	for _, name := range names {
		key, err := link.ParseName(name)
		if err != nil {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "links", name,
				"is not a short link such as go.example.com/poster")
		}
		l, view, err := s.links.ReadLink(ctx, key)
		if err != nil {
			return nil, err
		}
		zone := view.TimeZones()(l.Domain)
		l.NotBefore = inZone(l.NotBefore, zone)
		l.NotAfter = inZone(l.NotAfter, zone)
		portable := kituse.PortableTags(l.Tags)
		if len(portable) < len(l.Tags) {
			exported.leftOut = append(
				exported.leftOut,
				kit.Omission{Of: cmp.Or(l.Title, string(l.Slug)), What: "partner"},
			)
		}
		l.Tags = portable
		exported.links = append(exported.links, l)
		exported.names = append(exported.names, l.Key().String())
		exported.baseURL = view.BaseURL(l.Domain)
		if l.Week != nil {
			exported.weekEntries += len(l.Week.Entries)
		}
	}
	return exported, nil
}

func inZone(at *time.Time, zone *time.Location) *time.Time {
	if at == nil {
		return nil
	}
	return new(at.In(zone))
}

// visibleCampaign returns a campaign that the caller may see.
func (s *Service) visibleCampaign(ctx context.Context, name string) (*state.Campaign, error) {
	campaign, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (*state.Campaign, error) {
		return state.GetCampaign(r, name)
	})
	if err != nil {
		return nil, err
	}
	if campaign == nil || !campaign.VisibleWith(endpoint.CallerOf(ctx).Grant()) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no campaign "+name)
	}
	return campaign, nil
}

// exportPicture returns a picture of a link's week, shrunk to a size.
func (s *Service) exportPicture(ctx context.Context, l *link.Link, name string, maxBytes int) ([]byte, error) {
	picture, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) ([]byte, error) {
		return state.WeekPicture(r, l, name)
	})
	if err != nil {
		return nil, err
	}
	return groups.ShrinkPicture(picture, min(state.MaxWeekPicture, maxBytes))
}
