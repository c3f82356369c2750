// Package worker is package answer as it runs in somebody else's runtime: with the settings and the shards of links
// that native edges supply, and without any secret of the fleet's. It knows no socket and never waits. Its shell asks
// it for the answer to a visit, and does what that says.
//
//	shell    TypeScript: speaks to visitors, native edges and origins, in Workers and in Node
//	module   the functions of this package as exports of a WebAssembly module
//	message  what these and native edges say to each other
//
// Package edge/supply is the other side, and chooses all that a worker may learn.
package worker
