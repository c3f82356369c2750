package site

import (
	"context"
	"errors"
	"io"
	"net/http"

	"suodi/edge/answer"
)

// probeAgent tells an origin's operator who is asking.
const probeAgent = "Mozilla/5.0 (compatible; Suodi site check)"

// Probe returns the status and the Location with which an origin answers a visitor without cookies. It is not a passed
// request: it is neither counted nor reported, and does not wait for a restart.
func (p *Proxy) Probe(ctx context.Context, passage *answer.Passage, target string) (int, string, error) {
	chosen, isClear := p.originOf(passage.Site).poolFor(target)
	if !isClear {
		return http.StatusBadRequest, "", nil
	}
	status, location, err := chosen.probe(ctx, passage, http.MethodHead, target)
	if err == nil && status >= http.StatusBadRequest { // Some applications have routes only for GET.
		return chosen.probe(ctx, passage, http.MethodGet, target)
	}
	return status, location, err
}

func (p *pool) probe(ctx context.Context, passage *answer.Passage, method, target string) (int, string, error) {
	t := trip{attempts: attempts{pool: p}}
	defer t.end()
	response, err := t.send(p.ownRequest(passage, method, target).WithContext(ctx))
	if err != nil {
		result, _ := resultOf(err)
		return 0, "", errors.New(string(result)) // Those who check a site need not know where its origin is.
	}
	discard(response)
	return response.StatusCode, passage.SiteLocation(response.Header.Get("Location"), p.settings), nil
}

// ownRequest returns a request that the edge makes without a visitor.
func (p *pool) ownRequest(passage *answer.Passage, method, target string) *http.Request {
	return &http.Request{Method: method, URL: urlOf(target), Host: p.hostFor(passage), Header: http.Header{
		"User-Agent": {probeAgent}, "Accept": {"*/*"}, headerLoop: {p.origin.loopMark()},
		"X-Forwarded-Host": {passage.Host}, "X-Forwarded-Proto": {passage.Scheme()},
	}}
}

// discard ends an answer whose head is all that matters. After a short body the connection can be used again.
func discard(response *http.Response) {
	const shortBody = 256 << 10
	_, _ = io.CopyN(io.Discard, response.Body, shortBody)
	_ = response.Body.Close()
}
