package answer

import "suodi/control/protocol/feed/feedpb"

// CarriedPassage is what decides the headers that a visitor gets with an origin's answer. A worker passes requests
// itself, also those that a native edge has answered for it. The origin's answer arrives later, and perhaps in another
// instance, so this travels with the request.
type CarriedPassage struct {
	DroppedHeaders            []string
	DomainHeaders             []*feedpb.Header
	Host                      string
	Encrypted, HasCredentials bool
}

// Carried returns what of a passage travels with its request.
func (p *Passage) Carried() CarriedPassage {
	carried := CarriedPassage{
		DroppedHeaders: p.Site.Origin.GetDroppedHeaders(),
		Host:           p.Host, Encrypted: p.Encrypted, HasCredentials: p.hasCredentials,
	}
	for _, header := range p.domain.headers {
		carried.DomainHeaders = append(carried.DomainHeaders, &feedpb.Header{Name: header.name, Value: header.value})
	}
	return carried
}

// Resume returns a response that adds some fields. It is good for AdaptOriginHeaders, and for nothing else.
func (c CarriedPassage) Resume(fields []Field) *Response {
	headers, _ := headersOf(&feedpb.Domain{Headers: c.DomainHeaders}) // They were checked before.
	return &Response{Fields: fields, Passage: Passage{
		Site:           &Site{Origin: &feedpb.Origin{DroppedHeaders: c.DroppedHeaders}},
		Host:           c.Host,
		Encrypted:      c.Encrypted,
		hasCredentials: c.HasCredentials,
		domain:         &domain{headers: headers},
	}}
}

// AnswerFailed answers a request again that a worker has passed, and that no server has answered.
func (a *Answerer) AnswerFailed(request *Request, response *Response) {
	request.isRepeated = true
	a.Answer(request, response)
	if response.Passage.Site != nil {
		a.ShowNotPassed(request, response, statusBadGateway)
	}
}
