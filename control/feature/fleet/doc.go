// Package fleet is the API of the installation itself: its edges, workers and control nodes, their identities and join
// tokens, and the audit log.
package fleet
