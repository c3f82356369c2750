package catalog

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

// hidden is what a secret parameter is shown as. Given back, it means the stored value.
const hidden = `"***"`

// DeclaredParams returns the parameters that a manifest declares. Those named in
// secrets are secret whatever the manifest says.
func DeclaredParams(manifest []byte, secrets []string) (map[string]abi.Param, error) {
	if len(manifest) == 0 {
		return nil, nil // a module without a manifest takes none
	}
	m, err := abi.ParseManifest(manifest)
	for _, name := range secrets {
		if p, ok := m.Params[name]; ok {
			p.Secret = true
			m.Params[name] = p
		}
	}
	return m.Params, err
}

// CompleteParams checks stored parameters against those that a version declares, and fills in its
// defaults. Parameters that it does not declare are kept, in case the version that they are for is
// put in force again.
func CompleteParams(declared map[string]abi.Param, stored []byte) ([]byte, error) {
	known, all := map[string]json.RawMessage{}, map[string]json.RawMessage{}
	if len(stored) > 0 {
		if err := json.Unmarshal(stored, &all); err != nil {
			return nil, fmt.Errorf("stored parameters: %w", err)
		}
	}
	for name, value := range all {
		if _, ok := declared[name]; ok {
			known[name] = value
		}
	}
	canonical, err := abi.CanonicalParams(declared, encodeObject(known))
	if err != nil {
		return nil, err
	}
	if len(canonical) > 0 {
		if err := json.Unmarshal(canonical, &all); err != nil {
			return nil, fmt.Errorf("canonical parameters: %w", err)
		}
	}
	complete := encodeObject(all)
	if len(complete) > link.MaxParams {
		return nil, fmt.Errorf("parameters are %d bytes long; the limit is %d", len(complete), link.MaxParams)
	}
	return complete, nil
}

// restoreSecrets replaces secrets that are given as they were shown by their stored
// values.
func restoreSecrets(field string, declared map[string]abi.Param, given, stored []byte) ([]byte, *link.FieldError) {
	values, old := map[string]json.RawMessage{}, map[string]json.RawMessage{}
	if !bytes.Contains(given, []byte(hidden)) || json.Unmarshal(given, &values) != nil {
		return given, nil // anything but an object is refused later
	}
	if len(stored) > 0 && json.Unmarshal(stored, &old) != nil {
		old = nil
	}
	for name, value := range values {
		if param, ok := declared[name]; string(value) != hidden || ok && !param.Secret {
			continue
		}
		secret, ok := old[name]
		if !ok {
			return nil, &link.FieldError{Field: field + "." + name, Value: "***", Reason: "is a placeholder for a stored secret, but none is stored", Hint: "enter the secret"}
		}
		values[name] = secret
	}
	return encodeObject(values), nil
}

// encodeObject encodes an object with sorted names and unchanged values.
func encodeObject(values map[string]json.RawMessage) []byte {
	if len(values) == 0 {
		return nil
	}
	b := []byte{'{'}
	for i, name := range slices.Sorted(maps.Keys(values)) {
		if i > 0 {
			b = append(b, ',')
		}
		quoted, err := json.Marshal(name)
		if err != nil { // a string always has a JSON form
			panic(err)
		}
		b = append(append(append(b, quoted...), ':'), values[name]...)
	}
	return append(b, '}')
}
