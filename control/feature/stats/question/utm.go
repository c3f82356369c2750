package question

import (
	"net/url"

	"suodi/control/protocol/link"
)

// The parameters by which the clicks of links can be added up. They are properties of a link as it is now, and not of
// a click.
const (
	UTMSource = "utm_source"
	UTMMedium = "utm_medium"
)

// UTMOf returns the value of UTMSource or UTMMedium with which a link sends its visitors on: that of its own field, or
// else the one that is written in its destination. It is empty if there is none, or the link is nil.
func UTMOf(l *link.Link, parameter string) string {
	if l == nil {
		return ""
	}
	own := l.UTM.Source
	if parameter == UTMMedium {
		own = l.UTM.Medium
	}
	if own != "" {
		return own
	}
	destination, err := url.Parse(l.URL)
	if err != nil {
		return ""
	}
	return destination.Query().Get(parameter)
}
