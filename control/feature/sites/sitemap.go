package sites

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/sites/sitemap"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

const (
	// maxSitemapBytes is the size of the largest upload, and sitemapTimeout how long it may take to arrive.
	maxSitemapBytes = 64 << 20
	sitemapTimeout  = 5 * time.Minute
)

// sitemapBody is the sitemap that was handed in for a site.
type sitemapBody struct {
	Pages int       `json:"pages" doc:"Number of its paths."`
	At    time.Time `json:"at" doc:"When it was handed in."`
}

func showSitemap(stored *statepb.Sitemap) *sitemapBody {
	if stored == nil {
		return nil
	}
	return &sitemapBody{Pages: int(stored.GetPages()), At: time.Unix(0, stored.GetAt()).UTC().Truncate(time.Second)}
}

type putSitemapInput struct {
	SitePath
	RawBody []byte `contentType:"application/octet-stream"`
}

type putSitemapOutput struct {
	Body struct {
		Pages   int    `json:"pages" doc:"Number of paths that were stored."`
		Skipped int    `json:"skipped" doc:"Number of addresses that are on other hosts, have a query, or are invalid."`
		Host    string `json:"host,omitempty" doc:"The other host that all addresses are on, as on a site in preparation. Their paths were stored."`
	}
}

type deleteSitemapInput struct {
	SitePath
	endpoint.WriteInput
}

func (s *Service) registerSitemaps(to *endpoint.Operations) {
	put := endpoint.Operation(
		"put-sitemap", "PUT /v1/sites/{domain}/sitemap", "sites",
		"Hand in the sitemap of a site's new pages, for suggestions",
	)
	put.Description = "Replaces the earlier one. The body is XML, or text with an address on each line, and may be gzipped. Several sitemaps may follow each other, and must if there is an index among them: nothing is fetched. At most 500,000 addresses, 64 MiB as it is sent, and 512 MiB unpacked."
	put.MaxBodyBytes, put.BodyReadTimeout = maxSitemapBytes, sitemapTimeout
	endpoint.Register(to, put, s.putSitemap)
	remove := endpoint.Operation(
		"delete-sitemap", "DELETE /v1/sites/{domain}/sitemap", "sites",
		"Delete the sitemap that was handed in",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteSitemap)
}

func (s *Service) putSitemap(ctx context.Context, in *putSitemapInput) (*putSitemapOutput, error) {
	site, err := s.ownSite(ctx, in.SitePath)
	if err != nil {
		return nil, err
	}
	done, err := s.takeTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	var list sitemap.List
	contents, err := sitemap.Read(ctx, bytes.NewReader(in.RawBody), &list)
	if err != nil {
		return nil, err
	}
	if named, sent := len(contents.Listed), contents.Documents-1; named > sent {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf(
			"the index names %d sitemaps, but %d came with it; hand in all of their files together", named, sent))
	}
	selection, err := list.Of(string(site))
	if err != nil {
		return nil, err
	}
	pages, skipped := sitemap.Pages(selection.Targets)
	if len(pages) == 0 {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "the file has no address without a query")
	}
	out := &putSitemapOutput{}
	out.Body.Pages, out.Body.Skipped, out.Body.Host = len(pages), skipped+selection.Skipped, selection.Host
	return out, s.storeSitemap(ctx, site, pages)
}

// storeSitemap stores the parts of a sitemap, and then puts it in force. Until then the earlier one is.
func (s *Service) storeSitemap(ctx context.Context, site link.Domain, pages []string) error {
	parts, err := sitemap.Pack(pages)
	if err != nil {
		return err
	}
	id := 1 + rand.Uint64N(math.MaxInt64)
	for i, data := range parts {
		part := &statepb.PutSitemapPart{Domain: string(site), Id: id, Part: uint32(i), Data: data}
		op := &statepb.Operation{Operation: &statepb.Operation_PutSitemapPart{PutSitemapPart: part}}
		if err := s.apply(ctx, op); err != nil {
			return err
		}
	}
	whole := &statepb.Sitemap{Id: id, Parts: uint32(len(parts)), Pages: uint32(len(pages))}
	put := &statepb.PutSitemap{Domain: string(site), Sitemap: whole}
	return s.apply(ctx, &statepb.Operation{Operation: &statepb.Operation_PutSitemap{PutSitemap: put}})
}

func (s *Service) deleteSitemap(ctx context.Context, in *deleteSitemapInput) (*endpoint.ChangeResult, error) {
	site, err := s.ownSite(ctx, in.SitePath)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/sites/sitemap", string(site))
	deletion := &statepb.DeleteSitemap{Domain: string(site)}
	op := &statepb.Operation{Operation: &statepb.Operation_DeleteSitemap{DeleteSitemap: deletion}}
	return s.ChangeWithoutBody(ctx, request, op)
}
