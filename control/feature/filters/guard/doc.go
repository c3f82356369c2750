// Package guard finds out whether a change of filters, their lists and parameters, the chain, platforms, a domain or
// many links would harm many visitors. It rehearses the change on a draft of the state, and sends recent visits to two
// model edges, one before it and one after it. What a visit gets is theirs to say; this package says which visits are
// sent (audience.go), on which occasions (occasion.go, scout.go), what counts as harm (harm.go) and how much of it is
// too much (judge.go). It must know nothing of HTTP.
//
// What edges do not record of a visit is assumed, and a finding says so. A visit is a GET without cookies and with the
// headers that its browser usually sends, also with those of proxies and over HTTP. It comes from each address of its
// network that rules, parameters or lists tell from the others. Visits to the pages of sites are made up.
package guard
