package state_test

import (
	"reflect"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// fill sets every field of a value.
func fill(v reflect.Value) {
	switch {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1_800_000_000, 0).UTC()))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i))
		}
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(1)
	default:
		v.SetUint(1)
	}
}

// Every field is stored and loaded, and is part of the fingerprint.
func TestEveryFieldIsStored(t *testing.T) {
	plain := state.Fingerprint(state.FromLink(&link.Link{}))
	for _, f := range link.Fields {
		if f.Set == link.SetNever {
			continue
		}
		var l link.Link
		fill(reflect.ValueOf(f.In(&l)).Elem())
		data, err := proto.Marshal(state.FromLink(&l))
		check(t, err)
		stored := &statepb.Link{}
		check(t, proto.Unmarshal(data, stored))
		back := state.ToLink(stored, link.Revision{})
		if !reflect.DeepEqual(f.In(back), f.In(&l)) {
			t.Errorf("%s came back as %+v", f.Name, reflect.ValueOf(f.In(back)).Elem())
		}
		if f.Name != "slug" && f.Name != "aliases" && state.Fingerprint(stored) == plain {
			t.Errorf("links with and without %s have the same fingerprint", f.Name)
		}
	}
}
