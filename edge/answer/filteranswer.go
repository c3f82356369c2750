package answer

import (
	"slices"

	"suodi/edge/page"
	"suodi/wasm"
	"suodi/wasm/abi"
)

// A filter's verdict may come with an answer: a status, headers, or parameters for the link's own destination. Filters
// that pass the visit can have one too, so a visit may have several. Where they disagree, the first counts.

// maxAnswers is how many answers count for one visit.
const maxAnswers = 8

// maintenanceRetry is the Retry-After of a maintenance page whose filter gives none, in seconds.
const maintenanceRetry = "600"

// keepAnswer keeps the answer of the verdict that has just been given, and what it adds.
func (v *visit) keepAnswer() {
	if len(v.answers) == maxAnswers {
		return
	}
	v.answers = append(v.buffers.answers[:len(v.answers)], v.verdict.Answer)
	if len(v.verdict.Added) == 0 {
		return
	}
	query := queryWriter{url: v.buffers.added[:len(v.added)], begun: true, filled: len(v.added) > 0}
	query.addExcept(v.verdict.Added, v.added, nil)
	v.buffers.added = query.url
	v.added = query.url
}

// addToTarget adds the filters' parameters to one of the link's own targets. They replace those of the same name.
func (v *visit) addToTarget() {
	adding := forwarding{utm: v.added}
	v.buffers.targetWithAdded = adding.appendTarget(v.buffers.targetWithAdded[:0], v.target)
	v.target = v.buffers.targetWithAdded
}

// redirectStatus returns the status that a filter has given the redirect, or else the usual one. If a filter has
// chosen the target, only its own counts.
func (v *visit) redirectStatus(usual int) int {
	if v.isRoutedByFilter() {
		if routing := v.verdict.Answer; routing != nil && routing.Redirects() {
			return routing.Status
		}
		return usual
	}
	if at := slices.IndexFunc(v.answers, (*wasm.Answer).Redirects); at >= 0 {
		return v.answers[at].Status
	}
	return usual
}

// filterOpensApp reports whether a filter has routed the visit into an app.
func (v *visit) filterOpensApp() bool {
	return v.verdict.Action == abi.Route && v.verdict.Answer != nil && v.verdict.Answer.App
}

// refusalPage returns the page for the status that a filter has given its refusal, if that is not the usual one.
func (v *visit) refusalPage() (kind page.Kind, isChosen bool) {
	if v.verdict.Answer == nil {
		return 0, false
	}
	for _, kind := range [...]page.Kind{page.NotFound, page.Gone, page.Withheld, page.Maintenance} {
		if page.Status(kind) == v.verdict.Answer.Status {
			return kind, true
		}
	}
	return 0, false
}

// addFilterHeaders adds the headers of the filters' answers to the response, in place of most of the edge's own.
func (v *visit) addFilterHeaders() {
	response := v.response
	response.IsBareRedirect = false
	isPrivate := v.isPrivate()
	isPage := response.Status/100 != 3 && v.outcome != outcomePassed
	for _, answer := range slices.Backward(v.answers) {
		for _, field := range answer.Fields {
			isOurs := isPrivate && slices.Contains(cachingFields, field.Name) ||
				isPage && slices.Contains(pageFields, field.Name)
			if !isOurs {
				response.set(field.Name, field.Value)
			}
		}
	}
}

// isPrivate reports whether a shared cache must not hand out the response to a visit that has a record: it is what a
// password has opened, what is counted or only for some, or it has a cookie.
func (v *visit) isPrivate() bool {
	return v.record.HasGates() || v.record.HasSets() || v.response.Field(fieldSetCookie) != nil
}

var (
	// cachingFields are those by which a cache may be told to keep a response.
	cachingFields = []string{fieldCacheControl, "Cdn-Cache-Control", "Surrogate-Control", "X-Accel-Expires"}
	// pageFields are those that the edge's pages depend on, and its redirects do not.
	pageFields = []string{"Referrer-Policy", "Vary"}
)

// showChosenRefusal answers a denied visit with the page that its filter's status stands for.
func (v *visit) showChosenRefusal(kind page.Kind) flow {
	if kind == page.Maintenance {
		v.response.add(fieldRetryAfter, maintenanceRetry)
	}
	if kind == page.Maintenance && v.domain.showErrorPage(v.response) {
		v.response.Status, v.outcome = page.Status(kind), outcomeRefused
		return stop
	}
	data := page.Data{Lang: v.language()}
	data.Reason = reasonIn(v.verdictCode().Text, data.Lang)
	return v.show(kind, outcomeRefused, &data)
}
