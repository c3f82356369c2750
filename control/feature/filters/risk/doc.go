// Package risk finds out whether a change of filters, their lists and parameters, the chain, platforms or many links
// would harm many visitors. It rehearses the change on a draft of the state, and runs recent visits through all filters
// before and after it: now, with every limit reached, and at later times. It must know nothing of HTTP.
//
// What edges do not record of a visit is assumed, and a finding says so. A visit has no cookies and the headers that
// its browser usually sends, also with those of proxies and over HTTP. It comes from each address of its network that
// rules, parameters or lists tell from the others. Visits to the pages of sites are made up.
package risk
