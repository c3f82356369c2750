// Package endpoint is what the handlers of every feature need: who the Caller is, registering an operation, reading
// and changing the state, the handlers of named objects, and problems in the caller's language. It must know no
// feature.
//
// A handler reads a request, calls a rule, and writes an answer. The rules are in packages below the feature's own,
// which know no HTTP.
package endpoint
