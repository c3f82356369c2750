package groups

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/groupcode"
	"suodi/control/feature/links"
	"suodi/control/lib/qr"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The largest size of a week's picture, in pixels. The width is that of the picture that the console
// draws, with the link's code below it.
const weekPictureWidth, weekPictureHeight = 1080, 4 * 1080

// EntryPath names an entry of a link's week.
type EntryPath struct {
	links.LinkPath
	Entry int `path:"entry" minimum:"0" maximum:"39" doc:"Number of the entry in the link's week field, from 0."`
}

type putWeekPictureInput struct {
	EntryPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the link's current ETag."`
	RawBody []byte
}

type deleteWeekPictureInput struct {
	EntryPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the link's current ETag."`
}

type weekPictureInput struct {
	links.LinkPath
	Picture string `path:"picture" pattern:"^[0-9a-f]{64}$" doc:"Value of the entry's picture field."`
}

type weekPictureOutput struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

func (s *Service) registerWeekPictures(to *endpoint.Operations) {
	const path = "/v1/weeks/{domain}/{slug}/entries/{entry}/picture"
	get := endpoint.Operation(
		"get-week-picture", "GET /v1/weeks/{domain}/{slug}/pictures/{picture}", "weeks",
		"Read a week entry's picture",
	)
	get.Responses = endpoint.FileOf("The picture.", "image/jpeg")
	endpoint.Register(to, get, s.getWeekPicture)
	put := endpoint.Operation(
		"put-week-picture", "PUT "+path, "weeks",
		"Set a week entry's picture",
	)
	put.Description = "The picture is scaled down to a width of 1,080 pixels and stored as JPEG without metadata, such as where it was taken. The entry's picture field contains its name."
	put.RequestBody = links.PictureBody("A PNG, JPEG, GIF or WebP picture of at most 5 MiB.")
	limitPicture(&put)
	endpoint.Register(to, put, s.putWeekPicture)
	endpoint.Register(to, endpoint.Operation(
		"delete-week-picture", "DELETE "+path, "weeks",
		"Remove a week entry's picture",
	), s.deleteWeekPicture)
}

// checkEntry refuses the number of an entry that a link's week does not have.
func checkEntry(l *link.Link, number int) error {
	if l.Week == nil || number >= len(l.Week.Entries) {
		return endpoint.Problem(http.StatusNotFound, fmt.Sprintf("%s has no entry %d in its week", l.Key(), number))
	}
	return nil
}

func (s *Service) getWeekPicture(ctx context.Context, in *weekPictureInput) (*weekPictureOutput, error) {
	l, _, err := s.PostedLinkAt(ctx, in.LinkPath)
	if err != nil {
		return nil, err
	}
	picture, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) ([]byte, error) {
		return state.WeekPicture(r, l, in.Picture)
	})
	if err != nil {
		return nil, err
	}
	if picture == nil {
		return nil, endpoint.Problem(http.StatusNotFound,
			l.Key().String()+" has no such picture; it may have been replaced")
	}
	return &weekPictureOutput{ContentType: "image/jpeg", Body: picture}, nil
}

func (s *Service) putWeekPicture(ctx context.Context, in *putWeekPictureInput) (*links.LinkOutput, error) {
	l, _, err := s.links.LinkAt(ctx, in.LinkPath)
	if err != nil {
		return nil, err
	}
	if err := checkEntry(l, in.Entry); err != nil {
		return nil, err
	}
	done, err := s.links.TakePicture(ctx)
	if err != nil {
		return nil, err
	}
	picture, err := ShrinkPicture(in.RawBody, state.MaxWeekPicture)
	done()
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(picture)
	put := &statepb.PutWeekPicture{Domain: string(l.Domain), Slug: string(l.Slug), Picture: picture}
	store := &statepb.Operation{Operation: &statepb.Operation_PutWeekPicture{PutWeekPicture: put}}
	change := links.LinkChange{LinkPath: in.LinkPath, WriteInput: in.WriteInput, IfMatch: in.IfMatch}
	return s.namePicture(ctx, change, in.Entry, hex.EncodeToString(sum[:]), store)
}

func (s *Service) deleteWeekPicture(ctx context.Context, in *deleteWeekPictureInput) (*links.LinkOutput, error) {
	change := links.LinkChange{LinkPath: in.LinkPath, WriteInput: in.WriteInput, IfMatch: in.IfMatch}
	return s.namePicture(ctx, change, in.Entry, "")
}

// namePicture sets the picture that an entry names; empty: none. The operations in with are part of the same command.
func (s *Service) namePicture(
	ctx context.Context, in links.LinkChange, entry int, name string, with ...*statepb.Operation,
) (*links.LinkOutput, error) {
	setName := func(l *link.Link, checker *catalog.Checker) error {
		if err := checkEntry(l, entry); err != nil {
			return err
		}
		old := *l
		l.Week = &link.Week{Entries: slices.Clone(l.Week.Entries)}
		l.Week.Entries[entry].Picture = name
		return checker.Normalize(l, &old)
	}
	return s.links.ChangeLink(ctx, in, "PUT /v1/weeks/picture", fmt.Append(nil, entry, name), setName, with...)
}

// ShrinkPicture returns a picture as a JPEG of at most maxBytes.
func ShrinkPicture(data []byte, maxBytes int) ([]byte, error) {
	picture, err := qr.ReadPicture(bytes.NewReader(data), qr.Limits{Bytes: groupcode.MaxPicture})
	switch {
	case errors.Is(err, qr.ErrTooLarge), errors.Is(err, qr.ErrNotPicture):
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	case err != nil:
		return nil, err
	}
	return qr.Shrink(picture, weekPictureWidth, weekPictureHeight, maxBytes)
}
