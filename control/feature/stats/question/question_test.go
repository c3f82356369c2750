package question_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/access/auth"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// now is later than the real time, at which the state stamps links and campaigns.
var now = time.Date(2090, 3, 31, 12, 0, 0, 0, time.UTC)

// newCluster has the links tea, with the tag spring, and cups, and two campaigns.
func newCluster(t *testing.T) *statetest.Cluster {
	cluster := statetest.New(t)
	cluster.AddLink("cups", "https://example.org/")
	tea := &link.Link{Domain: statetest.Domain, Slug: "tea", URL: "https://example.org/", Tags: []string{"spring"}}
	if problems := tea.Normalize(link.DestinationPolicy{}); len(problems) > 0 {
		t.Fatal(problems)
	}
	create := &statepb.CreateLink{Link: state.FromLink(tea)}
	cluster.Do(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: create}})
	for _, campaign := range []*statepb.Campaign{
		{Name: "ended", Tag: "spring", Start: "2090-02-01", End: "2090-02-10"},
		{Name: "coming", Links: []string{statetest.Domain + "/cups"}, Start: "2090-05-01"},
	} {
		put := &statepb.PutCampaign{Campaign: campaign}
		cluster.Do(&statepb.Operation{Operation: &statepb.Operation_PutCampaign{PutCampaign: put}})
	}
	return cluster
}

// ask returns the question for a filter, with its links.
func ask(t *testing.T, cluster *statetest.Cluster, viewer question.Viewer, filter question.Filter) (string, error) {
	asker := question.Asker{Catalog: catalog.NewCache(), Index: &search.Index{}, Now: func() time.Time { return now }}
	var q *question.Question
	err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) (err error) {
		r = viewer.Sees(r)
		q, err = asker.Ask(r, viewer, filter)
		if err != nil {
			return err
		}
		return q.AddLinks(t.Context(), r)
	})
	if err != nil {
		return "", err
	}
	kinds := map[clicks.Kind]string{
		clicks.OfDomain: "domain", clicks.OfLink: "link ", clicks.OfCampaign: "utm ", clicks.OfMissing: "missing",
	}
	var subjects []string
	for _, subject := range q.Subjects {
		subjects = append(subjects, kinds[subject.Kind]+subject.Name)
	}
	slices.Sort(subjects)
	return fmt.Sprintf("%s to %s: %s", q.From.String()[5:], q.To.String()[5:], strings.Join(subjects, ", ")), nil
}

func TestSubjectsAndDays(t *testing.T) {
	t.Parallel()
	cluster := newCluster(t)
	both := []string{statetest.Domain + "/tea", statetest.Domain + "/cups"}
	for _, c := range []struct {
		filter question.Filter
		want   string
	}{
		{question.Filter{}, "03-02 to 03-31: domain"},
		{question.Filter{Days: 1, Missing: true}, "03-31 to 03-31: missing"},
		{question.Filter{To: "2090-03-10", Days: 2, Slug: "tea"}, "03-09 to 03-10: link tea"},
		{question.Filter{From: "2090-03-30T23:00:00-02:00", Tag: "spring"}, "03-31 to 03-31: link tea"},
		{question.Filter{Links: []string{statetest.Domain + "/gone"}}, "03-02 to 03-31: link gone"},
		{question.Filter{Properties: question.Properties{Campaign: []string{"may"}}}, "03-02 to 03-31: utm may"},
		{question.Filter{Saved: "ended"}, "02-01 to 02-10: link tea"},
		{question.Filter{Saved: "ended", Days: 2, Links: both}, "02-09 to 02-10: link tea"},
		{question.Filter{Saved: "coming"}, "03-31 to 03-31: link cups"},
	} {
		if got, err := ask(t, cluster, question.Viewer{}, c.filter); got != c.want || err != nil {
			t.Errorf("%+v: %q, %v, want %q", c.filter, got, err, c.want)
		}
	}
}

func TestInvalidFilters(t *testing.T) {
	t.Parallel()
	cluster := newCluster(t)
	for want, filter := range map[string]question.Filter{
		"cannot be used together":        {Slug: "tea", Tag: "spring"},
		"have no properties":             {Missing: true, Properties: question.Properties{OS: []string{"ios"}}},
		"from is after the last day":     {From: "2090-04-01"},
		"to is not a date":               {To: "2101-01-01"},
		"hour is not an hour":            {Properties: question.Properties{Hour: []string{"24"}}},
		"domain is not registered":       {Domain: "other.example"},
		"there is no link":               {Slug: "gone"},
		"there is no campaign":           {Saved: "gone"},
		"is not a link of this campaign": {Saved: "coming", Links: []string{statetest.Domain + "/tea"}},
	} {
		_, err := ask(t, cluster, question.Viewer{}, filter)
		if !question.IsInvalid(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", filter, err, want)
		}
	}
}

func TestLimitedViewer(t *testing.T) {
	t.Parallel()
	cluster := newCluster(t)
	viewer := question.Viewer{Grant: auth.Viewing(auth.NewReach(auth.Place{Domain: statetest.Domain, Space: "shop"}))}
	for _, filter := range []question.Filter{
		{},
		{Tag: "spring"},
		{Links: []string{statetest.Domain + "/tea", statetest.Domain + "/gone"}},
		{Properties: question.Properties{Campaign: []string{"may"}}},
	} {
		if got, err := ask(t, cluster, viewer, filter); got != "03-02 to 03-31: " || err != nil {
			t.Errorf("%+v has clicks outside the space: %q, %v", filter, got, err)
		}
	}
	for _, filter := range []question.Filter{{Slug: "tea"}, {Saved: "ended"}} {
		if _, err := ask(t, cluster, viewer, filter); !errors.As(err, new(*question.NotFoundError)) {
			t.Errorf("%+v: %v", filter, err)
		}
	}
	_, err := ask(t, cluster, viewer, question.Filter{Missing: true})
	if !errors.Is(err, question.ErrMissingForbidden) {
		t.Errorf("missing slugs: %v", err)
	}
}

// A new cluster has no domain, and so no default one that a slug could be on.
func TestSlugWithoutDomains(t *testing.T) {
	t.Parallel()
	err := statetest.New(t).ReadLatest(t.Context(), func(r raftstore.Reader) error {
		_, err := question.Filter{Slug: "tea"}.Ask(now, r, &catalog.View{}, question.Viewer{})
		return err
	})
	if !errors.As(err, new(*question.NotFoundError)) || err.Error() != "there is no link tea" {
		t.Errorf("got %v", err)
	}
}
