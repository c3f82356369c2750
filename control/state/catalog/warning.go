package catalog

import (
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
)

// Warnings about a destination.
const (
	MixedScript = "mixed_script" // one word of the host has letters of several scripts
	LookAlike   = "look_alike"   // letters of the host look like others
)

// Imitated returns the one of our domains, or the well-known host, that a different host is easily
// mistaken for; "" for none.
func (v *View) Imitated(host string) string {
	if name := v.names().Imitated(host); name != "" {
		return name
	}
	return safety.WellKnown().Imitated(host)
}

// Warnings returns the warnings about a destination, and the host that it imitates, if
// any.
func (v *View) Warnings(destination link.Destination) (warnings []string, imitated string) {
	imitated = v.Imitated(destination.HostUnicode)
	warnings = []string{}
	if destination.MixedScript {
		warnings = append(warnings, MixedScript)
	}
	if imitated != "" || safety.LooksLatin(destination.HostUnicode) {
		warnings = append(warnings, LookAlike)
	}
	return warnings, imitated
}
