package groups

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/groupcode"
	"suodi/control/feature/links"
	"suodi/control/lib/qr"
	"suodi/control/protocol/link"
	"suodi/raftstore"
)

// readCode is a code read from a picture.
type readCode struct {
	URL     string     `json:"url" doc:"URL in the code."`
	WeChat  bool       `json:"wechat" doc:"Whether it is the code of a WeChat group, which works for seven days."`
	Same    bool       `json:"same" doc:"Whether the group already has this code. Setting it again changes only its end time."`
	UsedBy  *string    `json:"used_by" doc:"Group of another live code that has this code; null: none; empty: one that you cannot see."`
	Ends    *time.Time `json:"ends" doc:"Suggested time to stop showing the code, based on the age of the picture, or the group's current time if it already has this code; null: never."`
	Picture string     `json:"picture" doc:"The code as visitors will see it, as a data URL."`
}

type readSlotInput struct {
	SlotPath
	Made    int64 `query:"made" doc:"Modification time of the picture file, in Unix seconds; default: now."`
	RawBody []byte
}

// newCode is a new code for a group.
type newCode struct {
	URL  string     `json:"url" doc:"URL in the code, as read from its picture."`
	Ends *time.Time `json:"ends,omitempty" doc:"When to stop showing it; default: six and a half days from now for a WeChat group, otherwise never."`
}

type putSlotInput struct {
	SlotPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the link's current ETag."`
	Body    struct {
		Codes   []newCode `json:"codes" minItems:"1" maxItems:"16" doc:"The first code is for this group. Further codes go, in order, to the groups after it that are waiting for a code, and then to new groups."`
		Members *uint32   `json:"members,omitempty" doc:"Number of members in the group today, used to calculate the places left. If left out, counting continues from the previous number; if few places are left, the request is rejected."`
		Another bool      `json:"another,omitempty" doc:"Whether the code is for a different group; if so, the count starts again at 0."`
	}
	RawBody []byte
}

type undoSlotInput struct {
	SlotPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" required:"true" doc:"ETag returned by the replacement."`
}

// readSlotCode reads the only code in a picture, and refuses it if the group cannot have it.
func (s *Service) readSlotCode(ctx context.Context, in *readSlotInput) (*endpoint.Output[readCode], error) {
	found, err := s.findSlot(ctx, in.SlotPath)
	if err != nil {
		return nil, err
	}
	done, err := s.links.TakePicture(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	code, err := groupcode.Decode(ctx, in.RawBody)
	if err != nil {
		return nil, err
	}
	upload := groupcode.Upload{Link: found.link, Slot: found.slot, Code: code}
	if in.Made > 0 {
		upload.Saved = time.Unix(in.Made, 0)
	}
	candidate, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (groupcode.Candidate, error) {
		return groupcode.Inspect(r, found.checker.View, upload, s.Now())
	})
	if err != nil {
		return nil, err
	}
	body := readCode{URL: candidate.URL, WeChat: candidate.WeChat, Same: candidate.Same, Ends: candidate.Ends}
	if !candidate.Same {
		body.UsedBy, err = s.otherGroup(ctx, found.link, candidate.URL)
		if err != nil {
			return nil, err
		}
	}
	body.Picture, err = drawCode(candidate.URL)
	return endpoint.Answer(endpoint.Found(found.link.Revision), body), err
}

// otherGroup returns the name of a group with this code that belongs to another live code, as readCode shows it.
func (s *Service) otherGroup(ctx context.Context, l *link.Link, url string) (*string, error) {
	uses, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) ([]groupcode.Use, error) {
		return groupcode.UsesElsewhere(r, l, url, s.Now())
	})
	if err != nil || len(uses) == 0 {
		return nil, err
	}
	caller := endpoint.CallerOf(ctx)
	grant := caller.Grant()
	name := ""
	for _, use := range uses {
		domain := string(use.Link.Domain)
		isVisible := grant.Reaches(domain) && grant.See.Has(domain, use.Link.Space, use.Link.CreatedBy)
		if isVisible && caller.StaffLink() == nil {
			name = use.Name()
		}
	}
	return &name, nil
}

func (s *Service) putSlotCode(ctx context.Context, in *putSlotInput) (*endpoint.Output[slotView], error) {
	replacement := groupcode.Replacement{Members: in.Body.Members, Another: in.Body.Another}
	for _, code := range in.Body.Codes {
		replacement.Codes = append(replacement.Codes, groupcode.Code(code))
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PUT /v1/live-codes/code", in.Domain, in.Slug, fmt.Sprint(in.Slot), in.IfMatch, string(in.RawBody))
	changed, err := s.changeSlot(ctx, request, in.SlotPath, in.IfMatch, func(r raftstore.Reader, l *link.Link) error {
		return groupcode.Replace(r, l, in.Slot, replacement, s.Now())
	})
	if err != nil {
		return nil, err
	}
	return s.slotChanged(ctx, in.Slot, changed)
}

func (s *Service) undoSlotCode(ctx context.Context, in *undoSlotInput) (*endpoint.Output[slotView], error) {
	found, err := s.findSlot(ctx, in.SlotPath)
	if err != nil {
		return nil, err
	}
	if endpoint.CallerOf(ctx).StaffLink() != nil {
		if err := s.checkOwnChange(ctx, found.link.Key(), in.IfMatch); err != nil {
			return nil, err
		}
	}
	change := links.LinkChange{LinkPath: in.LinkPath, WriteInput: in.WriteInput, IfMatch: in.IfMatch}
	undone, err := s.links.UndoLink(ctx, &links.UndoInput{LinkChange: change})
	if err != nil {
		return nil, err
	}
	return s.slotChanged(ctx, in.Slot, undone)
}

// checkOwnChange keeps a staff link from undoing a change that somebody else has made.
func (s *Service) checkOwnChange(ctx context.Context, key link.Key, ifMatch string) error {
	want, err := endpoint.IfMatch(ifMatch)
	if err != nil {
		return err
	}
	if want == nil { // Without an ETag, the change that is undone could be another than the one checked below.
		return endpoint.Problem(http.StatusUnprocessableEntity,
			"If-Match is not the ETag of a change; specify the ETag returned by the replacement",
			&huma.ErrorDetail{Location: "header.If-Match", Message: "is not the ETag of a change", Value: ifMatch})
	}
	versions, _, err := s.links.ReadVersions(ctx, key)
	if err != nil {
		return err
	}
	if len(versions) < 2 || versions[1].ReplacedBy != endpoint.CallerOf(ctx).ID() {
		return endpoint.Problem(http.StatusConflict,
			"somebody else has changed the live code since; replace the group's code again instead")
	}
	return nil
}

// drawCode returns a QR code of a group's URL as a data URL.
func drawCode(url string) (string, error) {
	code, err := qr.Encode(url, qr.Options{})
	if err != nil {
		return "", err
	}
	var picture bytes.Buffer
	if err := code.PNG(&picture); err != nil {
		return "", err
	}
	return "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture.Bytes()), nil
}

// limitPicture limits an operation to pictures of groupcode.MaxPicture. Up to links.MaxPicture its handler refuses
// larger ones, and beyond that they are not read; both name the same limit.
func limitPicture(op *huma.Operation) {
	op.MaxBodyBytes = links.MaxPicture
	op.Metadata = map[string]any{endpoint.TooLargeDetail: qr.TooManyBytes(groupcode.MaxPicture).Error()}
}
