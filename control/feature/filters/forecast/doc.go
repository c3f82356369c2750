// Package forecast says what one version of a filter would decide: about the samples that edges keep of recent visits,
// about the requests of an access log, or about one visit that somebody describes. It asks a model edge that runs this
// filter and no other. Package guard judges a change with all filters together. It must know nothing of HTTP.
package forecast
