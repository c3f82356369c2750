package supply

import (
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/worker"
	"suodi/edge/table"
)

// stock keeps what is made from the table's settings until these change. Nothing is made before a worker asks.
type stock struct {
	mu       sync.Mutex
	workers  map[string]*feedpb.Worker // by the hashes of their tokens; nil: not read yet
	settings map[string]*settings      // by the workers' names
	// modules says of the modules that were last in force whether workers can run them.
	modules map[string]*moduleFacts
}

func (s *stock) clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.workers, s.settings = nil, nil
}

// worker returns the one with a token, or nil.
func (s *stock) worker(links *table.Table, token string) *feedpb.Worker {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.workers == nil {
		s.workers = map[string]*feedpb.Worker{}
		links.Each(feed.BucketChain, func(key string, value []byte) bool {
			one := &feedpb.Worker{}
			if strings.HasPrefix(key, feed.WorkerKey) && proto.Unmarshal(value, one) == nil {
				s.workers[string(one.GetTokenHash())] = one
			}
			return true
		})
	}
	return s.workers[string(worker.TokenHash(token))]
}

// settingsOf returns those of a worker.
func (s *stock) settingsOf(config *Config, asker *feedpb.Worker) (*settings, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if made := s.settings[asker.GetName()]; made != nil {
		return made, nil
	}
	maker := &settingsMaker{Config: config, asker: asker, known: s.modules, modules: map[string]*moduleFacts{}}
	made, err := maker.make()
	if err != nil {
		return nil, err
	}
	if s.settings == nil {
		s.settings = map[string]*settings{}
	}
	s.settings[asker.GetName()], s.modules = made, maker.modules
	return made, nil
}
