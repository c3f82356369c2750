package supply

import (
	"bytes"
	"cmp"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/worker"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/answer"
	"suodi/edge/table"
	"suodi/edge/worker/message"
	"suodi/wasm/visit"
)

// Config is what a Supply works with. All fields but the logger are required.
type Config struct {
	Table      *table.Table
	Settings   *answer.Settings
	Classifier *visit.Classifier
	Countries  answer.Countries
	// Choose is site.Proxy's: it returns the servers for a request target, the best first, and the Host for them.
	Choose func(passage *answer.Passage, target string) (urls []string, host string)
	// Now returns the cluster's time.
	Now    func() time.Time
	Logger *slog.Logger // nil discards
}

// Supply serves the workers of one edge. It is safe for concurrent use.
type Supply struct {
	config   Config
	answerer *answer.Answerer
	clicks   answer.Clicks // nil: they are not counted

	journal journal
	stock   stock
	shards  shardBuilder
	reports reports
}

// New returns a Supply, which needs Use before it serves.
func New(config Config) *Supply {
	config.Logger = cmp.Or(config.Logger, slog.New(slog.DiscardHandler))
	return &Supply{config: config, shards: newShardBuilder(config.Table)}
}

// Use sets what answers the visits that are handed on, and what counts clicks.
func (s *Supply) Use(answerer *answer.Answerer, clicks answer.Clicks) {
	s.answerer, s.clicks = answerer, clicks
}

// Changed implements replica.Watcher.
func (s *Supply) Changed(delta *feedpb.Delta) {
	if hasSettings := s.journal.add(delta); hasSettings {
		s.stock.clear()
	}
}

// Replaced implements replica.Watcher.
func (s *Supply) Replaced() {
	s.journal.restart(s.config.Table.Held())
	s.stock.clear()
}

// refusal is why a worker's request is not served.
type refusal struct {
	status int
	reason string
}

var (
	notPrivate   = &refusal{http.StatusForbidden, "workers are served only over HTTPS, or on the edge's own machine"}
	unknownToken = &refusal{http.StatusUnauthorized, "the token is unknown or has been revoked"}
	otherDomain  = &refusal{http.StatusMisdirectedRequest, "the worker's token is not for this domain"}
	malformed    = &refusal{http.StatusBadRequest, "the request is malformed"}
	unavailable  = &refusal{http.StatusServiceUnavailable, "the edge cannot serve this now"}
)

// Serve implements answer.Supply.
func (s *Supply) Serve(request *answer.Request, response *answer.Response, isPrivate bool) bool {
	token, isBearer := bytes.CutPrefix(request.Header("Authorization"), []byte("Bearer "))
	if !isBearer || !bytes.HasPrefix(token, []byte(worker.TokenPrefix)) {
		return false
	}
	body, refused := []byte(nil), notPrivate
	if isPrivate {
		body, refused = s.serve(request, string(token))
	}
	if refused != nil {
		response.SetBody(refused.status, "text/plain; charset=utf-8", []byte(refused.reason+"\n"))
		return true
	}
	response.SetBody(http.StatusOK, "application/octet-stream", body)
	return true
}

func (s *Supply) serve(request *answer.Request, token string) ([]byte, *refusal) {
	// An edge without its data must not say that a token is unknown: the worker would forget what it has.
	if s.config.Settings.Routing.Load() == nil || !s.config.Table.Complete() {
		return nil, unavailable
	}
	asker := s.stock.worker(s.config.Table, token)
	if asker == nil {
		return nil, unknownToken
	}
	body := request.Body
	if request.ReadBody != nil {
		body = request.ReadBody()
	}
	switch path := string(request.Target); path {
	case message.PathChanges:
		return s.serveChanges(asker, body)
	case message.PathClicks:
		return nil, s.takeClicks(asker, body)
	case message.PathVisit:
		return s.serveVisit(asker, body)
	default:
		return s.serveShard(asker, path)
	}
}

func (s *Supply) serveChanges(asker *feedpb.Worker, body []byte) ([]byte, *refusal) {
	poll := &workerpb.Poll{}
	if message.Open(body, poll) != nil {
		return nil, malformed
	}
	changes := s.journal.since(poll, asker.GetDomains())
	changes.Time = s.config.Now().UnixNano()
	changes.Bits = bestBits(s.config.Table.Links())
	settings, err := s.stock.settingsOf(&s.config, asker)
	if err != nil {
		return nil, s.failed(err)
	}
	changes.SettingsHash = settings.hash
	if !bytes.Equal(poll.GetSettingsHash(), settings.hash) {
		changes.Settings = settings.encoded
	}
	s.reports.note(asker.GetName(), poll, changes)
	return s.seal(changes)
}

func (s *Supply) serveShard(asker *feedpb.Worker, path string) ([]byte, *refusal) {
	of, isShard := message.ParseShardPath(path)
	if !isShard || of.GetBits()+maxBitsOff < bestBits(s.config.Table.Links()) {
		return nil, malformed
	}
	settings, err := s.stock.settingsOf(&s.config, asker)
	if err != nil {
		return nil, s.failed(err)
	}
	if !settings.answered[of.GetDomain()] {
		return nil, otherDomain
	}
	// The revision is read first, so that the shard has all changes up to it.
	shard := &workerpb.Shard{Of: of, Basis: settings.basis}
	shard.ClusterId, shard.Revision = s.journal.position()
	isBuilt := s.shards.fill(shard, marker{withheld: settings.withheld, now: s.config.Now().Unix()})
	if !isBuilt || !s.config.Table.Complete() {
		return nil, unavailable
	}
	return s.seal(shard)
}

// maxClickAge is how old a worker's click may be. It keeps them while no edge answers.
const maxClickAge = 24 * time.Hour

func (s *Supply) takeClicks(asker *feedpb.Worker, body []byte) *refusal {
	batch := &workerpb.Clicks{}
	if message.Open(body, batch) != nil {
		return malformed
	}
	if s.clicks == nil {
		return nil
	}
	now := s.config.Now()
	for _, sent := range batch.GetClicks() {
		c, isValid := message.ToClick(sent)
		domain, _, _ := bytes.Cut(c.Key, []byte{0})
		isOwn := slices.Contains(asker.GetDomains(), string(domain))
		if !isValid || !isOwn || c.Time < now.Add(-maxClickAge).Unix() {
			continue
		}
		c.Time = min(c.Time, now.Unix())
		if c.Bot == visit.NotABot && s.clicks.OpensMany(&c) { // One instance of a worker sees too few to tell.
			c.Bot = visit.ManyLinks
		}
		s.clicks.Record(&c)
	}
	return nil
}

func (s *Supply) serveVisit(asker *feedpb.Worker, body []byte) ([]byte, *refusal) {
	var handed message.Visit
	if handed.Read(bytes.Clone(body)) != nil {
		return nil, malformed
	}
	domain := s.config.Settings.Routing.Load().DomainOf(answer.HostName(handed.Request.Host))
	if !handed.HasPath() || !slices.Contains(asker.GetDomains(), domain) {
		return nil, otherDomain
	}
	var response answer.Response
	handed.Answer(s.answerer, &response)
	pool := s.choosePool(&handed.Request, &response)
	return message.AppendResponse(nil, &handed, &response, pool), nil
}

// choosePool returns the servers to which a worker is to pass a request; nil if it is answered, or has to be refused.
func (s *Supply) choosePool(request *answer.Request, response *answer.Response) *feedpb.Pool {
	passage := &response.Passage
	if passage.Site == nil {
		return nil
	}
	urls, host := s.config.Choose(passage, string(request.Target))
	if len(urls) == 0 {
		s.answerer.ShowNotPassed(request, response, http.StatusBadRequest)
		return nil
	}
	if host == passage.Host {
		host = ""
	}
	return &feedpb.Pool{Urls: urls, Host: host}
}

func (s *Supply) seal(m proto.Message) ([]byte, *refusal) {
	sealed, err := message.Seal(nil, m)
	if err != nil {
		return nil, s.failed(err)
	}
	return sealed, nil
}

func (s *Supply) failed(err error) *refusal {
	s.config.Logger.Error("cannot supply a worker", "error", err)
	return unavailable
}

// Reports returns what is known of the workers that have asked, sorted by name.
func (s *Supply) Reports() []*feedpb.WorkerReport { return s.reports.all() }

// reports are those about workers.
type reports struct {
	mu     sync.Mutex
	byName map[string]*feedpb.WorkerReport
}

// maxVersion is how much of a worker's version is reported, in bytes.
const maxVersion = 64

func (r *reports) note(name string, poll *workerpb.Poll, changes *workerpb.Changes) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byName == nil {
		r.byName = map[string]*feedpb.WorkerReport{}
	}
	before := r.byName[name]
	version := []byte(poll.GetVersion())
	r.byName[name] = &feedpb.WorkerReport{
		Name:     name,
		Version:  string(bytes.ToValidUTF8(version[:min(len(version), maxVersion)], nil)),
		Visits:   before.GetVisits() + poll.GetVisits(),
		HandedOn: before.GetHandedOn() + poll.GetHandedOn(),
		AskedAt:  changes.GetTime(),
		Revision: changes.GetRevision(),
	}
	if poll.GetKnowsPools() {
		r.byName[name].Level = uint32(feed.LevelPools)
	}
}

func (r *reports) all() (all []*feedpb.WorkerReport) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, report := range r.byName {
		all = append(all, report) // They are replaced, never changed.
	}
	slices.SortFunc(all, func(a, b *feedpb.WorkerReport) int { return cmp.Compare(a.GetName(), b.GetName()) })
	return all
}
