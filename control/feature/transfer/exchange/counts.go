package exchange

import "suodi/control/protocol/link"

// Counts provides counters of links, which are not part of the links
// themselves.
type Counts interface {
	// Clicks returns the number of clicks by people in this cluster.
	Clicks(*link.Link) (uint64, error)
	// VisitsLeft returns how many visits of a link's quota are left.
	VisitsLeft(*link.Link) (uint64, error)
}

// CountWith includes counters in the file. It must be called before the first link
// is written.
func (w *Writer) CountWith(counts Counts) { w.counts = counts }

// count reads the counters that the format includes.
func (w *Writer) count(l *link.Link) (err error) {
	w.clicks, w.left = l.ImportedClicks, nil
	switch {
	case w.counts == nil:
	case !w.format.HoldsAll():
		if w.format.isCSV() && w.format != CloudflareCSV {
			var here uint64
			here, err = w.counts.Clicks(l)
			w.clicks += here
		}
	case l.Quota != nil:
		var left uint64
		if left, err = w.counts.VisitsLeft(l); left < l.Quota.Visits {
			w.left = &left
		}
	}
	return err
}
