package state

// How the fields of a link are stored. A new field needs a line in each of storeFields, loadFields
// (loadURLs if it has URLs) and digest.fields, and one in searchedTexts if its text should be searched.

import (
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// FromLink returns the stored form of a link.
func FromLink(l *link.Link) *statepb.Link {
	stored := &statepb.Link{
		Domain: string(l.Domain), Slug: string(l.Slug), Url: l.URL,
		Kind: uint32(l.Kind), Title: l.Title, Tags: l.Tags, Campaign: l.Campaign,
		Status: uint32(l.Status), State: uint32(l.State), FallbackUrl: l.FallbackURL,
		Allow: l.Allow, Guard: l.Guard, Filters: FromBindings(l.Filters),
		ImportedClicks: l.ImportedClicks,
	}
	stored.NotAfter = seconds(l.NotAfter)
	storeFields(stored, l)
	return stored
}

// ToLink is the inverse of FromLink, and also sets the fields that the state adds to a link.
func ToLink(stored *statepb.Link, revision link.Revision) *link.Link {
	l := &link.Link{}
	loadWithoutID(l, stored, revision)
	l.ID = FormatID(stored.GetId())
	return l
}

// loadWithoutID sets l to the result of ToLink without the id, which is slow to format.
func loadWithoutID(l *link.Link, stored *statepb.Link, revision link.Revision) {
	*l = link.Link{
		Domain: link.Domain(stored.GetDomain()), Slug: link.Slug(stored.GetSlug()),
		Kind: link.Kind(stored.GetKind()), Title: stored.GetTitle(), Tags: nonNil(stored.GetTags()), Campaign: stored.GetCampaign(),
		Status: int(stored.GetStatus()), State: link.State(stored.GetState()),
		Allow: nonNil(stored.GetAllow()), Guard: nonNil(stored.GetGuard()),
		Filters:   ToBindings(stored.GetFilters()),
		CreatedAt: toTime(stored.GetCreatedAt()), UpdatedAt: toTime(stored.GetUpdatedAt()),
		CreatedBy: stored.GetCreatedBy(), Revision: revision,
		ImportedClicks: stored.GetImportedClicks(),
	}
	l.NotAfter = moment(stored.GetNotAfter())
	loadURLs(l, stored)
	loadFields(l, stored)
}

// loadURLs sets all fields of l that have URLs.
func loadURLs(l *link.Link, stored *statepb.Link) {
	l.URL, l.FallbackURL, l.Refused = stored.GetUrl(), stored.GetFallbackUrl(), orElse(stored.GetRefused(), link.RefusedPage)
	l.Live, l.Week, l.Split, l.DeepLinks = toLive(stored.GetLive()), toWeek(stored.GetWeek()), nil, link.DeepLinks{}
	l.Page = nil
	if page := stored.GetPage(); page != nil {
		l.Page = &link.Page{Text: page.GetText()}
		for _, b := range page.GetButtons() {
			l.Page.Buttons = append(l.Page.Buttons, link.Button{ID: b.GetId(), Title: b.GetTitle(), URL: b.GetUrl(), Picture: b.GetPicture(), From: moment(b.GetFrom()), Until: moment(b.GetUntil())})
		}
	}
	l.Routes = make([]link.Route, 0, len(stored.GetRoutes()))
	for _, r := range stored.GetRoutes() {
		l.Routes = append(l.Routes, link.Route{To: r.GetTo(), When: link.When{
			Platforms: r.GetPlatforms(), OS: r.GetOs(), Devices: r.GetDevices(), Countries: r.GetCountries(), Languages: r.GetLanguages(),
			Weekdays: r.GetWeekdays(), Hours: r.GetHours(), Zone: r.GetZone(), From: moment(r.GetFrom()), Until: moment(r.GetUntil()), Visit: r.GetVisit(),
		}})
	}
	if s := stored.GetSplit(); s != nil {
		l.Split = &link.Split{Sticky: s.GetSticky()}
		for _, t := range s.GetTargets() {
			l.Split.Targets = append(l.Split.Targets, link.Share{URL: t.GetUrl(), Weight: int(t.GetWeight())})
		}
	}
	if d := stored.GetDeepLinks(); d != nil {
		l.DeepLinks.IOS = d.GetIos()
		if d.GetAndroidPackage() != "" {
			l.DeepLinks.Android = &link.AndroidLink{Package: d.GetAndroidPackage(), URL: d.GetAndroidUrl(), Fallback: d.GetAndroidFallback()}
		}
	}
}

// storeFields copies optional fields to stored.
func storeFields(stored *statepb.Link, l *link.Link) {
	stored.NotBefore, stored.PasswordHash, stored.BanReason, stored.Template = seconds(l.NotBefore), l.PasswordHash, l.BanReason, l.Template
	stored.Note, stored.Aliases, stored.Live, stored.LastSlot = l.Note, l.Aliases, fromLive(l.Live), l.LastSlot
	stored.Week, stored.PassKey, stored.Space = fromWeek(l.Week), l.PassKey, l.Space
	stored.ExternalId, stored.ClickParameter = l.ExternalID, l.ClickParameter
	stored.IfMissing = l.IfMissing
	if l.Page != nil {
		stored.Page = &statepb.LinkPage{Text: l.Page.Text}
		for _, b := range l.Page.Buttons {
			stored.Page.Buttons = append(stored.Page.Buttons, &statepb.Button{Id: b.ID, Title: b.Title, Url: b.URL, Picture: b.Picture, From: seconds(b.From), Until: seconds(b.Until)})
		}
	}
	if l.Refused != link.RefusedPage {
		stored.Refused = l.Refused
	}
	if l.Quota != nil {
		stored.Quota = &statepb.Quota{Visits: l.Quota.Visits, WhenUnsure: l.Quota.WhenUnsure}
	}
	for i := range l.Routes {
		route := &l.Routes[i]
		w := &route.When
		stored.Routes = append(stored.Routes, &statepb.Route{
			Platforms: w.Platforms, Os: w.OS, Devices: w.Devices, Countries: w.Countries, Languages: w.Languages,
			Weekdays: w.Weekdays, Hours: w.Hours, Zone: w.Zone, From: seconds(w.From), Until: seconds(w.Until), To: route.To,
			Visit: w.Visit,
		})
	}
	if l.Split != nil {
		stored.Split = &statepb.Split{Sticky: l.Split.Sticky}
		for _, t := range l.Split.Targets {
			stored.Split.Targets = append(stored.Split.Targets, &statepb.Share{Url: t.URL, Weight: uint32(t.Weight)})
		}
	}
	if l.Forward.Query != link.QueryOff.String() {
		stored.ForwardQuery = l.Forward.Query
	}
	stored.ForwardPath, stored.Placeholders, stored.ForwardDefault = l.Forward.Path, l.Placeholders || l.Forward.Fixed, l.Forward.Default
	if u := l.UTM; u != (link.UTM{}) {
		stored.Utm = &statepb.Utm{Source: u.Source, Medium: u.Medium, Campaign: u.Campaign, Term: u.Term, Content: u.Content}
	}
	if d := l.DeepLinks; d != (link.DeepLinks{}) {
		stored.DeepLinks = &statepb.DeepLinks{Ios: d.IOS}
		if a := d.Android; a != nil {
			stored.DeepLinks.AndroidPackage, stored.DeepLinks.AndroidUrl, stored.DeepLinks.AndroidFallback = a.Package, a.URL, a.Fallback
		}
	}
	if c := l.Preview; c != nil {
		stored.Preview = &statepb.Card{Title: c.Title, Text: c.Text, Image: c.Image}
	}
}

// loadFields is the inverse of storeFields.
func loadFields(l *link.Link, stored *statepb.Link) {
	l.NotBefore, l.PasswordHash, l.BanReason, l.Template = moment(stored.GetNotBefore()), stored.GetPasswordHash(), stored.GetBanReason(), stored.GetTemplate()
	l.HasPassword = l.PasswordHash != ""
	l.Note, l.Aliases, l.LastSlot = stored.GetNote(), nonNil(stored.GetAliases()), stored.GetLastSlot()
	l.PassKey, l.Space = stored.GetPassKey(), stored.GetSpace()
	l.ExternalID, l.ClickParameter = stored.GetExternalId(), stored.GetClickParameter()
	l.IfMissing = stored.GetIfMissing()
	if q := stored.GetQuota(); q != nil {
		l.Quota = &link.Quota{Visits: q.GetVisits(), WhenUnsure: q.GetWhenUnsure()}
	}
	l.Forward = link.Forward{Query: orElse(stored.GetForwardQuery(), link.QueryOff.String()), Path: stored.GetForwardPath(), Default: stored.GetForwardDefault()}
	l.Placeholders = stored.GetPlaceholders()
	l.Forward.Fixed = l.Placeholders && !l.FindPlaceholders()
	if u := stored.GetUtm(); u != nil {
		l.UTM = link.UTM{Source: u.GetSource(), Medium: u.GetMedium(), Campaign: u.GetCampaign(), Term: u.GetTerm(), Content: u.GetContent()}
	}
	if c := stored.GetPreview(); c != nil {
		l.Preview = &link.Card{Title: c.GetTitle(), Text: c.GetText(), Image: c.GetImage()}
	}
}

func orElse(s, otherwise string) string {
	if s == "" {
		return otherwise
	}
	return s
}

// seconds returns a time in Unix seconds, 0 for nil; moment is the inverse.
func seconds(t *time.Time) int64 {
	if t == nil {
		return 0
	}
	return t.Unix()
}

func moment(seconds int64) *time.Time {
	if seconds == 0 {
		return nil
	}
	t := time.Unix(seconds, 0).UTC()
	return &t
}

func toTime(nanoseconds int64) time.Time { return time.Unix(0, nanoseconds).UTC() }

func nonNil(s []string) []string {
	if s == nil {
		return []string{}
	}
	return s
}

// fields adds optional fields. Fields that a link does not use add nothing, so that its fingerprint
// is the same as before they were introduced. Two links with passwords are never equal: their salts
// differ.
func (d *digest) fields(stored *statepb.Link) {
	if at := stored.GetNotBefore(); at != 0 {
		d.part("not_before", true)
		d.number(uint64(at))
	}
	d.part("password", stored.GetPasswordHash() != "", stored.GetPasswordHash())
	d.part("refused", stored.GetRefused() != "", stored.GetRefused())
	d.part("ban", stored.GetBanReason() != "", stored.GetBanReason())
	d.part("template", stored.GetTemplate() != "", stored.GetTemplate())
	d.part("note", stored.GetNote() != "", stored.GetNote())
	d.part("space", stored.GetSpace() != "", stored.GetSpace())
	d.part("click", stored.GetClickParameter() != "", stored.GetClickParameter())
	d.part("external_id", stored.GetExternalId() != "", stored.GetExternalId())
	if q := stored.GetQuota(); q != nil {
		d.part("quota", true, q.GetWhenUnsure())
		d.number(q.GetVisits())
	}
	for _, r := range stored.GetRoutes() {
		d.part("route", true, r.GetTo(), r.GetHours(), r.GetZone())
		for _, list := range [][]string{r.GetPlatforms(), r.GetOs(), r.GetDevices(), r.GetCountries(), r.GetLanguages(), r.GetWeekdays()} {
			d.texts(list...)
		}
		d.number(uint64(r.GetFrom()))
		d.number(uint64(r.GetUntil()))
		d.part("visit", r.GetVisit() != "", r.GetVisit())
	}
	if s := stored.GetSplit(); s != nil {
		d.part("split", true, s.GetSticky())
		for _, t := range s.GetTargets() {
			d.texts(t.GetUrl())
			d.number(uint64(t.GetWeight()))
		}
	}
	if live := stored.GetLive(); live != nil {
		d.part("live", true, live.GetNotice(), live.GetKind(), live.GetNext(), live.GetFarewell())
		d.number(uint64(live.GetKeep()))
		d.number(uint64(live.GetLasts()))
		d.part("pass", live.GetPass())
		d.part("staff", live.GetRules()+live.GetWelcome() != "", live.GetRules(), live.GetWelcome())
		for _, s := range live.GetSlots() {
			d.texts(s.GetName(), s.GetUrl(), s.GetTopic(), s.GetCare())
			for _, n := range []int64{int64(s.GetId()), int64(s.GetSize()), int64(s.GetMembers()), int64(s.GetDaily()), s.GetCounted(), s.GetSince(), s.GetEnds(), s.GetCared()} {
				d.number(uint64(n))
			}
			d.part("paused", s.GetPaused())
		}
		for _, former := range live.GetFormerTopics() {
			d.part("former topic", true, former.GetName(), former.GetTopic())
		}
	}
	if week := stored.GetWeek(); week != nil {
		d.part("week", true)
		for _, e := range week.GetEntries() {
			d.texts(e.GetDate(), e.GetHours(), e.GetTitle(), e.GetUrl(), e.GetText())
			d.texts(e.GetDays()...)
		}
	}
	if page := stored.GetPage(); page != nil {
		d.part("page", true, page.GetText())
		for _, b := range page.GetButtons() {
			d.texts(b.GetTitle(), b.GetUrl(), b.GetPicture())
			for _, n := range []int64{int64(b.GetId()), b.GetFrom(), b.GetUntil()} {
				d.number(uint64(n))
			}
		}
	}
	d.part("forward", stored.GetForwardQuery() != "", stored.GetForwardQuery())
	d.part("if_missing", stored.GetIfMissing())
	d.part("path", stored.GetForwardPath())
	d.part("placeholders", stored.GetPlaceholders(), stored.GetForwardDefault())
	if u := stored.GetUtm(); u != nil {
		d.part("utm", true, u.GetSource(), u.GetMedium(), u.GetCampaign(), u.GetTerm(), u.GetContent())
	}
	if l := stored.GetDeepLinks(); l != nil {
		d.part("deep", true, l.GetIos(), l.GetAndroidPackage(), l.GetAndroidUrl(), l.GetAndroidFallback())
	}
	if c := stored.GetPreview(); c != nil {
		d.part("card", true, c.GetTitle(), c.GetText(), c.GetImage())
	}
}

// searchedTexts returns the texts of a link that are searched.
func searchedTexts(stored *statepb.Link) []string {
	return append([]string{stored.GetSlug(), stored.GetUrl(), stored.GetTitle(), stored.GetNote(), stored.GetExternalId()}, stored.GetAliases()...)
}
