package campaigns

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/subtle"
	"errors"
	"io"
	"net/http"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/link"
)

const (
	// pageCacheTime is for how long a shared page's results are kept in memory: however many people open it, they are
	// read once in that time.
	pageCacheTime = time.Minute
	// maxCachedPages is how many pages' results are kept.
	maxCachedPages = 200
)

// errNoShare is the same for pages that have ended and for those that never were.
var errNoShare = endpoint.Problem(http.StatusNotFound, "this page does not exist or is no longer shared")

type readShareInput struct {
	Body struct {
		Key      string `json:"key" maxLength:"200" doc:"The part of the page's address after the #."`
		Password string `json:"password,omitempty" maxLength:"256"`
	}
}

// sharedResults are what somebody sees who has the address of a shared page.
type sharedResults struct {
	From    string            `json:"from" doc:"Who is sharing them: the name on the domain's pages."`
	Until   *time.Time        `json:"until,omitempty"`
	Results *campaign.Results `json:"results"`
}

// pageCache keeps the results of shared pages.
type pageCache struct {
	mu    sync.Mutex
	pages map[pageKey]*cachedPage
}

// pageKey has the language, because results have names in only one.
type pageKey struct {
	name    string
	chinese bool
}

type cachedPage struct {
	mu       sync.Mutex // held while results are read, so that others wait for them
	readAt   time.Time
	revision link.Revision // of the share
	packed   []byte        // the results as JSON, by gzip: many slow phones may receive these same bytes at once
}

func (c *pageCache) entry(key pageKey) *cachedPage {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pages == nil || len(c.pages) >= maxCachedPages {
		c.pages = map[pageKey]*cachedPage{}
	}
	if c.pages[key] == nil {
		c.pages[key] = &cachedPage{}
	}
	return c.pages[key]
}

func (s *Service) registerSharedPages(to *endpoint.Operations) {
	read := endpoint.Operation(
		"read-share", "POST /v1/shares/read", "shares",
		"Read shared results, with the key from the page's address",
	)
	if to.Framework != nil {
		schema := to.Framework.OpenAPI().Components.Schemas.Schema(reflect.TypeFor[sharedResults](), true, "")
		read.Responses = endpoint.ContentOf("OK", *schema, []string{"application/json"})
	}
	endpoint.Register(to, read, s.readShare)
}

func (s *Service) readShare(ctx context.Context, in *readShareInput) (*huma.StreamResponse, error) {
	name, secret, _ := strings.Cut(in.Body.Key, ".")
	share, err := s.latestShare(ctx, name)
	if err != nil {
		return nil, err
	}
	if share == nil || subtle.ConstantTimeCompare([]byte(secret), []byte(share.GetSecret())) != 1 {
		return nil, errNoShare
	}
	if share.Replaced || hasExpired(share.Share, s.Now()) {
		return nil, errNoShare
	}
	if share.Orphaned {
		return nil, endpoint.ErrPausedPage
	}
	if err := s.unlockShare(ctx, share.Share, in.Body.Password); err != nil {
		return nil, err
	}
	packed, err := s.packedResults(ctx, share)
	if err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(answer huma.Context) { sendPacked(answer, packed) }}, nil
}

// packedResults returns a page's results from the cache, unless they are too old or the page has changed.
func (s *Service) packedResults(ctx context.Context, share *shareStatus) ([]byte, error) {
	page := s.pages.entry(pageKey{share.GetName(), endpoint.CallerOf(ctx).ReadsChinese()})
	page.mu.Lock()
	defer page.mu.Unlock()
	if s.Now().Sub(page.readAt) < pageCacheTime && page.revision == share.Revision {
		return page.packed, nil
	}
	results, err := s.sharedResults(ctx, share)
	if err != nil {
		return nil, err
	}
	packed, err := pack(results)
	if err != nil {
		return nil, err
	}
	page.packed = packed
	page.readAt = s.Now()
	page.revision = share.Revision
	return packed, nil
}

// sharedResults returns a page's results, without what its readers are not to see.
func (s *Service) sharedResults(ctx context.Context, share *shareStatus) (*sharedResults, error) {
	viewer := question.Viewer{Grant: auth.Viewing(share.Links), Given: share.GetCampaign()}
	results, err := s.resultsOf(ctx, viewer, filterOf(share.SharedPage))
	if err != nil {
		return nil, err
	}
	view, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	domain := view.Default
	if len(results.Links) > 0 {
		domain = link.Domain(results.Links[0].Domain)
	}
	results.Share()
	if share.GetHideValues() {
		results.HideValues()
	}
	sender := cmp.Or(view.Domains[domain].GetPageName(), string(domain))
	return &sharedResults{From: sender, Until: share.until(), Results: results}, nil
}

// pack returns results as JSON, compressed by gzip.
func pack(results *sharedResults) ([]byte, error) {
	var packed bytes.Buffer
	compressor := gzip.NewWriter(&packed)
	err := errors.Join(huma.DefaultJSONFormat.Marshal(compressor, results), compressor.Close())
	return packed.Bytes(), err
}

// sendPacked answers with what pack has made, unpacked for a client that does not accept gzip. The only thing that can
// go wrong is that the client has disconnected.
func sendPacked(answer huma.Context, packed []byte) {
	answer.SetHeader("Content-Type", "application/json")
	if strings.Contains(answer.Header("Accept-Encoding"), "gzip") {
		answer.SetHeader("Content-Encoding", "gzip")
		_, _ = answer.BodyWriter().Write(packed)
		return
	}
	if text, err := gzip.NewReader(bytes.NewReader(packed)); err == nil {
		_, _ = io.Copy(answer.BodyWriter(), text)
	}
}
