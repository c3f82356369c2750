package edge

import (
	"strings"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	counted "suodi/edge/click"
	"suodi/edge/page"
)

// showPreview answers a visit that asks where the link leads instead of being
// redirected. All steps that could keep a visit from the target have run before: a
// preview shows what this visitor would get, and no more. It does not count against
// the link's quota. Previews are rare, so they may allocate.
func (v *visitState) showPreview() bool {
	if !v.preview {
		return true
	}
	path, _, _ := strings.Cut(string(v.ctx.Request.Header.RequestURI()), "?")
	data := page.Data{Lang: v.lang(), ShortURL: v.domain.baseURL + withoutPlus(path)}
	if v.routeNumber == counted.RouteByButton {
		data.ShortURL += buttonQuery(v.share + 1)
	}
	if v.domain.guestURL != "" {
		data.Report = v.domain.guestURL + "/report#" + string(v.domain.name) + withoutPlus(path)
	}
	if at := v.record.Created(); at != 0 {
		data.Created = time.Unix(at, 0).In(v.domain.location).Format(time.DateOnly)
	}
	if v.showsLock() {
		data.Notes |= page.NotePassword
		return v.show(page.Preview, answerPreviewed, data)
	}
	title, _, _ := v.record.Card()
	data.Title = string(title)
	data.Target = string(v.target)
	data.Host, data.HostASCII, data.Notes = describe(data.Target)
	if v.record.HasTargets() || v.record.HasFilters() || len(v.domain.filters) > 0 {
		data.Notes |= page.NoteElsewhere
	}
	if v.app != nil {
		data.Notes |= page.NoteApp
	}
	return v.show(page.Preview, answerPreviewed, data)
}

// showsLock reports whether the visit is a preview of a link with a password, which
// shows nothing but that.
func (v *visitState) showsLock() bool { return v.preview && v.record.PasswordHash() != nil }

// withoutPlus returns the link's path from a preview's: the plus may be
// percent-encoded.
func withoutPlus(path string) string {
	for _, plus := range [...]string{"+", "%2B", "%2b"} {
		if cut, found := strings.CutSuffix(path, plus); found {
			return cut
		}
	}
	return path
}

// describe returns a URL's host, in Unicode and, if different, in ASCII, and notes
// about it.
func describe(url string) (host, ascii string, notes page.Notes) {
	scheme, _, _ := strings.Cut(url, ":")
	destination, err := link.ParseDestination(url, link.DestinationPolicy{Schemes: []string{scheme}})
	if err != nil || destination.Host == "" {
		return "", "", page.NoteApp
	}
	host = destination.HostUnicode
	if ascii = string(destination.Host); ascii == host {
		ascii = ""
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
