package answer

import (
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/worker/workerpb"
)

// A worker passes requests itself, also those that a native edge has answered for it. The origin's answer arrives
// later, and perhaps in another instance, so what is needed then travels with the request.

// ForWorker returns what ResumePassage needs for the answer of a pool.
func (p *Passage) ForWorker(pool *feedpb.Pool) *workerpb.Passage {
	carried := &workerpb.Passage{
		Pool: pool, DroppedHeaders: p.Site.Origin.GetDroppedHeaders(),
		Host: p.Host, Encrypted: p.Encrypted, HasCredentials: p.hasCredentials,
	}
	for _, header := range p.domain.headers {
		carried.DomainHeaders = append(carried.DomainHeaders, &feedpb.Header{Name: header.name, Value: header.value})
	}
	return carried
}

// ResumePassage returns a response that is good for AdaptOriginHeaders, and for nothing else. It adds some fields.
func ResumePassage(carried *workerpb.Passage, fields []Field) *Response {
	headers, _ := headersOf(&feedpb.Domain{Headers: carried.GetDomainHeaders()}) // They were checked before.
	return &Response{Fields: fields, Passage: Passage{
		Site:           &Site{Origin: &feedpb.Origin{DroppedHeaders: carried.GetDroppedHeaders()}},
		Host:           carried.GetHost(),
		Encrypted:      carried.GetEncrypted(),
		hasCredentials: carried.GetHasCredentials(),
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
