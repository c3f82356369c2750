package answer

import (
	"context"
	"errors"
	"strings"

	"suodi/control/protocol/feed/feedpb"
	classify "suodi/wasm/visit"
)

// Try answers a browser's visit to a path with its query as Answer does, but without any effects. With isMissing it
// answers as AnswerMissing does. It waits while too many visits are being explained.
func (a *Answerer) Try(ctx context.Context, domain, target string, isMissing bool) (*Response, error) {
	select {
	case a.explaining <- struct{}{}:
		defer func() { <-a.explaining }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if !strings.HasPrefix(target, "/") || strings.ContainsFunc(target, func(r rune) bool { return r <= ' ' }) {
		return nil, errors.New("it is not a path")
	}
	t := &trace{assumed: &feedpb.ExplainVisit{Domain: domain, UserAgent: classify.Ordinary}, isTrial: true}
	request, response := assumedRequest(t.assumed), &Response{}
	request.Target = []byte(target)
	request.isMissing = isMissing
	a.answerOnce(request, response, &history{waits: leaseWaits{refused: true}}, t)
	if passage := &response.Passage; passage.Site != nil {
		passage.Encrypted = strings.HasPrefix(passage.domain.baseURL, "https:")
	}
	return response, nil
}
