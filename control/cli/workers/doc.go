// Package workers implements the command worker, which writes the folder from which an edge is deployed as WebAssembly,
// and lists and revokes such workers.
package workers
