// Package api is the admin API's server: HTTP and JSON under /v1, described by /openapi.json and shown at /docs. It
// authenticates and authorizes requests, and passes them to the handlers of the features, which features.go lists. Each
// feature is a package in control/feature, and stands on package endpoint. The API sees Raft, storage and edges only
// through its Backend.
//
// Errors are problem details (RFC 9457), with one entry in errors for every
// invalid field. Resources that can be edited have an ETag; a change with If-Match
// fails with 412 when the resource has changed since. A POST with Idempotency-Key
// may be retried: for a day it returns the result of the first one.
//
// To add a kind of named object, such as templates:
//
//  1. add its operations to package state, as operation and kind there say;
//  2. write a file like feature/links/template.go: how an object is shown, how a request becomes an operation, and a
//     method that registers list, get, put and delete with the handlers of endpoint/named.go: ListPage where there
//     may be more than 1,000 objects, else ListAll;
//  3. call that method in its feature's Register, and say in scopeOf who may use each operation; rights in
//     scope_test.go repeats it;
//  4. run `make generate`, which makes openapi.json and the Go client; package cli has the steps for
//     the commands.
//
// A new feature gets a Service like the others, a line in each list of features.go, and its place in the order of
// bench/house/imports_test.go.
package api
