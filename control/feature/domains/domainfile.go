package domains

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The limits of a domain's files, in bytes.
const (
	maxAssociation  = 64 << 10
	maxVerification = 4 << 10
)

// verificationNames are the names of files by which services verify the ownership of a
// domain: Tencent (MP_verify_, WW_verify_), Google, Baidu, and names of 32 hexadecimal
// digits, which payment services use.
var verificationNames = regexp.MustCompile(`^((MP|WW)_verify_[0-9A-Za-z]{1,64}\.txt|google[0-9a-z]{1,64}\.html|baidu_verify_[0-9A-Za-z-]{1,64}\.html|[0-9A-Fa-f]{32}\.txt)$`)

// checkFile validates a file of a domain and returns its content type.
func checkFile(path string, content []byte) (kind string, err error) {
	refuse := func(reason string) error {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, "content", "", reason)
	}
	most := maxAssociation
	switch {
	case path == "apple-app-site-association" || path == ".well-known/apple-app-site-association":
		kind = "application/json"
		var object map[string]any
		if json.Unmarshal(content, &object) != nil {
			return "", refuse(path + " must be a JSON object in Apple's format")
		}
	case path == ".well-known/assetlinks.json":
		kind = "application/json"
		var list []map[string]any
		if json.Unmarshal(content, &list) != nil {
			return "", refuse(path + " must be a JSON array of statements in Google's format")
		}
	case verificationNames.MatchString(path):
		// As plain text: an uploaded file must not become a page on our domain.
		kind, most = "text/plain; charset=utf-8", maxVerification
		if !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0 {
			return "", refuse("must be UTF-8 text")
		}
	default:
		return "", endpoint.FieldProblem(http.StatusUnprocessableEntity, "path", path, "is not a file that a domain can serve; it can serve apple-app-site-association and .well-known/apple-app-site-association, "+
			".well-known/assetlinks.json, MP_verify_….txt, WW_verify_….txt, google….html, baidu_verify_….html and .txt files named with 32 hexadecimal digits")
	}
	if len(content) == 0 || len(content) > most {
		return "", refuse(fmt.Sprintf("is %d bytes long; use 1 to %d bytes", len(content), most))
	}
	return kind, nil
}

type domainFileBody struct {
	Path     string        `json:"path" doc:"Path below the domain's root, without a leading slash."`
	Type     string        `json:"type" doc:"Content type that it is served with."`
	Size     int           `json:"size" doc:"Size in bytes."`
	Revision link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
}

func showFile(f state.DomainFile) domainFileBody {
	return domainFileBody{Path: f.GetPath(), Type: f.GetType(), Size: len(f.GetContent()), Revision: f.Revision}
}

type listFilesOutput struct {
	Body struct {
		Files []domainFileBody `json:"files" doc:"Sorted by path."`
	}
}

// FilePath names a file of a domain.
type FilePath struct {
	DomainPath
	Path string `path:"path" doc:"Path of the file below the root, percent-encoded: / as %2F."`
}

type putFileInput struct {
	FilePath
	endpoint.WriteInput
	RawBody []byte `contentType:"application/octet-stream"`
}

type deleteFileInput struct {
	FilePath
	endpoint.WriteInput
}

type getFileOutput struct {
	ContentType string `header:"Content-Type"`
	Disposition string `header:"Content-Disposition"`
	Body        []byte
}

func (s *Service) registerDomainFiles(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-domain-files", "GET /v1/domains/{domain}/files", "domains",
		"List the files that a domain serves",
	), s.listFiles)
	get := endpoint.Operation(
		"get-domain-file", "GET /v1/domains/{domain}/files/{path}", "domains",
		"Read one of a domain's files",
	)
	get.Responses = endpoint.FileOf("The file, with the content type that the domain serves it with.", "application/json", "text/plain")
	get.Responses["200"].Content["application/json"].Schema = &huma.Schema{} // any
	endpoint.Register(to, get, s.getFile)
	put := endpoint.Operation(
		"put-domain-file", "PUT /v1/domains/{domain}/files/{path}", "domains",
		"Upload an app association or a verification file to a domain",
	)
	put.MaxBodyBytes = maxAssociation + 1
	put.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, put, s.putFile)
	remove := endpoint.Operation(
		"delete-domain-file", "DELETE /v1/domains/{domain}/files/{path}", "domains",
		"Delete one of a domain's files",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteFile)
}

func (s *Service) files(ctx context.Context, domain string) (files []state.DomainFile, err error) {
	name, _, err := s.readDomain(ctx, domain)
	if err != nil {
		return nil, err
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		files, err = state.DomainFiles(r, string(name))
		return err
	})
	return files, err
}

func (s *Service) listFiles(ctx context.Context, in *DomainPath) (*listFilesOutput, error) {
	files, err := s.files(ctx, in.Domain)
	if err != nil {
		return nil, err
	}
	out := &listFilesOutput{}
	out.Body.Files = []domainFileBody{}
	for _, f := range files {
		out.Body.Files = append(out.Body.Files, showFile(f))
	}
	return out, nil
}

func (s *Service) getFile(ctx context.Context, in *FilePath) (*getFileOutput, error) {
	files, err := s.files(ctx, in.Domain)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		if f.GetPath() == in.Path {
			return &getFileOutput{ContentType: f.GetType(), Disposition: "attachment", Body: f.GetContent()}, nil
		}
	}
	return nil, endpoint.Problem(http.StatusNotFound, "there is no file "+in.Path+" on "+in.Domain)
}

func (s *Service) putFile(ctx context.Context, in *putFileInput) (*endpoint.ChangeResult, error) {
	name, err := link.ParseDomain(in.Domain)
	if err != nil {
		return nil, endpoint.InPath(err)
	}
	kind, err := checkFile(in.Path, in.RawBody)
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "PUT /v1/domains/files", string(name), in.Path, string(in.RawBody))
	return s.changeFile(ctx, r, &statepb.Operation{Operation: &statepb.Operation_PutDomainFile{PutDomainFile: &statepb.PutDomainFile{
		Domain: string(name), File: &feedpb.DomainFile{Path: in.Path, Type: kind, Content: in.RawBody},
	}}})
}

func (s *Service) deleteFile(ctx context.Context, in *deleteFileInput) (*endpoint.ChangeResult, error) {
	name, err := link.ParseDomain(in.Domain)
	if err != nil {
		return nil, endpoint.InPath(err)
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/domains/files", string(name), in.Path)
	return s.changeFile(ctx, r, &statepb.Operation{Operation: &statepb.Operation_DeleteDomainFile{DeleteDomainFile: &statepb.DeleteDomainFile{
		Domain: string(name), Path: in.Path,
	}}})
}

func (s *Service) changeFile(ctx context.Context, r *endpoint.Request, op *statepb.Operation) (*endpoint.ChangeResult, error) {
	_, w, err := s.Change(ctx, r, op)
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return &w, nil
}
