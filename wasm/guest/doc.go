// Package guest contains the SDKs for writing platform filters by hand: for each of four
// languages a small library, a starter project and a realistic example, and functions
// that add a manifest to a module. It must know nothing about hosts, links or the control
// plane; control/manual/filters-by-hand.md is the guide.
//
// A project has everything in its own folder, including the language's library, so that
// it builds with just the compiler: make writes filter.wasm. Most languages cannot write
// a custom section, so in all of them the manifest is a separate file beside the module,
// manifest.json. Load joins the two; use it whenever a filter is read from disk.
//
// The folders c, rust, assemblyscript and go are these projects, except for the common
// starter manifest, starter.json, and for file names that would confuse Go's tools; each
// also contains a folder with its example, whose files replace the starter's.
package guest

//go:generate go run ./gen
