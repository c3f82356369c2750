package command

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Fields are the settings of a thing, by their names in the API.
type Fields map[string]any

// Amend reads the thing at a path, lets edit change its fields, and saves it, unless somebody else has changed it in
// between. A thing that does not exist yet begins without fields. The saved one is decoded into result, unless that
// is nil.
func (c *Line) Amend(
	ctx context.Context, path string, result any, edit func(Fields) (client.Change, error),
) (*client.Response, error) {
	s, err := c.Connect()
	if err != nil {
		return nil, err
	}
	fields, etag, err := s.ReadWhole(ctx, path)
	problem, isProblem := errors.AsType[*client.Problem](err)
	isUnreadable := isProblem && problem.Status == http.StatusForbidden // A token may be for writing only.
	if err != nil && !isUnreadable && !errors.Is(err, client.ErrNotFound) {
		return nil, s.Explain(err)
	}
	change, err := edit(fields)
	if err != nil {
		return nil, err
	}
	call := client.Call{Method: http.MethodPut, Path: path, Change: change, Body: fields, IfMatch: etag}
	got, err := c.Do(ctx, call, result)
	if err == nil && isUnreadable {
		c.Say("this token cannot read the earlier settings, so those that were not given have their defaults")
	}
	return got, err
}

// Take copies the values of the flags that were given. Names has the field of each flag.
func (f Fields) Take(cmd *cobra.Command, names map[string]string) {
	for flag, field := range names {
		if given := cmd.Flags().Lookup(flag); given.Changed {
			f[field] = valueOf(given.Value)
		}
	}
}

func valueOf(value pflag.Value) any {
	if list, isList := value.(pflag.SliceValue); isList {
		return usage.Words(list.GetSlice())
	}
	if value.Type() == "string" {
		return value.String()
	}
	return json.RawMessage(value.String()) // Numbers and booleans are written as in JSON.
}

// DropEmpty removes fields that are empty texts, for those of which the API takes only certain words.
func (f Fields) DropEmpty(names ...string) {
	for _, name := range names {
		if f[name] == "" {
			delete(f, name)
		}
	}
}

// Merge changes the fields as a patch of RFC 7396 does: objects are merged, and nil removes a field.
func (f Fields) Merge(patch map[string]any) {
	for name, value := range patch {
		object, isObject := value.(map[string]any)
		switch {
		case value == nil:
			delete(f, name)
		case isObject:
			had, _ := f[name].(map[string]any)
			if had == nil {
				had = map[string]any{}
			}
			Fields(had).Merge(object)
			f[name] = had
		default:
			f[name] = value
		}
	}
}
