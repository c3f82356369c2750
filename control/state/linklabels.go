package state

import (
	"encoding/binary"

	"suodi/control/protocol/link"
	"suodi/raftstore"
)

// labelledAtOnce is how many links are looked at in one entry to give edges their labels. It must be the same
// on all nodes.
const labelledAtOnce = 4000

var labelsKey = key(prefixCluster, []byte{'L'})

// labelling says which records for edges have the link's tags and campaign: those of links that were changed since
// a revision, that of labelsVersion, and those in the buckets before next, which were published again.
type labelling struct {
	since link.Revision // zero: no record has them
	next  uint16        // link.Buckets: all have been published
}

func readLabelling(r raftstore.Reader) (*labelling, error) {
	value, found, err := r.Get(labelsKey)
	if err != nil || !found {
		return &labelling{next: link.Buckets}, err
	}
	return &labelling{readRevision(value), binary.BigEndian.Uint16(value[revisionSize:])}, nil
}

func (a *applier) setLabelling(l *labelling) {
	a.batch.Set(labelsKey, binary.BigEndian.AppendUint16(appendRevision(nil, l.since), l.next))
}

func (l *labelling) has(bucket uint16, revision link.Revision) bool {
	return !l.since.IsZero() && (bucket < l.next || revision.Compare(l.since) >= 0)
}

// LabelsWait reports whether links wait for their labels to be published: raising the cluster version to the
// one in force publishes some.
func LabelsWait(r raftstore.Reader) (bool, error) {
	l, err := readLabelling(r)
	return l.next < link.Buckets, err
}

func (a *applier) beginLabels() error {
	next, err := NextUsedBucket(a.batch, 0)
	a.setLabelling(&labelling{a.revision, next})
	return err
}

// labelLinks publishes the labels of the links in some buckets.
func (a *applier) labelLinks() error {
	l, err := readLabelling(a.batch)
	for seen := 0; err == nil && seen < labelledAtOnce && l.next < link.Buckets; {
		bucket := l.next
		l.next++
		a.setLabelling(l)
		if err = linkBucket(a.batch, bucket, func(k, value []byte) bool {
			seen++
			record := link.Record(value)
			if tags, campaign := record.Labels(); len(tags)+len(campaign) > 0 && record.Revision().Compare(l.since) < 0 {
				a.publish(bucket, k, value)
			}
			return true
		}); err == nil {
			l.next, err = NextUsedBucket(a.batch, l.next)
			a.setLabelling(l)
		}
	}
	return err
}
