package kits

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups"
	"suodi/control/feature/kits/kit"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// shippedKit is a kit that comes with Suodi.
type shippedKit struct {
	kit.Kit
	Uses int `json:"uses" doc:"Number of times it has been used here, not counting uses that were undone."`
}

type listKitsOutput struct {
	Body struct {
		Kits []shippedKit `json:"kits"`
	}
}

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
}

const (
	shownUses = 20
	// rash is how long after the use of a kit undoing it frees the slugs, if nobody has visited them. Otherwise, its links
	// go to the trash.
	rash = time.Hour
	// allPictures is how many bytes the pictures in a file may have: it has them in base64.
	allPictures = kit.MaxSize * 2 / 3
)

func (s *Service) registerKits(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-kits", "GET /v1/kits", "kits",
		"List the kits that come with Suodi",
	)
	list.Description = "A kit is a file with links, live codes, weeks and campaigns that belong together, and a few questions. The list is in the language of the request."
	endpoint.Register(to, list, s.listKits)
	pack := endpoint.Operation(
		"export-kit", "POST /v1/kits/export", "kits",
		"Create a kit from links and campaigns",
	)
	pack.Description = "The file contains no group codes, member counts, passwords, notes or past dates. Nothing is stored."
	endpoint.Register(to, pack, s.packKit)
	create := endpoint.Operation(
		"create-kit-use", "POST /v1/kit-uses", "kits",
		"Create everything in a kit",
	)
	create.Description = "Names that are already taken get a number. Either everything is created or nothing is. DELETE /v1/kit-uses/{name} undoes it."
	create.DefaultStatus, create.MaxBodyBytes = http.StatusCreated, 2*kit.MaxSize // the file as JSON
	endpoint.Register(to, create, s.useKit)
	endpoint.Register(to, endpoint.Operation(
		"list-kit-uses", "GET /v1/kit-uses", "kits",
		"List what was created from kits",
	), func(ctx context.Context, _ *struct{}) (*listKitUsesOutput, error) {
		out, err := &listKitUsesOutput{}, error(nil)
		out.Body.Uses, err = s.kitUses(ctx, "")
		return out, err
	})
	undo := endpoint.Operation(
		"delete-kit-use", "DELETE /v1/kit-uses/{name}", "kits",
		"Undo the use of a kit",
	)
	undo.Description = "Links go to the trash. If the kit was used less than an hour ago and nobody has visited them yet, they are deleted instead, and their slugs are free again. Anything that somebody has changed since is kept."
	endpoint.Register(to, undo, s.undoKitUse)
}

// isPartners reports whether a tag names a partner.
func isPartners(tag string) bool { return strings.HasPrefix(tag, state.PartnerTag) }

func languageOf(ctx context.Context) string {
	if endpoint.CallerOf(ctx).ReadsChinese() {
		return "zh"
	}
	return "en"
}

func (s *Service) listKits(ctx context.Context, _ *struct{}) (*listKitsOutput, error) {
	shipped, wrong := kit.Shipped()
	uses, out := map[string]int{}, &listKitsOutput{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		used, err := state.KitUses(r)
		for _, u := range used {
			uses[u.GetKit()]++
		}
		return err
	})
	for _, k := range shipped[languageOf(ctx)] {
		out.Body.Kits = append(out.Body.Kits, shippedKit{*k, uses[k.Name]})
	}
	return out, errors.Join(wrong, err)
}

func (s *Service) packKit(ctx context.Context, in *packKitInput) (*endpoint.Output[packedKitBody], error) {
	b, c := &in.Body, endpoint.CallerOf(ctx)
	var links []*link.Link
	var names []string
	base, pictures := "", 0
	for _, name := range b.Links {
		key, err := link.ParseName(name)
		if err != nil {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "links", name, "is not a short link such as go.example.com/poster")
		}
		l, d, err := s.links.ReadLink(ctx, key)
		if err != nil {
			return nil, err
		}
		if l.Week != nil {
			pictures += len(l.Week.Entries)
		}
		l.Tags = slices.DeleteFunc(slices.Clone(l.Tags), isPartners)
		for _, at := range []**time.Time{&l.NotBefore, &l.NotAfter} {
			if *at != nil {
				*at = new((*at).In(d.TimeZones()(l.Domain)))
			}
		}
		links, names, base = append(links, l), append(names, l.Key().String()), d.BaseURL(l.Domain)
	}
	campaigns := []map[string]any{}
	for _, name := range b.Campaigns {
		var found *state.Campaign
		err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
			found, err = state.GetCampaign(r, name)
			return err
		})
		if err == nil && (found == nil || !found.VisibleWith(c.Grant())) {
			err = endpoint.Problem(http.StatusNotFound, "there is no campaign "+name)
		}
		if err != nil {
			return nil, err
		}
		fields := map[string]any{"name": name, "title": found.GetTitle(), "goal": found.GetGoal(), "target": found.GetTarget()} // without its dates
		if others := slices.DeleteFunc(slices.Clone(found.GetLinks()), func(l string) bool { return !slices.Contains(names, l) }); found.GetTag() != "" && !isPartners(found.GetTag()) {
			fields["tag"] = found.GetTag()
		} else if fields["links"] = others; len(others) == 0 { // it would have all links there
			fields["links"] = names
		}
		campaigns = append(campaigns, fields)
	}
	k := &kit.Kit{Name: b.Name, Title: cmp.Or(b.Title, b.Name), About: b.About, Author: cmp.Or(b.Author, c.User().GetName()), Questions: b.Questions, Language: languageOf(ctx)}
	file, err := k.Pack(links, campaigns, base, func(l *link.Link, name string) (picture []byte, err error) {
		if err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
			picture, err = state.WeekPicture(r, l, name)
			return err
		}); err != nil {
			return nil, err
		}
		return groups.ShrinkPicture(picture, min(state.MaxWeekPicture, allPictures/pictures))
	})
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, packedKitBody{string(file)}), err
}
