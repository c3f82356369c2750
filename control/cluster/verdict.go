package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"suodi/control/lib/durable"
	"suodi/raftstore"
)

// ErrDiverged says that a majority of the voters has another state than this node.
var ErrDiverged = errors.New("its state differs from the majority's")

// agreement is how a node's state compares with the voters'.
type agreement string

const (
	unproven agreement = ""         // too few voters gave a digest
	agreed   agreement = "agreed"   // a majority has this node's state
	diverged agreement = "diverged" // a majority has another
	disputed agreement = "disputed" // there are several, and none has a majority
)

// verdict is what a comparison found out about this node.
type verdict struct {
	Agreement agreement `json:"agreement"`
	Index     uint64    `json:"index"`  // of the entry at which the states were compared
	From      []byte    `json:"from"`   // the key at which the compared stretch begins
	Others    []string  `json:"others"` // the voters that have another state
}

// judge returns the verdict on the node self. Only voters count: the others have their state from one of them.
func judge(self string, members []raftstore.Member, found digests) verdict {
	v := verdict{Index: found.own.GetIndex()}
	if found.own == nil {
		return v
	}
	voters, votes := 0, map[uint64]int{}
	for _, m := range members {
		if !m.Voter {
			continue
		}
		voters++
		digest := found.byNode[m.ID]
		if m.ID == self {
			digest = found.own
		}
		if digest == nil {
			continue
		}
		votes[digest.GetHash()]++
		if digest.GetHash() != found.own.GetHash() {
			v.Others = append(v.Others, m.ID)
		}
	}
	if len(v.Others) > 0 {
		v.Agreement = disputed
	}
	for hash, count := range votes {
		switch {
		case count <= voters/2:
		case hash == found.own.GetHash():
			v.Agreement = agreed
		default:
			v.Agreement = diverged
		}
	}
	return v
}

// divergence returns an ErrDiverged that says what to do, or nil if the node has not diverged.
func (v *verdict) divergence(self string) error {
	if v.Agreement != diverged {
		return nil
	}
	return fmt.Errorf("%w (%s, at change %d), so node %s serves nothing: check its disk and memory, run `suodi cluster remove %s` at another node, and let a new node join with an empty data folder and a different --node-id",
		ErrDiverged, strings.Join(v.Others, ", "), v.Index, self, self)
}

// dispute says that there is no majority for either side; empty if that is not so.
func (v *verdict) dispute() string {
	if v.Agreement != disputed {
		return ""
	}
	return fmt.Sprintf("its state differs from that of %s (at change %d), and there is no majority for either side: bring the missing voters back, or see /manual/damage",
		strings.Join(v.Others, ", "), v.Index)
}

// verdictFileName is the file that keeps a node from serving after a restart while its state is known to differ, or
// makes it compare the same keys again. It is absent while the node agrees with a majority.
const verdictFileName = "diverged.json"

// readVerdict returns the saved verdict; zero: there is none.
func readVerdict(dir string) (v verdict, err error) {
	data, err := os.ReadFile(filepath.Join(dir, verdictFileName))
	if errors.Is(err, fs.ErrNotExist) {
		return v, nil
	}
	if err != nil {
		return v, err
	}
	if json.Unmarshal(data, &v) != nil || v.Agreement != disputed {
		v.Agreement = diverged // That the file exists is reason enough to wait for a comparison.
	}
	return v, nil
}

func (v *verdict) save(dir string) error {
	path := filepath.Join(dir, verdictFileName)
	if v.Agreement == agreed {
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return durable.WriteFile(path, append(data, '\n'), 0o600)
}
