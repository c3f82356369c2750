package newlink

import (
	"context"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// Check returns the link that some fields describe, or what is wrong with them.
func Check(ctx context.Context, checker *catalog.Checker, fields *catalog.LinkFields) (*link.Link, error) {
	l, err := checker.NewLink(ctx, fields)
	if err != nil {
		return nil, err
	}
	return l, checker.Normalize(l, &link.Link{})
}

// Operation returns the operation that creates a link. Its outcome will name the row.
func Operation(l *link.Link, findOrCreate bool, row int) *statepb.Operation {
	create := &statepb.CreateLink{Link: state.FromLink(l), FindOrCreate: findOrCreate, Row: uint32(row)}
	return &statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: create}}
}
