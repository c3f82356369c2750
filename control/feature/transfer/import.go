package transfer

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

type importInput struct {
	ID         string   `query:"id" pattern:"^[a-z0-9-]{8,64}$" patternDescription:"8 to 64 lower-case letters, digits and hyphens" doc:"Id of the import, for following its progress and resuming it; generated if left out."`
	Format     string   `query:"format" doc:"Format of the file; default: detected."`
	Name       string   `query:"name" maxLength:"200" doc:"Name of the file, for display and to detect its format."`
	Domain     []string `query:"domain,explode" doc:"Domain for all links; or OLD=NEW, to create the links of one domain on another. Default: the domain in the row, if any, otherwise the default domain."`
	Map        []string `query:"map,explode" doc:"Field that a column contains, as COLUMN=FIELD; use - as the field to ignore the column."`
	Columns    bool     `query:"columns" doc:"With dry_run: if it is not clear what the columns contain, return them with the status failed instead of an error."`
	Delimiter  string   `query:"delimiter" maxLength:"3" doc:"Column separator: one character, or tab."`
	Encoding   string   `query:"encoding" maxLength:"20" doc:"Encoding of a text file that is not UTF-8, such as GB18030, Big5, Shift_JIS or Windows-1252; default: detected."`
	Site       string   `query:"site" maxLength:"300" doc:"Site for destinations without a scheme and a host, such as https://www.example.com; if left out, they stay on a domain that has an origin, and are rejected elsewhere."`
	OnConflict string   `query:"on_conflict" enum:"fail,skip,update" default:"fail" doc:"What to do if a row's link already exists and differs: fail the row, skip it, or update the link. Fields without a column in the file are not updated."`
	Template   string   `query:"template" doc:"Name of a link template, which supplies the fields that are missing or empty in a row."`
	Tag        []string `query:"tag,explode" maxItems:"20" doc:"Tag that new links get in addition to those in their rows."`
	DryRun     bool     `query:"dry_run" doc:"Report what would change, without changing anything."`
	Compare    string   `query:"compare" maxLength:"300" doc:"With dry_run: the service that the links come from, such as https://bit.ly. Each link is requested from that service and from an edge, and the destinations are compared. This takes a tenth of a second per link, and edges do not count the clicks. The first links in the file must exist on that service. If the destinations match, the row counts as unchanged; if they differ, as failed, with both responses; and if the link does not exist here, as skipped."`
	Hash       string   `query:"hash" pattern:"^[0-9a-f]{64}$" patternDescription:"SHA-256 in hexadecimal" doc:"SHA-256 of the file: an import that stopped can be resumed with the same id, hash and parameters."`

	body   *uploadedFile
	length int64
}

// Resolve implements huma.Resolver to read the body as a stream, which a field cannot.
func (in *importInput) Resolve(ctx huma.Context) []error {
	r, w := humago.Unwrap(ctx)
	in.body = &uploadedFile{from: r.Body, control: http.NewResponseController(w), stall: maxStall}
	in.length = max(0, r.ContentLength)
	return nil
}

func (s *Service) registerImports(to *endpoint.Operations) {
	create := endpoint.Operation(
		"import-links", "POST /v1/imports", "links",
		"Import links from a file",
	)
	create.Description = "The body is the file, in one of these formats: " + strings.Join(formatNames(), ", ") +
		". It can be any size, because rows are imported while it is uploaded. The response is sent when all rows have been imported; meanwhile GET /v1/imports/{id}/events shows the progress, and DELETE cancels it. " +
		"If some rows fail, the others are still imported. To resume an import that stopped, repeat the request: rows already imported are skipped, and each is counted once. " +
		"Of a server's redirects, those that links cannot represent become a rule set for their domain, if the token may push filters. " +
		"Importing a file again changes nothing with on_conflict=skip or update, or if the rows match their links."
	create.RequestBody = &huma.RequestBody{Required: true, Content: map[string]*huma.MediaType{
		"application/x-ndjson":     {Schema: &huma.Schema{Type: "string"}},
		"text/csv":                 {Schema: &huma.Schema{Type: "string"}},
		"application/octet-stream": {Schema: &huma.Schema{Type: "string", Format: "binary"}},
	}}
	create.MaxBodyBytes = 0 // The handler reads the file itself, as a stream.
	endpoint.Register(to, create, s.importFile)
	s.registerImportViews(to)
}

func formatNames() (names []string) {
	for _, format := range exchange.Formats() {
		names = append(names, string(format))
	}
	return names
}

// conflicts are the values of on_conflict. That for fail is the zero value.
var conflicts = map[string]statepb.Conflict{
	"skip":   statepb.Conflict_CONFLICT_SKIP,
	"update": statepb.Conflict_CONFLICT_UPDATE,
}

func (s *Service) importFile(ctx context.Context, in *importInput) (*importOutput, error) {
	job, err := s.runImport(ctx, in)
	if err == nil {
		return s.answerImport(ctx, job)
	}
	_, _ = io.CopyN(io.Discard, in.body, MaxDrain) // If this fails, the client only misses the answer.
	unclear, isUnclear := errors.AsType[*exchange.ColumnsError](err)
	if !isUnclear || !in.Columns || !in.DryRun {
		return nil, err
	}
	return &importOutput{Body: importJob{
		ID:      in.ID,
		Status:  importStatuses[statepb.ImportStatus_IMPORT_STATUS_FAILED],
		DryRun:  true,
		Reason:  endpoint.ToReader(ctx, err.Error()),
		Columns: unclear.Columns,
	}}, nil
}

func (s *Service) runImport(ctx context.Context, in *importInput) (*bulk.Job, error) {
	options, err := in.options()
	if err != nil {
		return nil, err
	}
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	if in.ID == "" {
		in.ID = newJobID()
	}
	task := bulk.Import{
		ID:         in.ID,
		Actor:      endpoint.Actor(ctx),
		Links:      checker,
		File:       in.body,
		Size:       uint64(in.length),
		Hash:       in.Hash,
		Options:    options,
		Parameters: in.parameters(),
		Conflict:   conflicts[in.OnConflict],
		DryRun:     in.DryRun,
		Tags:       in.Tag,
	}
	if in.Compare != "" {
		comparison, done, err := s.comparison(ctx, in, checker.View)
		if err != nil {
			return nil, err
		}
		defer done()
		task.Compare = comparison
	}
	if in.Template != "" {
		task.Template, err = s.links.TemplateOf(ctx, in.Template)
		if err != nil {
			return nil, err
		}
		task.Parameters = append(task.Parameters, []string{in.Template})
	}
	s.takeRules(ctx, &task)
	return s.bulk.Import(ctx, task)
}

// newJobID returns an id for an import or an edit.
func newJobID() string { return strings.ToLower(rand.Text()) }

// parameters are those that must be the same when an import is resumed.
func (in *importInput) parameters() [][]string {
	all := [][]string{{in.OnConflict, in.Delimiter}, in.Domain, in.Map}
	if in.Encoding != "" || in.Site != "" {
		all[0] = append(all[0], in.Encoding, in.Site)
	}
	if len(in.Tag) > 0 {
		all = append(all, in.Tag)
	}
	return all
}

// options returns how to read the file.
func (in *importInput) options() (exchange.Options, error) {
	arguments := exchange.Arguments{
		Format:    in.Format,
		Name:      in.Name,
		Map:       in.Map,
		Domain:    in.Domain,
		Delimiter: in.Delimiter,
		Encoding:  in.Encoding,
		Site:      in.Site,
	}
	options, err := arguments.Options()
	if _, namesField := errors.AsType[*link.FieldError](err); err != nil && !namesField {
		return options, endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	}
	return options, err
}
