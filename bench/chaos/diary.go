package chaos

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"suodi/control/client"
	"suodi/control/lib/repeat"
)

// diary has what each process did, for the report of a violation.
type diary struct {
	mu    sync.Mutex
	notes map[string][]note // by host
}

type note struct {
	at   time.Time
	text string
}

// note adds a note, unless it says the same as the one before.
func (d *diary) note(host, text string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	had := d.notes[host]
	if len(had) == 0 || had[len(had)-1].text != text {
		d.notes[host] = append(had, note{time.Now(), text})
	}
}

// noteLines is how many notes of each process a report has.
const noteLines = 12

// since returns the notes from some time on, and the one before, which still held then.
func (d *diary) since(begin time.Time) (lines []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, h := range hosts {
		notes := d.notes[h.name]
		first := max(0, slices.IndexFunc(append(notes[:len(notes):len(notes)], note{at: time.Now()}), func(n note) bool { return !n.at.Before(begin) })-1)
		for _, n := range notes[max(first, len(notes)-noteLines):] {
			lines = append(lines, fmt.Sprintf("%s %s: %s", n.at.UTC().Format("15:04:05.0"), h.name, n.text))
		}
	}
	return lines
}

// observe notes how each control node sees the cluster, until ctx ends.
func (k *kit) observe(ctx context.Context) {
	for repeat.Sleep(ctx, time.Second) {
		for _, p := range k.nodes {
			s, err := k.statusOf(ctx, p.host)
			text := ""
			if err != nil {
				text = "did not respond: " + err.Error()
			} else if text = fmt.Sprintf("reports %q as the leader", s.Leader); healthyVoters(s) != len(k.nodes) {
				for _, node := range s.Nodes {
					text += "; " + describeHealth(node)
				}
			}
			if ctx.Err() == nil {
				k.diary.note(p.host, text)
			}
		}
	}
}

// describeHealth says whether a node is healthy, and what its status shows of the cause if it is not.
func describeHealth(node client.NodeStatus) string {
	switch {
	case node.Healthy:
		return fmt.Sprintf("%s: healthy, %s", node.ID, node.State)
	case node.CatchingUp:
		return fmt.Sprintf("%s: catching up, %d changes behind, heard from its leader %d ms ago",
			node.ID, node.Behind, node.ContactMS)
	default:
		return fmt.Sprintf("%s: not healthy, %s %s", node.ID, node.State, node.Error)
	}
}
