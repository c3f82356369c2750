package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"suodi/control/state/statepb"
)

// change is the effect of an operation on the entity it touches.
type change struct {
	before, after snapshot
	outcome       *statepb.Outcome
}

// fields names the fields whose values have changed.
func (c change) fields() []string { return changes(c.before.message, c.after.message) }

// Summaries name the changed fields, and show values only if they are not secret.

func changedFields(_ *statepb.Operation, c change) string { return strings.Join(c.fields(), ", ") }

func updateSummary(op *statepb.Operation, c change) string {
	changed := c.fields()
	s := strings.Join(changed, ", ")
	if slices.Contains(changed, "url") {
		s += "; to " + hostOf(op.GetUpdateLink().GetLink().GetUrl())
	}
	return s
}

func deletionSummary(op *statepb.Operation, _ change) string {
	switch {
	case op.GetDeleteLink().GetRelease():
		return "slug freed"
	case op.GetDeleteLink().GetPurge():
		return "purged"
	}
	return "to the trash"
}

func chainSummary(op *statepb.Operation, _ change) string {
	var names []string
	for _, p := range op.GetPutChain().GetPlaces() {
		names = append(names, p.GetFilter())
	}
	return strings.Join(names, ", ")
}

func blocklistSummary(op *statepb.Operation, c change) string {
	what := c.fields()
	notes := op.GetEditBlocklist().GetNotes()
	for _, note := range notes[:min(3, len(notes))] {
		entry := cmp.Or(note.GetText(), string(note.GetEntry()))
		if strings.Contains(entry, "://") {
			entry = hostOf(entry)
		}
		what = append(what, "added "+entry)
	}
	return strings.Join(what, ", ")
}

// hostOf returns the scheme and host of a URL, without its path and query, which may contain
// private data. It does not use package url, whose parsing may change between releases: nodes of
// two versions must apply a command alike.
func hostOf(address string) string {
	if strings.HasPrefix(address, "/") {
		return "a path"
	}
	scheme, rest, _ := strings.Cut(address, "://")
	host := rest
	if i := strings.IndexAny(rest, "/?#"); i >= 0 {
		host = rest[:i]
	}
	return scheme + "://" + host[strings.LastIndexByte(host, '@')+1:]
}

func filterSummary(_ *statepb.Operation, c change) string {
	f := c.outcome.GetFilter()
	if f == nil {
		return ""
	}
	s := fmt.Sprintf("version %d in force", f.GetCurrent())
	if f.GetCurrent() == 0 {
		s = "none in force"
	}
	if c := f.GetCanary(); c != nil {
		s += fmt.Sprintf(", %d on trial", c.GetVersion())
	}
	if f.GetStaged() != 0 {
		s += fmt.Sprintf(", %d staged", f.GetStaged())
	}
	return s
}

// tokenSummary leaves out what users call their tokens, which may be forgotten with them.
func tokenSummary(op *statepb.Operation, _ change) string {
	t := op.GetPutToken().GetToken()
	s := cmp.Or(strings.Join(t.GetScopes(), " "), "admin")
	if t.GetUser() == "" {
		s = t.GetName() + ": " + s
	}
	if len(t.GetDomains()) > 0 {
		s += " within " + strings.Join(t.GetDomains(), " ")
	}
	return s
}

// stamps are fields that change with every update.
var stamps = []protoreflect.Name{"updated_at", "created_at", "created_by", "id"}

// changes names the fields in which two messages of the same type differ, in the order of their
// declaration. The audit log contains these names, so existing fields must keep their names and
// order.
func changes(before, after proto.Message) (names []string) {
	if after == nil {
		return nil
	}
	is := after.ProtoReflect()
	was := is.Type().Zero()
	if before != nil {
		was = before.ProtoReflect()
	}
	fields := is.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		if slices.Contains(stamps, field.Name()) {
			continue
		}
		if was.Has(field) != is.Has(field) || !was.Get(field).Equal(is.Get(field)) {
			names = append(names, string(field.Name()))
		}
	}
	return names
}
