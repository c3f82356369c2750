package exchange

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"suodi/control/protocol/link"
)

// Omitted lists what an export lacks. Links are left out if they would be open to
// everybody without what the format cannot hold.
type Omitted struct {
	Count uint64
	Links []OmittedLink // the first of them, at most maxOmitted
	// Fields are missing from the exported links, as the format has no place for
	// them.
	Fields []OmittedField
}

// OmittedLink is a link that was left out.
type OmittedLink struct {
	Link   link.Key
	Reason string // a clause whose subject is the link
}

// maxOmitted is how many omitted links are remembered.
const maxOmitted = 100

func (o *Omitted) add(l *link.Link, reason string) {
	if o.Count++; len(o.Links) < maxOmitted {
		o.Links = append(o.Links, OmittedLink{Link: l.Key(), Reason: reason})
	}
}

// Omitted returns what has been left out so far.
func (w *Writer) Omitted() Omitted {
	omitted := w.omitted
	omitted.Fields = slices.DeleteFunc(slices.Clone(w.omitted.Fields), func(f OmittedField) bool { return f.Links == 0 })
	return omitted
}

// HoldsAll reports whether a format can represent every link.
func (f Format) HoldsAll() bool { return f == NDJSON || f == CSV }

// hasColumns reports whether a format has every field, but maybe not every link.
func (f Format) hasColumns() bool { return f.HoldsAll() || f == XLSX }

// unsupportedReason says why a format cannot represent a link, "" if it can. Formats of other
// services and maps have no limits and redirect everybody.
func (w *Writer) unsupportedReason(l *link.Link) string {
	if w.format.hasColumns() {
		return ""
	}
	switch {
	case l.HasPassword || l.PasswordHash != "":
		return "has a password"
	case l.State != link.StateActive:
		return "is " + l.State.String()
	case l.Live != nil:
		return "shows group codes"
	case l.Quota != nil:
		return "has a limit on visits"
	case l.NotBefore != nil:
		return "opens at a set time (not_before)"
	case l.NotAfter != nil:
		return "expires at a set time (not_after)"
	case len(l.Allow)+len(l.Guard)+len(l.Filters) > 0:
		return "is not for all visitors"
	case len(l.Routes) > 0 || l.Split != nil || l.Week != nil || l.Page != nil:
		return "has several destinations"
	}
	for i := range essentialFields {
		if f := &essentialFields[i]; isSet(l, f) {
			return "has " + f.Name + ", which the format cannot represent"
		}
	}
	return w.misfitSlug(l)
}

// computes reports whether a spreadsheet would calculate or call something for a slug. Other services would take an
// apostrophe for a part of the slug, so it cannot be escaped. A sign before a mere name, as in @team, does no harm.
func computes(slug string) bool {
	return formula.MatchString(slug) && strings.ContainsAny(slug[1:], "(|!+*^&")
}

// misfitSlug says why a format cannot represent a link's path.
func (w *Writer) misfitSlug(l *link.Link) string {
	holdsPrefix := w.format == NetlifyRules && (strings.HasSuffix(l.URL, "/") || l.Forward.Fixed) || w.format == CloudflareCSV && l.Slug != "*"
	holdsPaths := w.format == NginxMap || w.format == ApacheMap || w.format == NetlifyRules
	switch {
	case l.Slug.IsOldAddress():
		return "is at an old address, which the format cannot represent"
	case link.IsPath(l.URL) && !holdsPaths:
		return "leads to a path, which the format cannot represent"
	case l.Placeholders && !l.Forward.Fixed:
		return "has " + link.Placeholder + " in its destination as a placeholder for what follows the slug"
	case l.Slug.IsPrefix() && !holdsPrefix:
		return "matches all paths below it"
	case l.Forward.Path && w.format != CloudflareCSV:
		return "also matches the paths below it"
	case w.format == ApacheMap && strings.ContainsFunc(string(l.Slug), unicode.IsSpace):
		return "has a space in its slug"
	case w.format == ApacheMap && (strings.ContainsAny(string(l.Slug[len(l.Slug)-1:]), mapSeparators) || strings.ContainsAny(string(l.Slug[:1]), strayMarks)):
		return "begins or ends with a separator"
	case (w.format == YOURLSCSV || w.format == ShlinkCSV) && computes(string(l.Slug)):
		return "has a slug that a spreadsheet would run as a formula"
	case (w.format == ApacheMap || w.format == NetlifyRules) && strings.ContainsAny(l.URL[len(l.URL)-1:], strayMarks):
		return "has a destination that ends with a separator"
	case w.format == NginxMap && len(l.URL)+2 > maxNginxWord:
		return fmt.Sprintf("has a destination longer than %d bytes, which nginx rejects", maxNginxWord)
	case w.format == ApacheMap && len(w.ruleOf(l)) > maxApacheLine:
		return fmt.Sprintf("needs a line of more than %d bytes, which Apache would cut off", maxApacheLine)
	}
	return ""
}

// The greatest lengths of a word in nginx' configuration (NGX_CONF_BUFFER) and of a line in a map of Apache's
// mod_rewrite (REWRITE_MAX_TXT_MAP_LINE), in bytes.
const (
	maxNginxWord  = 4095
	maxApacheLine = 1022
)

// comment writes an omitted link as a comment if the format has comments.
func (w *Writer) comment(l *link.Link, reason string) error {
	switch w.format {
	case NginxMap, ApacheMap, NetlifyRules:
		rule := w.ruleOf(l)
		if len(rule) > maxApacheLine/2 { // a comment has the same limits
			rule = "/" + l.Slug.Escaped()
		}
		_, err := w.out.WriteString("# left out, as it " + reason + ": " + rule + "\n")
		return err
	}
	return nil
}
