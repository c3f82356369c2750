// Package staging has the rules that a version of a filter meets before it is put in force: whether it is admitted,
// what it would have changed about recent visits, whether that is so much that somebody must confirm it, and which
// parameters it gets in the chain. Package rollout runs the modules for it, and guards a canary afterwards. It must
// know nothing of HTTP.
//
// A filter's manifest says what it reads: its facts are those of every visit, such as the country, and what it asks
// (abi.Ask) are headers, cookies and named lists. That is not the asking of an edge (feedpb.Ask).
package staging
