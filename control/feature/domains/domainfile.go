package domains

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/domains/domainfile"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type domainFileBody struct {
	Path     string        `json:"path" doc:"Path below the domain's root, without a leading slash."`
	Type     string        `json:"type" doc:"Content type that it is served with."`
	Size     int           `json:"size" doc:"Size in bytes."`
	Revision link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
}

func showFile(file state.DomainFile) domainFileBody {
	return domainFileBody{
		Path: file.GetPath(), Type: file.GetType(), Size: len(file.GetContent()), Revision: file.Revision,
	}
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
	get.Responses = endpoint.FileOf("The file, with the content type that the domain serves it with.",
		"application/json", "text/plain")
	get.Responses["200"].Content["application/json"].Schema = &huma.Schema{} // It may be any JSON.
	endpoint.Register(to, get, s.getFile)
	put := endpoint.Operation(
		"put-domain-file", "PUT /v1/domains/{domain}/files/{path}", "domains",
		"Upload an app association or a verification file to a domain",
	)
	put.MaxBodyBytes = domainfile.MaxAssociation + 1
	put.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, put, s.putFile)
	remove := endpoint.Operation(
		"delete-domain-file", "DELETE /v1/domains/{domain}/files/{path}", "domains",
		"Delete one of a domain's files",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteFile)
}

func (s *Service) readFiles(ctx context.Context, domain string) ([]state.DomainFile, error) {
	found, err := s.readDomain(ctx, domain)
	if err != nil {
		return nil, err
	}
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]state.DomainFile, error) {
		return state.DomainFiles(r, found.Name)
	})
}

func (s *Service) listFiles(ctx context.Context, in *DomainPath) (*listFilesOutput, error) {
	files, err := s.readFiles(ctx, in.Domain)
	if err != nil {
		return nil, err
	}
	out := &listFilesOutput{}
	out.Body.Files = []domainFileBody{}
	for _, file := range files {
		out.Body.Files = append(out.Body.Files, showFile(file))
	}
	return out, nil
}

func (s *Service) getFile(ctx context.Context, in *FilePath) (*getFileOutput, error) {
	files, err := s.readFiles(ctx, in.Domain)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		if file.GetPath() == in.Path {
			return &getFileOutput{ContentType: file.GetType(), Disposition: "attachment", Body: file.GetContent()}, nil
		}
	}
	return nil, endpoint.Problem(http.StatusNotFound, "there is no file "+in.Path+" on "+in.Domain)
}

func (s *Service) putFile(ctx context.Context, in *putFileInput) (*endpoint.ChangeResult, error) {
	name, err := link.ParseDomain(in.Domain)
	if err != nil {
		return nil, endpoint.InPath(err)
	}
	contentType, err := domainfile.Check(in.Path, in.RawBody)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent,
		"PUT /v1/domains/files", string(name), in.Path, string(in.RawBody))
	file := &feedpb.DomainFile{Path: in.Path, Type: contentType, Content: in.RawBody}
	put := &statepb.PutDomainFile{Domain: string(name), File: file}
	op := &statepb.Operation{Operation: &statepb.Operation_PutDomainFile{PutDomainFile: put}}
	return s.ChangeWithoutBody(ctx, request, op)
}

func (s *Service) deleteFile(ctx context.Context, in *deleteFileInput) (*endpoint.ChangeResult, error) {
	name, err := link.ParseDomain(in.Domain)
	if err != nil {
		return nil, endpoint.InPath(err)
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent,
		"DELETE /v1/domains/files", string(name), in.Path)
	deletion := &statepb.DeleteDomainFile{Domain: string(name), Path: in.Path}
	op := &statepb.Operation{Operation: &statepb.Operation_DeleteDomainFile{DeleteDomainFile: deletion}}
	return s.ChangeWithoutBody(ctx, request, op)
}
