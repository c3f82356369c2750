package apply

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"suodi/control/client"
	"suodi/control/protocol/link"
)

// apiDescription is the part of the OpenAPI document that tells which fields
// requests have.
type apiDescription struct {
	Paths map[string]map[string]struct {
		OperationID string `json:"operationId"`
		Parameters  []struct{ Name string }
		RequestBody struct {
			Content map[string]struct {
				Schema struct {
					Ref string `json:"$ref"`
				}
			}
		} `json:"requestBody"`
	}
	Components struct {
		Schemas map[string]struct{ Properties map[string]any }
	}
}

// fieldsOf returns the fields of an operation's request, none when it is unknown.
func (d *apiDescription) fieldsOf(operation string) []string {
	for _, methods := range d.Paths {
		for _, o := range methods {
			if o.OperationID == operation {
				schema := path.Base(o.RequestBody.Content["application/json"].Schema.Ref)
				return slices.Sorted(maps.Keys(d.Components.Schemas[schema].Properties))
			}
		}
	}
	return nil
}

// tries reports whether an operation can be asked whether it would accept a request. Older control planes
// would carry it out.
func (d *apiDescription) tries(operation string) bool {
	return d.hasParameter(operation, client.DryRunHeader)
}

// hasParameter reports whether the control plane has an operation, and that has a parameter.
func (d *apiDescription) hasParameter(operation, parameter string) bool {
	for _, methods := range d.Paths {
		for _, o := range methods {
			if o.OperationID == operation {
				return slices.Contains(o.Parameters, struct{ Name string }{parameter})
			}
		}
	}
	return false
}

// unknownField returns the error for a change's first field that the API does not know, nil if it knows all.
func (a *applying) unknownField(c *change) error {
	known := a.api.fieldsOf(c.declared.kind.made)
	for _, field := range slices.Sorted(maps.Keys(c.declared.fields)) {
		if len(known) == 0 || slices.Contains(known, field) {
			continue
		}
		return fmt.Errorf("%s: %s: %w", c.Place, c.Thing, noField(field, known))
	}
	return nil
}

func noField(field string, known []string) error {
	err := fmt.Errorf("there is no field %q", field)
	if near := link.Nearest(field, known); near != "" {
		err = fmt.Errorf("%w; did you mean %s?", err, near)
	}
	return err
}
