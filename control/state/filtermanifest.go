package state

import (
	"encoding/json"
	"maps"
	"slices"

	"suodi/control/state/statepb"
	"suodi/wasm/abi"
)

// manifest has the fields of a version's manifest that the state uses. It is not validated with
// package abi, whose rules may change between releases: nodes of two versions must apply a command
// alike.
type manifest struct {
	Fail   abi.FailMode `json:"fail"`
	Params map[string]struct {
		Secret bool `json:"secret"`
	} `json:"params"`
}

// parseManifest parses a version's manifest. The result is empty if there is none or it is not
// JSON.
func parseManifest(v *statepb.FilterVersion) manifest {
	var s manifest
	if json.Unmarshal(v.GetManifest(), &s) != nil {
		return manifest{}
	}
	return s
}

// rememberSecrets records which parameters a version declares secret. They stay secret even if a
// later version does not declare them so, because bindings still contain their values.
func (m *filterChange) rememberSecrets(version *statepb.FilterVersion) {
	params := parseManifest(version).Params
	for _, name := range slices.Sorted(maps.Keys(params)) {
		if params[name].Secret && !slices.Contains(m.GetSecrets(), name) {
			m.Secrets = append(m.Secrets, name)
		}
	}
	slices.Sort(m.Secrets)
}

// stagedVersion returns the cluster version that a pushed filter requires: older nodes cannot read every manifest.
func stagedVersion(op *statepb.Operation) uint32 {
	var whole abi.Manifest
	if json.Unmarshal(op.GetStageFilter().GetManifest(), &whole) != nil {
		return 0
	}
	switch {
	case len(whole.SiteNovelties()) > 0:
		return SiteRulesVersion
	case len(whole.Novelties()) > 0:
		return AnswersVersion
	}
	return 0
}
