package exchange

import (
	"cmp"
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

// set sets a field to a non-empty value.
func (r *Reader) set(row *Row, c column, value string) *link.FieldError {
	l := &row.Link
	switch c.field {
	case "slug":
		return r.setSlug(row, c.name, value)
	case "short_url":
		return r.setShortURL(row, c.name, value)
	case "title":
		if l.Title == "" { // a description fills in for it
			l.Title = value
		}
	case "archived", "banned", "paused":
		return r.setArchived(row, c, value)
	case "password":
		protected(row, c.name, value)
	case "ios", "android": // the destination for visitors with that system
		l.Routes = append(l.Routes, link.Route{When: link.When{OS: []string{c.field}}, To: value})
	case "more":
		return setMore(row, c.name, value)
	default:
		return r.setPlain(row, c, value)
	}
	return nil
}

// isFreeRemark reports whether a field is free text for people, which is never a reason to reject
// a link or its file.
func isFreeRemark(f *link.Field) bool { return f != nil && f.Need == link.Remark && f.Max > 0 }

// stateNames maps texts in files to states of links, in addition to truth.
var stateNames = map[string]link.State{
	"active":      link.StateActive,
	"enabled":     link.StateActive,
	"live":        link.StateActive,
	"启用":          link.StateActive,
	"正常":          link.StateActive,
	"aktiv":       link.StateActive,
	"paused":      link.StatePaused,
	"disabled":    link.StatePaused,
	"inactive":    link.StatePaused,
	"停用":          link.StatePaused,
	"禁用":          link.StatePaused,
	"暂停":          link.StatePaused,
	"inaktiv":     link.StatePaused,
	"pausiert":    link.StatePaused,
	"deaktiviert": link.StatePaused,
	"gesperrt":    link.StatePaused,
	"publish":     link.StateActive,
	"published":   link.StateActive,
	"draft":       link.StatePaused,
	"pending":     link.StatePaused,
	"private":     link.StatePaused, // of WordPress
	"archived":    link.StateArchived,
	"归档":          link.StateArchived,
	"archiviert":  link.StateArchived,
	"banned":      link.StateBanned,
}

// stateOf returns the state for a text, which may also be a truth value.
func stateOf(value string) (state link.State, known bool) {
	name := strings.ToLower(typed(value))
	if state, known = stateNames[name]; known || name == "null" {
		return state, known
	}
	on, known := truth(value)
	if on {
		return link.StateActive, known
	}
	return link.StatePaused, known
}

// setPlain sets a field that has one meaning in every format, by its type.
func (r *Reader) setPlain(row *Row, c column, value string) *link.FieldError {
	f := link.FieldNamed(c.field)
	switch field := f.In(&row.Link).(type) {
	case *string:
		if isFreeRemark(f) && utf8.RuneCountInString(value) > f.Max { // no reason to reject a link
			row.lose(c.name, "is longer than "+strconv.Itoa(f.Max)+" characters and was left out")
			return nil
		}
		*field = value
	case *bool:
		yes, known := truth(value)
		if !known {
			return link.Refuse(c.name, value, "is neither true nor false", "use true or false")
		}
		*field = yes
	case *link.Domain:
		*field = link.Domain(value)
	case *[]string:
		*field = r.splitTags(c.name, value)
	case *int:
		number, _, _ := strings.Cut(value, " ") // as in 301 Moved Permanently
		return setStatus(row, c.name, number)
	case *uint64:
		row.limitsClicks = normalName(c.name) != "importedclicks" // our own column has clicks from before the quota
		return setClicks(row, c.name, value)
	case *link.State:
		state, known := stateOf(value)
		if !known {
			return link.Refuse(c.name, value, "is not a link state", "use active, paused or archived")
		}
		if *field == 0 || state != link.StateActive { // another column may have disabled it
			*field = state
		}
	case **link.Quota:
		visits, ok := parseCount(value)
		if !ok {
			return link.Refuse(c.name, value, "is not a number of visits", "write it as a whole number")
		}
		if visits > 0 {
			*field = &link.Quota{Visits: visits}
		}
	case *time.Time, **time.Time:
		row.times = append(row.times, writtenTime{c, value})
	}
	return nil
}

// setArchived sets the state of a link that is archived, banned or disabled elsewhere. If
// archiving only hides it from lists there, it keeps redirecting here, too.
func (r *Reader) setArchived(row *Row, c column, value string) *link.FieldError {
	yes, known := truth(value)
	switch {
	case !known:
		return link.Refuse(c.name, value, "is neither true nor false", "use true or false")
	case yes && c.field == "archived" && r.format.hidesArchived():
		row.lose(c.name, "only hides it there; the link is active, because it still redirects there")
	case yes:
		row.close(map[string]link.State{"archived": link.StateArchived, "banned": link.StateBanned, "paused": link.StatePaused}[c.field])
	}
	return nil
}

// close sets a state in which the link does not redirect, but keeps an earlier
// one unless the link is banned.
func (r *Row) close(state link.State) {
	if now := r.Link.State; now == 0 || now == link.StateActive || state == link.StateBanned {
		r.Link.State = state
	}
}

// protected notes that a link has a password which the file does not have, so
// that it must not be open to everybody. See Row.KeepPassword.
func protected(row *Row, name, value string) {
	if yes, known := truth(value); known && !yes {
		return
	}
	row.password = name
}

// pauseProtected pauses a link whose password is unknown, once its other fields are
// set.
func (r *Row) pauseProtected() {
	if r.password == "" {
		return
	}
	r.open = r.Link.State
	if r.Link.State != link.StateBanned {
		r.Link.State = link.StatePaused
	}
	r.lose(r.password, passwordUnknown)
}

const passwordUnknown = "is not known; the link is paused until you set a new one"

// KeepPassword copies an unknown password from the existing link. Without one,
// the link stays paused.
func (r *Row) KeepPassword(old *link.Link) {
	if r.password == "" || old == nil || old.PasswordHash == "" {
		return
	}
	r.Link.State, r.Link.PasswordHash, r.Link.HasPassword = r.open, old.PasswordHash, true
	r.Lost = slices.DeleteFunc(r.Lost, func(l Loss) bool { return l.Text == passwordUnknown })
	r.password = ""
}

// NeedsPassword reports whether the link has a password that is unknown.
func (r *Row) NeedsPassword() bool { return r.password != "" }

func truth(value string) (yes, known bool) {
	switch strings.ToLower(typed(value)) {
	case "true", "t", "1", "yes", "y", "on", "ja", "j", "wahr", "oui", "vrai", "是", "开", "✓":
		return true, true
	case "false", "f", "0", "no", "n", "off", "null", "nein", "falsch", "non", "faux", "否", "关", "✗":
		return false, true
	}
	return false, false
}

// setSlug sets the slug. In formats with paths, slashes around it are removed
// and percent-encoding is decoded.
func (r *Reader) setSlug(row *Row, name, value string) *link.FieldError {
	switch r.format {
	case CSV, NDJSON: // ours are plain
		path, _, _ := strings.Cut(value, "?") // The query of an old address may contain a URL.
		if strings.HasPrefix(path, "/") || strings.Contains(path, "://") {
			return setPath(row, name, value)
		}
		if normalName(name) != "slug" && hostAndPath.MatchString(value) { // an address without a scheme
			return setPath(row, name, "https://"+value)
		}
	case YOURLSPlugin:
		value = strings.Trim(value, "/")
	default:
		return setPath(row, name, value)
	}
	row.Link.Slug = link.Slug(value)
	return nil
}

// hostAndPath matches an address without a scheme.
var hostAndPath = regexp.MustCompile(`^(?:[\pL\d-]+\.)+\pL{2,}/`)

// setPath sets the slug from a path, or slug and domain from a URL.
func setPath(row *Row, name, value string) *link.FieldError {
	if strings.Contains(value, "://") {
		return setAddress(row, name, value)
	}
	return setPlacePath(row, name, value)
}

// setAddress sets the slug from a URL, and the domain unless another column did.
func setAddress(row *Row, name, value string) *link.FieldError {
	domain, slug, err := splitAddress(value)
	if err != nil {
		err.Field = name
		return err
	}
	row.Link.Domain, row.Link.Slug = cmp.Or(row.Link.Domain, domain), slug
	row.noteSlash(value)
	return nil
}

// setShortURL sets domain and slug from a short URL, or a slug, unless other
// columns did.
func (r *Reader) setShortURL(row *Row, name, value string) *link.FieldError {
	if !strings.ContainsAny(value, "./") {
		if row.Link.Slug != "" {
			return nil
		}
		return r.setSlug(row, name, value)
	}
	slug := row.Link.Slug
	err := setAddress(row, name, value)
	row.Link.Slug = cmp.Or(slug, row.Link.Slug)
	return err
}

// splitAddress returns domain and slug of a short URL, with or without a scheme. A
// query stays part of the slug.
func splitAddress(address string) (link.Domain, link.Slug, *link.FieldError) {
	whole := address
	if !strings.Contains(whole, "://") {
		whole = "https://" + strings.TrimPrefix(whole, "//")
	}
	u, err := url.Parse(whole)
	switch {
	case err != nil || u.Host == "":
		return "", "", link.Refuse("short_url", address, "is not the address of a short link", "write it like https://go.example.com/slug")
	case !utf8.ValidString(u.Path):
		return "", "", link.Refuse("short_url", address, "has percent-encoding that is not UTF-8", "write the letters themselves")
	}
	target := cmp.Or(u.RawPath, u.EscapedPath())
	if u.RawQuery != "" {
		target += "?" + u.RawQuery
	}
	slug, wrong := slugOfTarget("short_url", target)
	if u.Fragment != "" {
		slug += link.Slug("#" + u.Fragment)
	}
	return link.Domain(u.Hostname()), slug, wrong
}

// setStatus sets the redirect status. Whether it is allowed is checked later.
func setStatus(row *Row, name, value string) *link.FieldError {
	n, err := strconv.Atoi(typed(value))
	if err != nil || n < 0 || n > 999 {
		return link.Refuse(name, value, "is not a status code", "use 301, 302, 307 or 308")
	}
	row.Link.Status = n
	return nil
}

func setClicks(row *Row, name, value string) *link.FieldError {
	n, ok := parseCount(value)
	if !ok {
		row.lose(name, strconv.Quote(value)+" is not a number of clicks")
	}
	row.Link.ImportedClicks = n
	return nil
}

// maxTagsText is the longest list that is split, in bytes: far more than the tags of a link can take.
const maxTagsText = 64 << 10

// splitTags splits a list at the format's separators.
func (r *Reader) splitTags(name, value string) (tags []string) {
	if len(value) > maxTagsText {
		return []string{value} // which is refused as too long
	}
	if r.format == CSV && strings.HasPrefix(value, "[") && json.Unmarshal([]byte(value), &tags) == nil {
		return tags // as joinTags writes tags that contain a bar
	}
	separators := ",，、;；\r\n"
	switch {
	case r.format == BitlyCSV, r.format == DubCSV:
		separators = ",\r\n"
	case strings.Contains(value, "|"), r.format == ShlinkCSV && name == "tags": // of the web client
		separators = "|\r\n"
	}
	for tag := range strings.FieldsFuncSeq(value, func(c rune) bool { return strings.ContainsRune(separators, c) }) {
		if tag = strings.TrimSpace(tag); tag != "" {
			tags = append(tags, tag)
		}
	}
	return tags
}
