package feed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
)

// sender allows several goroutines to send on one stream, which is not safe for
// concurrent sends.
type sender struct {
	grpc.BidiStreamingClient[feedpb.EdgeMessage, feedpb.ControlMessage]
	mu *sync.Mutex
}

func (s sender) Send(message *feedpb.EdgeMessage) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.BidiStreamingClient.Send(message)
}

func (s sender) CloseSend() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.BidiStreamingClient.CloseSend()
}

const (
	// answerTimeout bounds the time to answer an ask.
	answerTimeout = 5 * time.Second
	// maxSample bounds the visits of one answer, in bytes.
	maxSample = maxEdgeMessage - 64<<10
)

// sideChannel sends an edge's reports and answers without delaying the feed. Send errors are
// ignored: the stream is broken then, which the receiver handles.
type sideChannel struct {
	ctx         context.Context
	stream      grpc.BidiStreamingClient[feedpb.EdgeMessage, feedpb.ControlMessage]
	replica     Replica
	relay       *Server       // nil: this edge is not a relay
	answerSlots chan struct{} // holds one item for each pending ask; the replica limits how many it processes at a time
	running     sync.WaitGroup
}

func newSideChannel(ctx context.Context, f *follower) *sideChannel {
	a := &sideChannel{ctx: ctx, stream: f.stream, replica: f.replica, relay: f.config.Relay, answerSlots: make(chan struct{}, maxAsks)}
	if reporter, ok := f.replica.(Reporter); ok {
		a.running.Go(func() { a.report(reporter, f.config.ReportEvery) })
	}
	if f.config.Relay != nil {
		tell := downstream{server: f.config.Relay}
		a.running.Go(func() { tell.run(ctx, a.stream.Send) })
	}
	return a
}

// wait waits for all goroutines; the context must have ended.
func (a *sideChannel) wait() { a.running.Wait() }

// report sends the counters whenever they have changed.
func (a *sideChannel) report(reporter Reporter, every time.Duration) {
	ticker, look := time.NewTicker(every), time.NewTicker(min(every, clicksPollInterval))
	defer ticker.Stop()
	defer look.Stop()
	var last *feedpb.Report
	for {
		report := &feedpb.Report{Filters: reporter.Tallies(), ClicksWait: a.clicksWait()}
		if counter, ok := reporter.(Counter); ok {
			report.Visits, report.Failures, report.Repaired, report.LastError = counter.Counts()
			report.RedirectTime = int64(counter.RedirectTime())
		}
		if dater, ok := reporter.(Dater); ok {
			if since := dater.StaleSince(); !since.IsZero() {
				report.StaleSince = since.UnixNano()
			}
		}
		if supplier, ok := reporter.(Supplier); ok {
			report.Workers = supplier.Workers()
		}
		if passer, ok := reporter.(Passer); ok {
			report.OriginServers = passer.OriginServers()
		}
		if !proto.Equal(report, last) {
			if a.stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Report{Report: report}}) != nil {
				return
			}
			last = report
		}
		for same := true; same; {
			select {
			case <-ticker.C:
				same = false
			case <-look.C:
				same = a.clicksWait() == last.GetClicksWait()
			case <-a.ctx.Done():
				return
			}
		}
	}
}

var errNoAnswerer = errors.New("this edge does not respond to queries")

// answer answers an ask in the background.
func (a *sideChannel) answer(ask *feedpb.Ask) {
	select {
	case a.answerSlots <- struct{}{}:
	default:
		a.send(&feedpb.Answer{Id: ask.GetId(), Error: ErrBusy.Error()})
		return
	}
	a.running.Go(func() {
		defer func() { <-a.answerSlots }()
		ctx, cancel := context.WithTimeout(a.ctx, answerTimeout)
		defer cancel()
		answer := &feedpb.Answer{}
		if err := a.evaluate(ctx, ask, answer); err != nil {
			answer = &feedpb.Answer{Error: err.Error()}
		}
		answer.Id = ask.GetId()
		a.send(answer)
	})
}

func (a *sideChannel) send(answer *feedpb.Answer) {
	_ = a.stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Answer{Answer: answer}})
}

func (a *sideChannel) evaluate(ctx context.Context, ask *feedpb.Ask, answer *feedpb.Answer) error {
	answerer, ok := a.replica.(Answerer)
	if !ok {
		return errNoAnswerer
	}
	switch ask := ask.GetAsk().(type) {
	case *feedpb.Ask_Explain:
		explanation, err := answerer.Explain(ctx, ask.Explain)
		if err != nil {
			return err
		}
		if answer.Explanation, err = json.Marshal(explanation); err != nil {
			return fmt.Errorf("encode explanation: %w", err)
		}
		return nil
	case *feedpb.Ask_Sample:
		visits, err := answerer.Sample(ctx, ask.Sample)
		if err != nil {
			return err
		}
		size := 0
		for _, v := range visits[:min(len(visits), int(ask.Sample.GetCount()))] {
			if size += len(v.Visit) + len(v.Link) + len(v.Host) + 12; size > maxSample {
				break
			}
			answer.Visits, answer.Links = append(answer.Visits, v.Visit), append(answer.Links, v.Link)
			answer.Hosts = append(answer.Hosts, v.Host)
		}
		return nil
	case *feedpb.Ask_Clicks:
		answer.Clicks = a.waitingClicks(ctx, ask.Clicks)
		return nil
	case *feedpb.Ask_Addresses:
		return a.tryAddresses(ctx, ask.Addresses, answer)
	default:
		return errors.New("this edge is too old for this query")
	}
}

// AddressTrier is a Replica that says what a browser would get at the addresses of a site.
type AddressTrier interface {
	// TryAddresses returns the answers for the first targets, as many as it has time for. It must be safe for
	// concurrent use.
	TryAddresses(ctx context.Context, ask *feedpb.TryAddresses) []*feedpb.TriedAddress
}

func (a *sideChannel) tryAddresses(ctx context.Context, ask *feedpb.TryAddresses, answer *feedpb.Answer) error {
	trier, ok := a.replica.(AddressTrier)
	if !ok {
		return errNoAnswerer
	}
	size := 0
	for _, tried := range trier.TryAddresses(ctx, ask) {
		size += proto.Size(tried) + 8
		if size > maxSample {
			break
		}
		answer.Tried = append(answer.Tried, tried)
	}
	return nil
}
