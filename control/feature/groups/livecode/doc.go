// Package livecode has the rules of a live code, a link whose page shows visitors the code of a chat group: which of
// its groups take visitors, how their settings change, when it closes and reopens by itself, and what its kind
// prescribes. A group is a link.Slot. Package groupcode decides which codes a group may have.
//
// It knows no HTTP and reads no clock: callers pass the cluster's time.
package livecode
