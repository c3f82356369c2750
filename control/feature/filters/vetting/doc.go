// Package vetting has the rules that a version of a filter meets before it is stored or put in force: whether it
// compiles, passes its own tests and loads, what its author is warned of, and which parameters it gets in the chain. It
// must know nothing of HTTP, or of what a version would do to visitors: that is for packages forecast and guard.
//
// A filter's manifest says what it reads: its facts are those of every visit, such as the country, and what it asks
// (abi.Ask) are headers, cookies and named lists. That is not the asking of an edge (feedpb.Ask).
package vetting
