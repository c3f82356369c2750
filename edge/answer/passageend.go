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
	IsCutOff     bool          // the origin has not sent all of the body
}

// EndPassage counts a passed request and writes it to the access log, with the status that the visitor got.
func (a *Answerer) EndPassage(passage *Passage, status int) {
	if status >= statusInternalError || passage.Account.IsCutOff {
		a.failedPassages.Add(1)
	}
	line := passage.line
	if line == nil {
		return
	}
	account := &passage.Account
	line.Status, line.Bytes = status, account.Bytes
	line.OriginServer, line.OriginStatus = account.Server, account.OriginStatus
	line.OriginSeconds = secondsOf(account.OriginTime)
	a.record(line)
}

// ShowNotPassed turns a response with a Passage into a page with a status, because there is no answer of the origin.
// It ends the passage, and reads neither links nor filters.
func (a *Answerer) ShowNotPassed(request *Request, response *Response, status int) {
	passage := response.Passage
	site := passage.domain
	response.reset()
	data := &page.Data{Lang: page.Language(request.header("Accept-Language")), Brand: site.brand}
	switch {
	case status < statusInternalError:
		a.render(response, page.BadRequest, data)
	case !site.showErrorPage(response):
		a.render(response, page.OriginDown, data)
	}
	response.Status = status
	for _, header := range site.headers {
		if !isForCaches(header.name) && response.Field(header.name) == nil {
			response.add(header.name, header.value)
		}
	}
	passage.Account.Bytes = bytesSent(request, response)
	a.EndPassage(&passage, status)
}
