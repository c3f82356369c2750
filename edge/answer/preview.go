package answer

import (
	"strings"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/edge/click"
	"suodi/edge/page"
)

// showPreview answers a visit that asks where the link leads. All steps that could keep a visit from the target have
// been taken, so a preview shows what this visitor would get, and no more. It does not count against the link's quota.
// Previews are rare, so they may allocate.
func (v *visit) showPreview() flow {
	if !v.preview {
		return proceed
	}
	path := withoutPlus(string(v.request.path()))
	data := page.Data{Lang: v.language(), ShortURL: v.domain.baseURL + path}
	if v.routeNumber == click.RouteByButton {
		data.ShortURL += buttonQuery(v.targetNumber)
	}
	if v.domain.guestURL != "" {
		data.Report = v.domain.guestURL + "/report#" + string(v.domain.name) + path
	}
	if created := v.record.Created(); created != 0 {
		data.Created = time.Unix(created, 0).In(v.domain.location).Format(time.DateOnly)
	}
	if v.showsLock() {
		data.Notes |= page.NotePassword
		return v.show(page.Preview, outcomePreviewed, &data)
	}
	title, _, _ := v.record.Card()
	data.Title = string(title)
	data.Target = v.wholeURL(string(v.target))
	data.Host, data.HostASCII, data.Notes = describeTarget(data.Target)
	if v.record.HasTargets() || v.record.HasFilters() || len(v.domain.filters) > 0 {
		data.Notes |= page.NoteElsewhere
	}
	if v.deepLink != nil {
		data.Notes |= page.NoteApp
	}
	return v.show(page.Preview, outcomePreviewed, &data)
}

// showsLock reports whether the visit is a preview of a link with a password, which shows nothing but that.
func (v *visit) showsLock() bool { return v.preview && v.record.PasswordHash() != nil }

// withoutPlus returns the link's path from a preview's, whose plus may be percent-encoded.
func withoutPlus(path string) string {
	for _, plus := range [...]string{"+", "%2B", "%2b"} {
		if before, found := strings.CutSuffix(path, plus); found {
			return before
		}
	}
	return path
}

// describeTarget returns a URL's host in Unicode and, if that differs, in ASCII, and what the visitor should know.
func describeTarget(url string) (host, ascii string, notes page.Notes) {
	scheme, _, _ := strings.Cut(url, ":")
	destination, err := link.ParseDestination(url, link.DestinationPolicy{Schemes: []string{scheme}})
	if err != nil || destination.Host == "" {
		return "", "", page.NoteApp
	}
	host = destination.HostUnicode
	if string(destination.Host) != host {
		ascii = string(destination.Host)
	}
	if destination.MixedScript {
		notes |= page.NoteMixedScript
	}
	if safety.LooksLatin(host) || safety.WellKnown().Imitated(host) != "" {
		notes |= page.NoteLookAlike
	}
	if scheme == "http" {
		notes |= page.NotePlain
	}
	return host, ascii, notes
}
