package links

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"sync"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/validation"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/newlink"
	"suodi/control/lib/shape"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
)

// BatchRow is a link of a batch. A row that cannot be decoded fails alone, not the whole batch.
type BatchRow struct {
	NewLink
	// Err says why the row could not be decoded; RowProblem makes a problem of it.
	Err error

	size int    // see newlink.RowSize
	raw  []byte // the row as sent, which tells templates and kinds what it leaves out
}

// UnmarshalJSON decodes a row. It never fails, but sets Err.
func (r *BatchRow) UnmarshalJSON(data []byte) error {
	r.Err = r.decode(data)
	r.size = newlink.RowSize(len(data), &r.LinkFields)
	if r.Err == nil {
		r.raw = bytes.Clone(data)
	}
	return nil
}

func (r *BatchRow) decode(data []byte) error {
	if err := shape.CheckJSON(data, shape.MaxValues); err != nil {
		return err
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&r.NewLink); err != nil {
		return err
	}
	return checkFieldNames(data)
}

// Schema declares a row as just an object: its fields are checked row by row.
func (BatchRow) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Description: "A link as in the body of POST /v1/links."}
}

// unknownFieldError names a field that links do not have.
type unknownFieldError string

func (e unknownFieldError) Error() string { return string(e) + " is not a field of a link" }

// rowSchema is the schema of the body of POST /v1/links, and the registry of its types.
var rowSchema = sync.OnceValues(func() (huma.Registry, *huma.Schema) {
	registry := huma.NewMapRegistry("#/components/schemas/", huma.DefaultSchemaNamer)
	return registry, huma.SchemaFromType(registry, reflect.TypeFor[NewLink]())
})

// checkFieldNames refuses field names that differ in case, which encoding/json accepts: two of them could set the same
// field.
func checkFieldNames(data []byte) error {
	var row any
	if err := json.Unmarshal(data, &row); err != nil {
		return err
	}
	registry, schema := rowSchema()
	result := &huma.ValidateResult{}
	huma.Validate(registry, schema, huma.NewPathBuffer(nil, 0), huma.ModeWriteToServer, row, result)
	for _, err := range result.Errors {
		detail, ok := errors.AsType[*huma.ErrorDetail](err)
		if ok && detail.Message == validation.MsgUnexpectedProperty {
			return unknownFieldError(detail.Location)
		}
	}
	return nil
}

// RowProblem returns the problem for a row that could not be decoded.
func RowProblem(err error) *huma.ErrorModel {
	if mistyped, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && mistyped.Field == "" {
		return endpoint.Problem(http.StatusUnprocessableEntity,
			"the row must be an object; its type is "+mistyped.Value)
	}
	if unknown, ok := errors.AsType[unknownFieldError](err); ok {
		field := endpoint.ShortenedLocation(string(unknown))
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, field, "", "is not a field of a link")
	}
	if fieldErr, ok := errors.AsType[*link.FieldError](catalog.DecodeError(err)); ok {
		return endpoint.FromError(fieldErr)
	}
	return endpoint.Problem(http.StatusUnprocessableEntity, "the row is not a link: "+err.Error())
}
