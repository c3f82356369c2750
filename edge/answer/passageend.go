package answer

import (
	"time"

	"suodi/edge/page"
)

// Account is what became of a passed request. Package site fills it in before the passage ends.
type Account struct {
	Bytes        int64         // of the origin's body that were sent to the visitor
	Server       string        // the URL of the last server that was tried; empty: none was
	OriginStatus int           // 0: it did not answer
	OriginTime   time.Duration // from the first attempt until the head of its answer, or the failure
}

// EndPassage writes a passed request to the access log, with the status that the visitor got.
func (a *Answerer) EndPassage(passage *Passage, status int) {
	if passage.line != nil {
		passage.line.Status = status
		a.config.AccessLog.Record(passage.line)
	}
}

// ShowNotPassed turns a response with a Passage into a page with a status, because there is no answer of the origin.
// It ends the passage, and reads neither links nor filters.
func (a *Answerer) ShowNotPassed(request *Request, response *Response, status int) {
	a.EndPassage(&response.Passage, status)
	site := response.Passage.domain
	kind := page.OriginDown
	if status < statusInternalError {
		kind = page.BadRequest
	}
	response.reset()
	a.render(response, kind, &page.Data{Lang: page.Language(request.header("Accept-Language")), Brand: site.brand})
	response.Status = status
	for _, header := range site.headers {
		if !header.isForCaches && response.Field(header.name) == nil {
			response.add(header.name, header.value)
		}
	}
}
