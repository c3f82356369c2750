package filters

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/diff"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/vetting"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type versionBody struct {
	Number   int             `json:"number"`
	Hash     string          `json:"hash" doc:"SHA-256 of the module."`
	Size     int             `json:"size" doc:"Size of the module in bytes."`
	PushedAt time.Time       `json:"pushed_at"`
	PushedBy string          `json:"pushed_by" doc:"Id of the token that pushed it."`
	Manifest json.RawMessage `json:"manifest,omitempty" doc:"Manifest of the module: the facts it needs, the parameters it accepts, the meaning of its codes."`
	Source   string          `json:"source,omitempty" doc:"Rule set that it was compiled from. Lists omit rule sets over 16 KiB."`
}

// maxListedSource is the longest source that lists contain, in bytes.
const maxListedSource = 16 << 10

type listVersionsOutput struct {
	Body struct {
		Versions []versionBody `json:"versions" doc:"Versions that are kept, oldest first."`
	}
}

// VersionPath names one version of a filter.
type VersionPath struct {
	FilterPath
	Number int `path:"version" minimum:"1" maximum:"4294967295" doc:"The version's number."`
}

// text is a response that is not JSON.
type text struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

func (s *Service) registerVersions(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-filter-versions", "GET /v1/filters/{name}/versions", "filters",
		"List a filter's versions",
	), s.listVersions)
	endpoint.Register(to, endpoint.Operation(
		"get-filter-version", "GET /v1/filters/{name}/versions/{version}", "filters",
		"Show a version of a filter",
	), s.getVersion)
	source := endpoint.Operation(
		"get-filter-source", "GET /v1/filters/{name}/versions/{version}/source", "filters",
		"Show the rule set of a version",
	)
	source.Responses = endpoint.TextOf("The rule set, as it was pushed.", "application/yaml")
	endpoint.Register(to, source, s.getSource)
	compare := endpoint.Operation(
		"diff-filter", "GET /v1/filters/{name}/diff", "filters",
		"Compare two versions of a filter",
	)
	compare.Responses = endpoint.TextOf(
		"A unified diff of the rule sets, or of the manifests of modules. Empty: there are no differences.", "text/plain")
	endpoint.Register(to, compare, s.diffVersions)
}

func (s *Service) listVersions(ctx context.Context, in *FilterPath) (*listVersionsOutput, error) {
	out := &listVersionsOutput{}
	out.Body.Versions = []versionBody{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		versions, err := state.Versions(r, in.Name)
		if err != nil {
			return err
		}
		for _, v := range versions {
			shown := &version{FilterVersion: v}
			shown.source, err = vetting.SourceOf(r, v)
			if err != nil {
				return err
			}
			if len(shown.source) > maxListedSource {
				shown.source = nil
			}
			out.Body.Versions = append(out.Body.Versions, shown.show())
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(out.Body.Versions) == 0 {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no filter "+in.Name)
	}
	return out, nil
}

// version is a version with its source.
type version struct {
	*statepb.FilterVersion
	source []byte
}

func (v *version) show() versionBody {
	return versionBody{
		Number:   int(v.GetNumber()),
		Hash:     hex.EncodeToString(v.GetHash()),
		Size:     int(v.GetSize()),
		PushedAt: endpoint.Time(v.GetPushedAt()),
		PushedBy: v.GetPushedBy(),
		Manifest: v.GetManifest(),
		Source:   strings.ToValidUTF8(string(v.source), "\uFFFD"),
	}
}

// text returns the text that versions are compared by.
func (v *version) text() ([]byte, error) {
	if len(v.source) > 0 {
		return v.source, nil
	}
	manifest := v.GetManifest()
	if len(manifest) > 0 {
		var fields any
		if err := json.Unmarshal(manifest, &fields); err != nil {
			return nil, fmt.Errorf("manifest of version %d: %w", v.GetNumber(), err)
		}
		var err error
		if manifest, err = json.MarshalIndent(fields, "", "  "); err != nil {
			return nil, err
		}
	}
	return fmt.Appendf(nil, "module of %d bytes, SHA-256 %x\nmanifest %s\n", v.GetSize(), v.GetHash(), manifest), nil
}

func (s *Service) readVersion(ctx context.Context, name string, number int) (*version, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*version, error) {
		stored, err := vetting.FindVersion(r, name, uint32(number))
		if err != nil {
			return nil, err
		}
		if stored == nil {
			return nil, endpoint.Problem(http.StatusNotFound, fmt.Sprintf(
				"version %d of filter %s does not exist or is no longer kept; GET /v1/filters/%s/versions lists the versions",
				number, name, name))
		}
		source, err := vetting.SourceOf(r, stored)
		return &version{FilterVersion: stored, source: source}, err
	})
}

func (s *Service) getVersion(ctx context.Context, in *VersionPath) (*endpoint.Output[versionBody], error) {
	v, err := s.readVersion(ctx, in.Name, in.Number)
	if err != nil {
		return nil, err
	}
	return &endpoint.Output[versionBody]{Status: http.StatusOK, Body: v.show()}, nil
}

func (s *Service) getSource(ctx context.Context, in *VersionPath) (*text, error) {
	v, err := s.readVersion(ctx, in.Name, in.Number)
	if err != nil {
		return nil, err
	}
	if len(v.source) == 0 {
		return nil, endpoint.Problem(http.StatusNotFound, fmt.Sprintf(
			"version %d of filter %s was pushed as a module; its source was not uploaded", in.Number, in.Name))
	}
	return &text{ContentType: "application/yaml", Body: v.source}, nil
}

type diffInput struct {
	FilterPath
	From int `query:"from" minimum:"0" maximum:"4294967295" doc:"Number of a version; default: the active one."`
	To   int `query:"to" minimum:"0" maximum:"4294967295" doc:"Number of a version; default: the newest."`
}

func (s *Service) diffVersions(ctx context.Context, in *diffInput) (*text, error) {
	filter, err := s.readFilter(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	from, to := cmp.Or(in.From, filter.Current), cmp.Or(in.To, filter.Newest)
	if from == 0 {
		return nil, endpoint.Problem(http.StatusConflict,
			"no version of filter "+in.Name+" is active; specify the version to compare from with ?from=")
	}
	before, err := s.comparedText(ctx, in.Name, from)
	if err != nil {
		return nil, err
	}
	after, err := s.comparedText(ctx, in.Name, to)
	if err != nil {
		return nil, err
	}
	changes := diff.Diff(versionName(in.Name, from), before, versionName(in.Name, to), after)
	return &text{ContentType: "text/plain; charset=utf-8", Body: changes}, nil
}

func (s *Service) comparedText(ctx context.Context, name string, number int) ([]byte, error) {
	v, err := s.readVersion(ctx, name, number)
	if err != nil {
		return nil, err
	}
	return v.text()
}
