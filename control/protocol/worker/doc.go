// Package worker has what the control plane, edges and the command that builds a worker agree on: its token, and where
// its module has the shell. Package workerpb has what workers and edges send each other.
package worker
