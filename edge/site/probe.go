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

// Probe returns the status and the Location with which an origin answers a visitor without cookies. It is no passed
// request: it is neither counted nor reported.
func (p *Proxy) Probe(ctx context.Context, passage *answer.Passage, target string) (int, string, error) {
	o := p.originOf(passage.Site)
	status, location, err := o.probe(ctx, passage, http.MethodHead, target)
	if err == nil && status >= http.StatusBadRequest { // Some applications have routes only for GET.
		return o.probe(ctx, passage, http.MethodGet, target)
	}
	return status, location, err
}

func (o *origin) probe(ctx context.Context, passage *answer.Passage, method, target string) (int, string, error) {
	scheme := "http"
	if passage.Encrypted {
		scheme = "https"
	}
	request := &http.Request{Method: method, URL: targetAt(o.address, target), Host: passage.Host, Header: http.Header{
		"User-Agent": {probeAgent}, "Accept": {"*/*"}, headerLoop: {o.loopMark},
		"X-Forwarded-Host": {passage.Host}, "X-Forwarded-Proto": {scheme},
	}}
	response, err := o.RoundTrip(request.WithContext(ctx))
	if err != nil {
		result, _ := resultOf(err)
		return 0, "", errors.New(string(result)) // Those who check a site need not know where its origin is.
	}
	// After a short body the connection can be used again. The answer is known, whatever goes wrong now.
	const shortBody = 256 << 10
	_, _ = io.CopyN(io.Discard, response.Body, shortBody)
	_ = response.Body.Close()
	return response.StatusCode, response.Header.Get("Location"), nil
}
