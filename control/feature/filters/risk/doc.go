// Package risk finds out whether a change of filters, their lists and parameters, the chain or platforms would harm
// many visitors. It rehearses the change on a draft of the state, and runs recent visits through all filters before and
// after it: now, with every limit reached, and at later times. It must know nothing of HTTP.
//
// It sees what edges record of a visit: no headers or cookies, and of an address only its network. Visits to
// the pages of sites are made up.
package risk
