// Package client is a client of a control plane's API. It has a method for every
// operation of the API's OpenAPI document, from which its types are generated:
//
//	c, err := client.New(client.Config{URL: "http://127.0.0.1:7070", Token: token})
//	made, _, err := c.CreateLink(ctx, client.CreateLinkRequest{Body: client.NewLink{URL: "https://example.org/"}})
//
// A request that fails because a connection broke or the control plane has no leader is
// repeated with the same idempotency key, so that a change is made once. So is one that
// exceeds the token's rate, after the time that the API asks for. A request that the API
// refuses fails with a *Problem, which matches ErrNotFound and the other errors for a
// status; after ErrOutcomeUnknown a change may have been made.
//
// Lists of any length are iterators (AllLinks and others), and so are events (WatchImport,
// WatchFleet).
//
// The package knows nothing of how a control plane works: of the project it may
// import control/protocol/link alone.
package client
