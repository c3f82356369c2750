package state_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"suodi/control/state"
	"suodi/control/state/statepb"
)

// harmless are fields that nodes of cluster version 3 preserve as unknown fields, and that do not
// affect how they apply an operation.
var harmless = map[string]string{
	"suodi.state.v1.Token.16":      "sessions, which only the API uses",
	"suodi.state.v1.Token.1101":    "which admin tokens it succeeds, which is only asked by what needs a later version",
	"suodi.state.v1.Session.1":     "the same",
	"suodi.state.v1.Session.2":     "the same",
	"suodi.state.v1.Session.3":     "the same",
	"suodi.state.v1.EventLink.5":   "events about clicks, which do not exist before clicks are counted",
	"suodi.state.v1.EventLink.6":   "the same",
	"suodi.state.v1.Link.63":       "never proposed: set by the state for the placeholder of an alias",
	"suodi.state.v1.Link.65":       "only used with placeholders, which require a version",
	"suodi.feed.v1.LeaseClaim.3":   "ignored until version 6 is in force",
	"suodi.feed.v1.LeaseClaim.610": "ignored until version 7 is in force",
}

// A node ignores unknown fields within an operation, and then its state differs from that of nodes
// that know them. So fields may only be proposed if a later cluster version is in force, unless
// they are in the file, which lists those that nodes know from cluster version 3 on. Never add to
// the file.
func TestReplicatedFields(t *testing.T) {
	file, err := os.ReadFile("testdata/fields-of-version-3")
	check(t, err)
	known := strings.Fields(string(file))
	required := map[string]uint32{} // by field: the lowest version of all operations that have it
	eachReplicated(nil, (&statepb.Command{}).ProtoReflect().Descriptor(), func(path []protoreflect.FieldDescriptor) {
		f := path[len(path)-1]
		name := fmt.Sprintf("%s.%d", f.ContainingMessage().FullName(), f.Number())
		needs := state.RequiredVersion(commandWith(path))
		if least, ok := required[name]; !ok || needs < least {
			required[name] = needs
		}
	})
	for _, name := range known {
		if _, ok := required[name]; !ok {
			t.Errorf("%s was removed: entries and backups that contain it can no longer be read", name)
		}
	}
	for name, version := range required {
		if version <= 3 && harmless[name] == "" && !slices.Contains(known, name) {
			t.Errorf("%s is proposed to clusters of version %d, whose nodes may not know it: set the version that it requires in the row of its operation", name, version)
		}
	}
}

// eachReplicated calls see with the paths to all fields below a message, without recursion into the
// same message.
func eachReplicated(way []protoreflect.FieldDescriptor, message protoreflect.MessageDescriptor, see func(path []protoreflect.FieldDescriptor)) {
	if slices.ContainsFunc(way, func(f protoreflect.FieldDescriptor) bool { return f.ContainingMessage() == message }) {
		return
	}
	for i := range message.Fields().Len() {
		f := message.Fields().Get(i)
		path := append(slices.Clone(way), f)
		see(path)
		if f.Message() != nil && !f.IsMap() {
			eachReplicated(path, f.Message(), see)
		}
	}
}

// commandWith returns a command that has the last field of a path set.
func commandWith(path []protoreflect.FieldDescriptor) *statepb.Command {
	command := &statepb.Command{}
	m := command.ProtoReflect()
	for _, f := range path {
		switch {
		case f.IsMap():
			m.Mutable(f).Map().Set(something(f.MapKey()).MapKey(), something(f.MapValue()))
		case f.IsList() && f.Message() != nil:
			m = m.Mutable(f).List().AppendMutable().Message()
		case f.IsList():
			m.Mutable(f).List().Append(something(f))
		case f.Message() != nil:
			m = m.Mutable(f).Message()
		default:
			m.Set(f, something(f))
		}
	}
	return command
}

// something returns a non-zero value for a field that is not a message.
func something(f protoreflect.FieldDescriptor) protoreflect.Value {
	switch f.Kind() {
	case protoreflect.BoolKind:
		return protoreflect.ValueOfBool(true)
	case protoreflect.EnumKind:
		return protoreflect.ValueOfEnum(1)
	case protoreflect.StringKind:
		return protoreflect.ValueOfString("x")
	case protoreflect.BytesKind:
		return protoreflect.ValueOfBytes([]byte("x"))
	case protoreflect.DoubleKind:
		return protoreflect.ValueOfFloat64(1)
	case protoreflect.FloatKind:
		return protoreflect.ValueOfFloat32(1)
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		return protoreflect.ValueOfUint32(1)
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return protoreflect.ValueOfUint64(1)
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		return protoreflect.ValueOfInt32(1)
	default:
		return protoreflect.ValueOfInt64(1)
	}
}
