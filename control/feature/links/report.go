package links

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxReportText is the longest text of a report, in characters.
const maxReportText = 1000

type createReportInput struct {
	Body struct {
		Domain string `json:"domain" maxLength:"253"`
		Slug   string `json:"slug" maxLength:"6000"`
		Reason string `json:"reason" enum:"fraud,spam,illegal,other" doc:"What is wrong with the link."`
		Text   string `json:"text,omitempty" maxLength:"1000" doc:"More details."`
	}
}

// reportBody is what visitors have reported about a link.
type reportBody struct {
	Link      LinkBody  `json:"link"`
	Slug      string    `json:"slug" doc:"Slug under which the link was reported; pass it to DELETE /v1/reports."`
	Reason    string    `json:"reason" enum:"fraud,spam,illegal,other" doc:"Reason given in the last report."`
	Text      string    `json:"text"`
	Count     uint32    `json:"count" doc:"Number of reports."`
	CreatedAt time.Time `json:"created_at" doc:"Time of the first report."`
	UpdatedAt time.Time `json:"updated_at" doc:"Time of the last report."`
}

type listReportsOutput struct {
	Body struct {
		Reports []reportBody `json:"reports" doc:"The link with the most reports first."`
	}
}

type deleteReportInput struct {
	LinkPath
	endpoint.WriteInput
}

func (s *Service) createReport(ctx context.Context, in *createReportInput) (*struct{}, error) {
	key, err := LinkPath{Domain: in.Body.Domain, Slug: in.Body.Slug}.Key()
	if err != nil {
		return nil, err
	}
	text, fieldErr := link.CleanText("text", in.Body.Text, maxReportText)
	if fieldErr != nil {
		return nil, fieldErr
	}
	ctx, _, err = s.asGuest(ctx, string(key.Domain))
	if err != nil {
		return nil, err
	}
	l, _, err := s.ReadLink(ctx, key)
	if err != nil {
		return nil, err
	}
	put := &statepb.PutReport{Report: &statepb.Report{
		Name: l.Key().String(), Domain: string(l.Domain), Slug: string(l.Slug), Reason: in.Body.Reason, Text: text,
	}}
	request := endpoint.NewRequest(endpoint.WriteInput{}, http.StatusNoContent)
	_, _, err = s.Change(ctx, request, &statepb.Operation{Operation: &statepb.Operation_PutReport{PutReport: put}})
	return nil, err
}

func (s *Service) listReports(ctx context.Context, _ *struct{}) (*listReportsOutput, error) {
	reports := []reportBody{}
	grant := endpoint.CallerOf(ctx).Grant()
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		return state.EachReport(r, func(stored *statepb.Report, l *link.Link) {
			if grant.Reaches(string(l.Domain)) && grant.Change.Has(string(l.Domain), l.Space, l.CreatedBy) {
				reports = append(reports, showReport(view, stored, l))
			}
		})
	})
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(reports, func(a, b reportBody) int { return cmp.Compare(b.Count, a.Count) })
	out := &listReportsOutput{}
	out.Body.Reports = reports
	return out, nil
}

func showReport(view *catalog.View, stored *statepb.Report, l *link.Link) reportBody {
	return reportBody{
		Link:      ShowLink(view, l),
		Slug:      stored.GetSlug(),
		Reason:    stored.GetReason(),
		Text:      stored.GetText(),
		Count:     stored.GetCount(),
		CreatedAt: endpoint.Time(stored.GetCreatedAt()),
		UpdatedAt: endpoint.Time(stored.GetUpdatedAt()),
	}
}

func (s *Service) deleteReport(ctx context.Context, in *deleteReportInput) (*endpoint.ChangeResult, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/reports", key.String())
	deletion := &statepb.DeleteReport{Name: key.String()}
	op := &statepb.Operation{Operation: &statepb.Operation_DeleteReport{DeleteReport: deletion}}
	return s.ChangeWithoutBody(ctx, request, op)
}
