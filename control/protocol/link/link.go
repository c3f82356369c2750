package link

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// The limits of a link's fields.
const (
	MaxTitle      = 200 // characters
	MaxTags       = 32
	MaxTag        = 64 // bytes each
	MaxCampaign   = 64 // bytes
	MaxPlatforms  = 64 // ids in each of Allow and Guard
	maxPlatform   = 64 // bytes of a platform id
	maxID         = 64 // bytes
	maxCreator    = 128
	MaxAliases    = 16
	MaxExternalID = 255 // characters
)

// Link is one link as administrators see it. Normalize brings it into the form
// that is stored.
type Link struct {
	ID          string     `json:"id" doc:"Identifies the link permanently, even if its slug changes."`
	Domain      Domain     `json:"domain" doc:"Host of the link, in lower case and without a port; internationalized names are in punycode."`
	Slug        Slug       `json:"slug" doc:"Path of the link below its domain: 1 to 128 bytes of UTF-8; slashes separate segments. An old address of a site may have up to 2,000 bytes, percent-encoding, a slash at its end and a query."`
	URL         string     `json:"url" doc:"Destination: an http or https address, a path on the link's domain such as /new, or an app address whose scheme is enabled; at most 8,192 bytes. Returned in canonical form."`
	Kind        Kind       `json:"kind" doc:"What the link does: redirect, or live for a live code."`
	Title       string     `json:"title" doc:"Title for people, at most 200 characters."`
	Tags        []string   `json:"tags" doc:"Words to find the link by: at most 32, each up to 64 bytes long. Returned sorted and without duplicates."`
	Campaign    string     `json:"campaign" doc:"Campaign the link belongs to, at most 64 bytes."`
	Status      int        `json:"status" doc:"Status code of the redirect: 301, 302 (default), 307 or 308."`
	State       State      `json:"state" doc:"active (default), paused (answers 404), archived (answers 410 or redirects to the fallback URL) or banned (answers 451 with the reason)."`
	BanReason   string     `json:"ban_reason" doc:"Reason for the ban, which visitors see; at most 200 characters. Only with the state banned."`
	NotBefore   *time.Time `json:"not_before" doc:"When the link opens, to the second; null = immediately. Before that, visitors get a page that counts down and then opens the link."`
	NotAfter    *time.Time `json:"not_after" doc:"When the link expires, to the second; null = never. From then on, visitors get a 410 page or the fallback URL."`
	FallbackURL string     `json:"fallback_url" doc:"Where visitors are sent when the link is expired or archived; empty = a page that says so."`
	Allow       []string   `json:"allow" doc:"Ids of the only platforms that can open the link; empty = all. Returned sorted and without duplicates."`
	Guard       []string   `json:"guard" doc:"Ids of platforms whose visitors get a page that says how to open the link in a browser. Returned sorted and without duplicates."`
	Refused     string     `json:"refused" doc:"What visitors on platforms that are not in allow get: page (default), which says why; 404, as if the link did not exist; or a URL."`
	Quota       *Quota     `json:"quota" doc:"Maximum number of visits that are redirected; null = no limit."`
	HasPassword bool       `json:"has_password" doc:"Whether visitors are asked for a password."`
	Routes      []Route    `json:"routes" doc:"Destinations for visits that meet certain conditions; the first match wins. At most 24."`
	Split       *Split     `json:"split" doc:"Distributes visits that match no route among several destinations, by weight; null = all go to url."`
	Forward     Forward    `json:"forward" doc:"Which parts of the visit's own query and path are forwarded to the destination."`
	UTM         UTM        `json:"utm" doc:"UTM parameters that are added to all destinations of the link."`
	DeepLinks   DeepLinks  `json:"deep_links" doc:"Apps that can open the destination."`
	Preview     *Card      `json:"preview" doc:"Preview card that messengers and social networks show; null = the destination's own. With a card, all visitors get the same page."`
	Template    string     `json:"template" doc:"Name of the template that the link was created from."`
	Filters     []Binding  `json:"filters" doc:"Filters that run on the link's visits, in this order, after the cluster's chain and the domain's: at most 8. A secret parameter is shown as ***, and is kept when sent back as ***."`
	CreatedAt   time.Time  `json:"created_at" doc:"When the link was created."`
	UpdatedAt   time.Time  `json:"updated_at" doc:"When the link was last changed."`
	CreatedBy   string     `json:"created_by" doc:"Who created the link."`
	Revision    Revision   `json:"revision" doc:"Revision of the link's last change, in the form epoch.index."`

	ImportedClicks uint64 `json:"imported_clicks" doc:"Clicks counted elsewhere before the link was imported; they are part of its total."`

	Note string `json:"note" doc:"Text for those who manage the link, at most 2,000 characters on one or more lines. Visitors and edges never get it."`

	Aliases []string `json:"aliases" doc:"Other slugs for the same link, such as those it had before it was renamed: at most 16. Returned sorted and without duplicates."`

	Space string `json:"space" doc:"Space whose members share the link; empty: none."`

	Live *Live `json:"live" doc:"Groups whose codes are shown to visitors, one at a time. This makes the link a live code: url is where visitors go when no group is open. null = an ordinary link."`

	Week *Week `json:"week" doc:"Weekly programme: the link's destination for each day and the texts that staff post. null = visitors always go to url, or where the routes send them."`

	ExternalID string `json:"external_id" doc:"Id of the link in another system, such as an order number: at most 255 characters. No two links on a domain can have the same id."`

	ClickParameter string `json:"click_parameter" doc:"Name of the parameter in which destinations get the click's id, such as sclid, so that POST /v1/conversions can say which click an order came from; empty: none. Redirects with 301 and 308 never include one, because browsers cache them."`

	Page *Page `json:"page" doc:"Buttons on a page that visitors see instead of being redirected, for a profile or a poster. While no button is shown, visitors go to url. null = it redirects."`

	IfMissing bool `json:"if_missing" doc:"The link applies only if the domain's origin answers 404 or 410 for the address. On a domain without an origin it always applies."`

	// LastSlot is the highest id that a group of the link's live code has had.
	LastSlot uint32 `json:"-" doc:"Never shown."`

	// PassKey signs passes for the groups of the link's live code: see Pass.
	PassKey string `json:"-" doc:"Never shown."`

	// Placeholders says that the link's targets contain placeholders, or are fixed; Normalize
	// sets it.
	Placeholders bool `json:"-" doc:"Never shown."`

	// PasswordHash is the hash of the password; see ParsePasswordHash. The
	// control plane sends it only to edges.
	PasswordHash string `json:"-" doc:"Never shown."`
}

// Key returns the key of the link.
func (l *Link) Key() Key { return Key{Domain: l.Domain, Slug: l.Slug} }

// URLs returns every address that the link leads to or shows.
func (l *Link) URLs() []string { return l.AppendURLs(nil) }

// AppendURLs appends the same to urls.
func (l *Link) AppendURLs(urls []string) []string {
	l.eachURL(func(url *string) {
		if *url != "" {
			urls = append(urls, *url)
		}
	})
	return urls
}

func (l *Link) eachURL(yield func(*string)) {
	for _, url := range []*string{&l.URL, &l.FallbackURL, &l.Refused, &l.DeepLinks.IOS} {
		yield(url)
	}
	if a := l.DeepLinks.Android; a != nil {
		yield(&a.URL)
		yield(&a.Fallback)
	}
	for i := range l.Routes {
		yield(&l.Routes[i].To)
	}
	if l.Split != nil {
		for i := range l.Split.Targets {
			yield(&l.Split.Targets[i].URL)
		}
	}
	for i := range l.Live.slots() {
		yield(&l.Live.Slots[i].URL)
	}
	for i := range l.Week.entries() {
		yield(&l.Week.Entries[i].URL)
	}
	for i := range l.buttons() {
		yield(&l.Page.Buttons[i].URL)
	}
}

// Move replaces the prefix from by to in the link's URLs: those equal to from, or
// below it. Both are canonical. Where to lies below from, URLs that are there already
// stay, so that moving twice is the same as once.
func (l *Link) Move(from, to string) {
	_, inward := cutURL(to, from)
	l.eachURL(func(url *string) {
		if _, moved := cutURL(*url, to); moved && inward {
			return
		}
		if rest, found := cutURL(*url, from); found {
			*url = to + rest
		}
	})
}

// cutURL returns what follows base in a URL that is equal to it or below it.
func cutURL(url, base string) (rest string, found bool) {
	rest, found = strings.CutPrefix(url, base)
	return rest, found && (rest == "" || strings.HasSuffix(base, "/") || strings.ContainsRune("/?#", rune(rest[0])))
}

// AppendRecord appends the record of a normalized link to dst. set returns the
// numbers of platform ids. An empty set for a non-empty list of ids is an error:
// a restricted link must not become open to everybody.
func (l *Link) AppendRecord(dst []byte, set func(ids []string) (Platforms, error)) ([]byte, error) {
	fields, err := l.recordFields(l.checkedSet(set))
	if err != nil {
		return dst, err
	}
	return AppendRecord(dst, fields)
}

// AppendAliasRecord is AppendRecord for the record that is stored under an alias of the
// link.
func (l *Link) AppendAliasRecord(dst []byte, set func(ids []string) (Platforms, error)) ([]byte, error) {
	fields, err := l.recordFields(l.checkedSet(set))
	if err != nil {
		return dst, err
	}
	fields.MainSlug = string(l.Slug)
	return AppendRecord(dst, fields)
}

// checkedSet returns set, made to fail where it loses ids.
func (l *Link) checkedSet(set func(ids []string) (Platforms, error)) func(ids []string) (Platforms, error) {
	return func(ids []string) (Platforms, error) {
		if len(ids) == 0 {
			return Platforms{}, nil
		}
		numbers, err := set(ids)
		if err == nil && numbers.IsEmpty() {
			err = fmt.Errorf("encode link record of %s: platform ids do not match their numbers", l.Key())
		}
		return numbers, err
	}
}

func (l *Link) recordFields(set func(ids []string) (Platforms, error)) (f RecordFields, err error) {
	f = RecordFields{
		Kind: l.Kind, State: l.State, Status: l.Status, Revision: l.Revision,
		Destination: l.URL, Fallback: l.FallbackURL, Filters: l.Filters,
		NotAfter: unix(l.NotAfter), NotBefore: unix(l.NotBefore), Password: l.PasswordHash,
		UTM: l.added(), ForwardPath: l.Forward.Path, Placeholders: l.Placeholders, Query: QueryMode(max(slices.Index(queryNames, l.Forward.Query), 0)),
		IOS: l.DeepLinks.IOS, Created: l.CreatedAt.Unix(), Reason: l.BanReason, Live: l.liveFields(), Tags: l.Tags, Campaign: l.Campaign,
	}
	f.IfMissing = l.IfMissing
	if l.Placeholders {
		f.Default = escapePath(l.Forward.Default, "")
	}
	if f.Allow, err = set(l.Allow); err != nil {
		return f, err
	}
	if f.Guard, err = set(l.Guard); err != nil {
		return f, err
	}
	if l.Quota != nil {
		f.Quota, f.QuotaServe = l.Quota.Visits, l.Quota.WhenUnsure == unsureNames[1]
	}
	switch l.Refused {
	case "", RefusedPage:
	case RefusedNotFound:
		f.RefusedNotFound = true
	default:
		f.RefusedURL = l.Refused
	}
	for i := range l.Routes {
		route, err := l.Routes[i].fields(set)
		if err != nil {
			return f, err
		}
		f.Routes = append(f.Routes, route)
	}
	for _, i := range l.Week.Routes() {
		f.Routes = append(f.Routes, l.Week.Entries[i].route())
	}
	if l.Split != nil {
		f.SplitByCookie = l.Split.Sticky == stickyNames[1]
		for _, t := range l.Split.Targets {
			f.Split = append(f.Split, ShareFields{Weight: uint16(t.Weight), To: t.URL})
		}
	}
	if l.DeepLinks.Android != nil {
		f.Android = *l.DeepLinks.Android
	}
	if l.Preview != nil {
		f.Card = *l.Preview
	}
	if l.Page != nil {
		f.Page, f.NotBefore = l.pageFields(), max(f.NotBefore, 1) // a gate makes edges look for more than a destination
	}
	return f, nil
}
