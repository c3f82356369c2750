// Package console serves the web console: the pages that `make build` builds from the
// sources in web. They are embedded in the program and load nothing from other servers. A
// program that was built without them serves a page that says how to get them.
//
// The pages are a single-page application: every address of the console returns the same
// document, whose scripts load the data from the API. This package knows only files, not
// links or sessions. Addresses below /manual are not the application's: package manual answers
// them, with the same security headers.
package console
