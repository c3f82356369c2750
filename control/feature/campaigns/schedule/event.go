package schedule

import (
	"suodi/control/feature/stats/question"
	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Text is what an announcement says.
type Text struct{ Title, English, Chinese string }

// Operation returns the operation that adds the announcement's event. Its error may be a question.UnindexedError.
func (a *Announcement) Operation(r raftstore.Reader, index *search.Index, text Text) (*statepb.Operation, error) {
	tags, err := a.Tags(r, index)
	if err != nil {
		return nil, err
	}
	announce := &statepb.Announce{
		About: a.About,
		Day:   a.Day,
		Type:  a.Event,
		Tags:  tags,
		Link: &statepb.EventLink{
			Domain:  string(a.Domain),
			Title:   text.Title,
			Text:    text.English,
			Chinese: text.Chinese,
		},
	}
	version, err := state.ClusterVersion(r)
	if err != nil {
		return nil, err
	}
	if a.Event == state.EventReport && version >= state.RecipientsVersion {
		announce.Campaign = a.Campaign.GetName()
	}
	return &statepb.Operation{Operation: &statepb.Operation_Announce{Announce: announce}}, nil
}

// Tags returns the tags whose webhooks get the announcement. Anybody can choose any tag for a campaign, so it counts
// only if the campaign's place has all the links that these webhooks are about.
func (a *Announcement) Tags(r raftstore.Reader, index *search.Index) ([]string, error) {
	if a.Campaign == nil || a.Campaign.GetTag() == "" {
		return nil, nil
	}
	tag := a.Campaign.GetTag()
	if a.Campaign.Reach == nil {
		return []string{tag}, nil
	}
	status, err := index.Update(state.Seen(r, nil))
	if err != nil {
		return nil, err
	}
	if status == search.Missing {
		return nil, &question.UnindexedError{}
	}
	query := state.LinkQuery{Tag: tag, Domain: a.Domain}
	tagged, err := index.Find(query, search.Newest, nil, 1)
	if err != nil {
		return nil, err
	}
	query.See = a.Campaign.Reach
	inPlace, err := index.Find(query, search.Newest, nil, 1)
	if err != nil || inPlace.Total == 0 || inPlace.Total < tagged.Total {
		return nil, err
	}
	return []string{tag}, nil
}
