package worker

import (
	"bytes"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/worker/message"
	"suodi/wasm/abi"
)

const (
	rehearsedDomain = "rehearsal.invalid"
	rehearsedVisit  = "s\nGET\n" + rehearsedDomain + "\n/link\n192.0.2.1\n\n\n0\n" +
		"accept-language\nen\nuser-agent\nMozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) Safari/604.1\n\n"
)

// Rehearse goes through all that a first visit needs, with data of its own: a runtime compiles each function when it is
// first called, and had better do so before a visitor waits. The worker is of no use afterwards.
func (w *Worker) Rehearse() error {
	var guard abi.Set
	guard.Add(1)
	record, recordErr := link.EncodeRecord(link.RecordFields{
		Kind: link.KindRedirect, State: link.StateActive, Status: 302,
		Destination: "https://" + rehearsedDomain + ".example/", Guard: link.Platforms(guard),
	})
	domain := &workerpb.Domain{Name: rehearsedDomain, Settings: &feedpb.Domain{Name: rehearsedDomain, Default: true}}
	domains := []*workerpb.Domain{domain}
	settings, settingsErr := proto.Marshal(&workerpb.Settings{Domains: domains, Platforms: w.shipped})
	changes, changesErr := message.Seal(nil, &workerpb.Changes{Revision: &feedpb.Revision{}, Settings: settings})
	shard, shardErr := message.Seal(nil, &workerpb.Shard{
		Of:    &workerpb.ShardRequest{Domain: rehearsedDomain},
		Links: []*workerpb.Link{{Slug: []byte("link"), Record: record}},
	})
	_, pollErr := w.Poll()
	if err := errors.Join(recordErr, settingsErr, changesErr, shardErr, pollErr, w.TakeChanges(changes)); err != nil {
		return err
	}
	w.Answer([]byte(rehearsedVisit))
	if err := w.TakeShard(shard); err != nil {
		return err
	}
	if answer := w.Answer([]byte(rehearsedVisit)); !bytes.HasPrefix(answer, []byte(message.Send)) {
		return fmt.Errorf("the rehearsal is answered with %q", answer)
	}
	return nil
}
