package backup

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Kinds of files, which end their names.
const (
	full    = ".full"
	changes = ".changes"
	key     = ".key"
	checked = ".checked"
)

// timeFormat is that of names, which sort by time.
const timeFormat = "20060102T150405Z"

// File is one file of a store.
type File struct {
	Cluster string
	At      time.Time
	Epoch   uint32
	// The entries that it covers are From to To. A full backup has From 0, and covers at least To.
	From, To uint64
	Size     int64
	Checked  bool // a full backup was restored
	Compared bool // and the result with the cluster's state
	kind     string
}

// Compare orders the files of one cluster by what they contain, because the clocks may have been wrong.
func (f File) Compare(other File) int {
	return cmp.Or(cmp.Compare(f.Epoch, other.Epoch), cmp.Compare(f.To, other.To), f.At.Compare(other.At))
}

func (f File) name() string {
	name := fmt.Sprintf("%s/%s-%d-", f.Cluster, f.At.UTC().Format(timeFormat), f.Epoch)
	if f.kind == changes {
		name += strconv.FormatUint(f.From, 10) + "-"
	}
	return name + strconv.FormatUint(f.To, 10) + f.kind
}

// parse reads a name, without the ending checked. Others' files are not ok.
func parse(name string) (f File, ok bool) {
	dot := strings.LastIndexByte(name, '.')
	if dot < 0 {
		return f, false
	}
	cluster, rest, _ := strings.Cut(name[:dot], "/")
	f.Cluster, f.kind = cluster, name[dot:]
	parts := strings.Split(rest, "-")
	at, err := time.Parse(timeFormat, parts[0])
	if err != nil || len(parts) < 3 {
		return f, false
	}
	f.At = at
	var numbers [3]uint64
	for i, part := range parts[1:min(len(parts), 4)] {
		if numbers[i], err = strconv.ParseUint(part, 10, 64); err != nil {
			return f, false
		}
	}
	f.Epoch, f.To = uint32(numbers[0]), numbers[1]
	if f.kind == changes {
		f.From, f.To = numbers[1], numbers[2]
	}
	return f, f.name() == name
}

// Chain is a full backup and the changes that follow on it, in order.
type Chain struct {
	Full    File
	Changes []File
	at      time.Time // the moment to restore
	late    int       // how many of the last Changes may contain entries from after that moment
}

// Until is the last moment that the chain can restore.
func (c Chain) Until() time.Time {
	if c.late > 0 {
		return c.at
	}
	if len(c.Changes) == 0 {
		return c.Full.At
	}
	return c.Changes[len(c.Changes)-1].At
}

// to is the last entry that the chain has for certain.
func (c Chain) to() uint64 {
	if len(c.Changes) == 0 {
		return c.Full.To
	}
	return c.Changes[len(c.Changes)-1].To
}

// reaches reports whether the chain has all that a later full backup begins with: there is no gap between them.
func (c Chain) reaches(later File) bool { return c.Full.Epoch == later.Epoch && c.to() >= later.To }

// Chains returns the full backups among the files of one cluster, the newest first, each with the changes up to the
// next gap.
func Chains(files []File) (chains []Chain) {
	var later []File
	for _, f := range files {
		switch f.kind {
		case full:
			chains = append(chains, Chain{Full: f})
		case changes:
			later = append(later, f)
		}
	}
	slices.SortFunc(chains, func(a, b Chain) int { return b.Full.Compare(a.Full) })
	slices.SortFunc(later, func(a, b File) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To), b.At.Compare(a.At)) // one that is written again was damaged
	})
	for i := range chains {
		c := &chains[i]
		last := c.Full.To
		for _, f := range later {
			if f.Epoch == c.Full.Epoch && f.From <= last+1 && f.To > last {
				c.Changes, last = append(c.Changes, f), f.To
			}
		}
	}
	return chains
}

// ChainAt returns the newest chain whose full backup is not later than a moment, which it then restores; the zero
// time is the newest. A backup that was not checked is taken only where no checked one reaches as far.
func ChainAt(files []File, at time.Time) (found Chain, ok bool) {
	// What the cluster had at that moment ends with the file whose time is nearest before it. Not with the last one
	// that is not later, nor before the first one that is: a clock may have been wrong for a while.
	last := File{}
	for _, f := range files {
		if f.kind != key && !f.At.After(at) && cmp.Or(f.At.Compare(last.At), f.Compare(last)) > 0 {
			last = f
		}
	}
	for _, c := range Chains(files) {
		if !at.IsZero() {
			if c.Full.At.After(at) || c.Full.Compare(last) > 0 {
				continue
			}
			c.at = at
			if i := slices.IndexFunc(c.Changes, func(f File) bool { return f.Compare(last) > 0 }); i >= 0 {
				c.late = len(c.Changes) - i
			}
		}
		if !ok || c.Full.Checked && c.reaches(found.Full) {
			found, ok = c, true
		}
		if found.Full.Checked {
			break
		}
	}
	return found, ok
}

// Keep says for how long backups are kept: one for each of the last days, weeks and months. Changes are kept
// for the days, with the full backups that they follow on.
type Keep struct{ Days, Weeks, Months int }

// DefaultKeep is in force where the operator sets nothing else.
var DefaultKeep = Keep{7, 4, 12}

// ParseKeep reads a text such as 7d,4w,12m.
func ParseKeep(text string) (k Keep, err error) {
	for part := range strings.SplitSeq(text, ",") {
		count, unit := 0, ""
		_, err := fmt.Sscanf(strings.TrimSpace(part), "%d%s", &count, &unit)
		field := map[string]*int{"d": &k.Days, "w": &k.Weeks, "m": &k.Months}[unit]
		if err != nil || field == nil || count < 0 || count > 1000 {
			return k, fmt.Errorf("%q: write days, weeks and months like 7d,4w,12m", text)
		}
		*field = count
	}
	if k.Days < 1 {
		return k, fmt.Errorf("%q: keep at least one day, such as 7d", text)
	}
	return k, nil
}

// expired returns the files of one cluster that need not be kept. The newest checked backup always is, and what
// any moment of the last days needs.
func (k Keep) expired(files []File, now time.Time) (gone []File) {
	chains := slices.DeleteFunc(Chains(files), func(c Chain) bool { return !c.Full.Checked })
	before := 0 // the last full backup before those days
	for i, c := range chains {
		if c.Full.At.After(now.AddDate(0, 0, -k.Days)) {
			before = i + 1
		}
	}
	kept, first := map[string]bool{}, File{}
	for i, c := range chains[:min(before+1, len(chains))] {
		if i == 0 || i == before || i+1 == len(chains) || !chains[i+1].reaches(c.Full) {
			kept[c.Full.name()] = true
		}
		if i == before {
			first = c.Full
		}
	}
	for _, rule := range []struct {
		count  int
		period func(time.Time) string
	}{
		{k.Days, func(t time.Time) string { return t.Format(time.DateOnly) }},
		{k.Weeks, func(t time.Time) string { year, week := t.ISOWeek(); return fmt.Sprint(year, week) }},
		{k.Months, func(t time.Time) string { return t.Format("2006-01") }},
	} {
		seen := map[string]bool{}
		for _, c := range chains {
			if period := rule.period(c.Full.At.UTC()); !seen[period] && len(seen) < rule.count {
				kept[c.Full.name()], seen[period] = true, true
			}
		}
	}
	for _, f := range files {
		switch f.kind {
		case full:
			if !kept[f.name()] && (f.Checked || now.Sub(f.At) > 24*time.Hour) {
				gone = append(gone, f)
			}
		case key:
			of := f
			if of.kind = full; !kept[of.name()] && now.Sub(f.At) > 24*time.Hour {
				gone = append(gone, f)
			}
		case changes:
			if f.Epoch < first.Epoch || f.Epoch == first.Epoch && f.To <= first.To {
				gone = append(gone, f)
			}
		}
	}
	return gone
}
