package cluster

import (
	"context"
	"errors"
	"fmt"

	"suodi/control/cluster/peer/peerpb"
	"suodi/control/protocol/clicks"
)

// partOfFile is how much of a file a node returns at once, in bytes.
const partOfFile = 4 << 20

// ClickFiles implements peer.Node.
func (s *peerService) ClickFiles(name string, offset uint64) (*peerpb.ClickFilesResponse, error) {
	if err := s.store.Distrusted(); err != nil {
		return nil, err
	}
	answer := &peerpb.ClickFilesResponse{}
	if s.config.Details == nil {
		return answer, nil
	}
	if name != "" {
		data, err := s.config.Details.ReadFile(name, int64(offset), partOfFile)
		answer.Data = data
		return answer, err
	}
	files, err := s.config.Details.Files()
	for _, f := range files {
		answer.Files = append(answer.Files, &peerpb.ClickFile{Name: f.Name, Day: uint32(f.Day), Clicks: f.Clicks})
	}
	return answer, err
}

// FetchClickFiles copies the clicks of days before one of which another node has more, because this one was
// stopped, is new or has lost a file.
func (n *Node) FetchClickFiles(ctx context.Context, before clicks.Day) (err error) {
	today, _ := clicks.DayOf(n.Now().UTC())
	for _, m := range n.others() {
		list, failed := n.peers.ClickFiles(ctx, m.Address, "", 0)
		if failed != nil {
			n.logger.Debug("cannot list click files", "node", m.ID, "error", failed) // it is older, or away
			continue
		}
		theirs, count := map[clicks.Day][]string{}, map[clicks.Day]uint64{}
		for _, f := range list.GetFiles() {
			day := clicks.Day(f.GetDay())
			theirs[day], count[day] = append(theirs[day], f.GetName()), count[day]+f.GetClicks()
		}
		for day, names := range theirs {
			if day < before && n.config.Details.Lacks(day, today, count[day]) {
				if failed := n.fetchDay(ctx, m.Address, day, names); failed != nil {
					err = errors.Join(err, fmt.Errorf("fetch the click files of %s from %s: %w", day, m.ID, failed))
				}
			}
		}
	}
	return err
}

func (n *Node) fetchDay(ctx context.Context, address string, day clicks.Day, names []string) error {
	files := make([][]byte, len(names))
	for i, name := range names {
		for {
			part, err := n.peers.ClickFiles(ctx, address, name, uint64(len(files[i])))
			if err != nil {
				return err
			}
			if len(part.GetData()) == 0 {
				break
			}
			files[i] = append(files[i], part.GetData()...)
		}
	}
	return n.config.Details.Replace(day, files)
}
