package transfer

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/links/listing"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/raftstore"
)

type exportInput struct {
	Format string `query:"format" default:"ndjson" doc:"File format: ndjson (which has every field), csv, or the format of another service."`
	links.LinkFilter
	Spreadsheet bool   `query:"spreadsheet" doc:"With csv, prepare the file for Excel: a byte order mark keeps non-ASCII text intact, and values like 007 do not become numbers. Such files can be imported again."`
	Hashes      bool   `query:"passwords" doc:"With ndjson, include password hashes. Without them, links with a password are paused when they are imported. Requires the admin scope."`
	Sort        string `query:"sort" enum:"clicks" doc:"clicks: links with the most clicks by people in the last 30 days first; default: in no particular order."`
	Stale       string `query:"stale" enum:"ok" doc:"ok: accept this node's copy, which may be stale."`
}

func (s *Service) registerExports(to *endpoint.Operations) {
	var names, mediaTypes []string
	for _, format := range exchange.Written() {
		mediaType, _, _ := strings.Cut(format.ContentType(), ";")
		names = append(names, string(format))
		mediaTypes = append(mediaTypes, mediaType)
	}
	export := endpoint.Operation(
		"export-links", "GET /v1/exports", "links",
		"Download links",
	)
	export.Description = "All links as of one revision, given in the Suodi-Revision header. Formats: " + strings.Join(names, ", ") +
		". A response that ends without its last chunk is incomplete. Formats that cannot represent a password, a limit or a pause omit links that have one: the trailer Suodi-Omitted says how many links were omitted, and Suodi-Omitted-Link lists the first of them, each with the reason. Suodi-Omitted-Field lists each field that was dropped from the other links, with the number of links. Secret filter parameters are shown as ***."
	export.Responses = endpoint.TextOf("The file.", mediaTypes...)
	endpoint.Register(to, export, s.export)
}

func (s *Service) export(ctx context.Context, in *exportInput) (*huma.StreamResponse, error) {
	caller := endpoint.CallerOf(ctx)
	if err := in.check(caller); err != nil {
		return nil, err
	}
	query, err := s.links.QueryOf(ctx, in.LinkFilter)
	if err != nil {
		return nil, err
	}
	task := bulk.Export{
		Format:         exchange.Format(in.Format),
		Query:          query,
		Spreadsheet:    in.Spreadsheet,
		PasswordHashes: in.Hashes,
		HideClicks:     !caller.SeesClicks(),
	}
	// The state is read whatever the order, because errors must be returned before the response begins.
	err = s.ReadAsAsked(in.Stale)(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err == nil && listing.Order(in.Sort) == listing.ByClicks {
			days := listing.Days(view, s.Now())
			task.By = &[2]clicks.Day{days.From, days.To}
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(answer huma.Context) { s.sendExport(ctx, answer, task) }}, nil
}

// check refuses parameters that do not fit together, or that ask for more than the caller may see.
func (in *exportInput) check(caller endpoint.Caller) error {
	format := exchange.Format(in.Format)
	if _, err := exchange.NewWriter(nil, format, nil); err != nil {
		return endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	}
	if in.Spreadsheet && format != exchange.CSV {
		return endpoint.InQuery(endpoint.InvalidField("spreadsheet", "", "only works with format=csv; leave it out"))
	}
	if in.Hashes && !caller.Grant().Has(auth.Admin) {
		return endpoint.Problem(http.StatusForbidden, "passwords requires a token with the admin scope")
	}
	if listing.Order(in.Sort) == listing.ByClicks && !caller.SeesClicks() {
		return endpoint.ErrNoClicks
	}
	return nil
}

func (s *Service) sendExport(ctx context.Context, answer huma.Context, task bulk.Export) {
	format := task.Format
	begin := func(revision link.Revision) io.Writer {
		answer.SetHeader("Content-Type", format.ContentType())
		answer.SetHeader("Suodi-Revision", revision.String())
		if !format.HoldsAll() { // Other formats get no trailers, because curl --include prints them after the links.
			answer.SetHeader("Trailer", "Suodi-Omitted, Suodi-Omitted-Link, Suodi-Omitted-Field")
		}
		fileName := "suodi-links." + format.Extension()
		answer.SetHeader("Content-Disposition", fmt.Sprintf("attachment; filename=%q", fileName))
		return endpoint.SendHeader(answer)
	}
	omitted, err := s.bulk.Export(ctx, task, begin)
	if err != nil {
		s.Log(ctx).Warn("cannot complete export", "error", err)
		panic(http.ErrAbortHandler) // The client must see that the file is incomplete.
	}
	if !format.HoldsAll() {
		setOmitted(answer, omitted)
	}
}

// shownOmitted is how many omitted links the trailers of an export name.
const shownOmitted = 20

// setOmitted sets the trailers of an export.
func setOmitted(answer huma.Context, omitted exchange.Omitted) {
	answer.SetHeader("Suodi-Omitted", strconv.FormatUint(omitted.Count, 10))
	for _, field := range omitted.Fields {
		answer.AppendHeader("Suodi-Omitted-Field", field.Name+" "+strconv.FormatUint(field.Links, 10))
	}
	for _, omission := range omitted.Links[:min(len(omitted.Links), shownOmitted)] {
		name := string(omission.Link.Domain) + "/" + omission.Link.Slug.Escaped()
		answer.AppendHeader("Suodi-Omitted-Link", name+" "+omission.Reason)
	}
}
