package filters

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // time zones for machines without any
	"unique"

	"github.com/spf13/cobra"

	"suodi/control/cli/usage"
	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// describe returns the visit that the flags of filter run describe.
func (f *tryFlags) describe(cmd *cobra.Command, catalog *visit.Catalog) (*forecast.Description, error) {
	described := &forecast.Description{
		Slug: f.slug, Path: f.path, Query: f.Query,
		UserAgent: f.UserAgent, RequestedWith: f.RequestedWith, Language: f.Language, Referrer: f.Referrer,
		OtherHeaders: pairsOf(f.headers, ":"), Cookies: pairsOf(f.cookies, "="),
	}
	described.Host = []byte(f.host)
	if f.path != "" && !cmd.Flags().Changed("slug") { // It is the one that an edge reads from the path.
		described.Slug = ""
	}
	if err := f.setMethodAndScheme(cmd, described); err != nil {
		return nil, err
	}
	if len(f.lists) > 0 {
		described.Amend = func(facts *abi.Visit) { facts.More = onLists{facts.More, f.lists} }
	}
	zone, err := time.LoadLocation(f.timeZone)
	if err != nil {
		return nil, usage.Wrong(cmd, "--time-zone %q is unknown; use a name such as Asia/Shanghai", f.timeZone)
	}
	if described.Time, err = f.CheckTime(cmd, time.Now().In(zone)); err != nil {
		return nil, err
	}
	country, err := f.CheckCountry(cmd)
	if err != nil {
		return nil, err
	}
	described.Geo = &model.Geo{
		Country: [2]byte([]byte(cmp.Or(country, "ZZ"))), Region: []byte(f.region), ASN: f.asn,
	}
	if described.Address, err = f.CheckIP(cmd); err != nil {
		return nil, err
	}
	described.Link, err = f.link(cmd, catalog)
	return described, err
}

var methodPattern = regexp.MustCompile(`^[A-Za-z-]+$`)

func (f *tryFlags) setMethodAndScheme(cmd *cobra.Command, described *forecast.Description) error {
	if !methodPattern.MatchString(f.method) {
		return usage.Wrong(cmd, "--method %q is invalid; use one such as GET or HEAD", f.method)
	}
	scheme := strings.ToLower(f.scheme)
	if scheme != "http" && scheme != "https" {
		return usage.Wrong(cmd, "--scheme %q is invalid; use http or https", f.scheme)
	}
	described.Method = []byte(strings.ToUpper(f.method))
	described.IsOverHTTP = scheme == "http"
	return nil
}

// pairsOf reads texts that have a name, a separator and a value.
func pairsOf(texts []string, separator string) map[string]string {
	pairs := map[string]string{}
	for _, text := range texts {
		name, value, _ := strings.Cut(text, separator)
		pairs[strings.TrimSpace(name)] = strings.TrimSpace(value)
	}
	return pairs
}

// link returns the visited link.
func (f *tryFlags) link(cmd *cobra.Command, catalog *visit.Catalog) (_ link.Record, err error) {
	fields := link.RecordFields{Tags: f.tags, Campaign: f.campaign}
	if fields.Allow, err = platformSet(cmd, "allow", f.allow, catalog); err != nil {
		return nil, err
	}
	if fields.Guard, err = platformSet(cmd, "guard", f.guard, catalog); err != nil {
		return nil, err
	}
	record, err := model.AssumedLink(fields)
	if err != nil {
		return nil, usage.Wrong(cmd, "no link can have these --tags and this --campaign: %s", err)
	}
	return record, nil
}

func platformSet(cmd *cobra.Command, flag string, ids []string, catalog *visit.Catalog) (set link.Platforms, _ error) {
	for _, id := range usage.Words(ids) {
		platform, isKnown := catalog.ByID(id)
		if !isKnown {
			return set, usage.Wrong(cmd, "--%s %q is not a platform%s", flag, id, didYouMean(id, catalog))
		}
		set.Add(platform.Number)
	}
	return set, nil
}

func didYouMean(id string, catalog *visit.Catalog) string {
	var ids []string
	for _, e := range catalog.Entries() {
		ids = append(ids, e.ID)
	}
	if near := cmp.Or(visit.Meant(id, ids), link.Nearest(id, ids)); near != "" {
		return "; did you mean " + near + "?"
	}
	return ""
}

// onLists puts a visit on some lists, whatever is looked up there.
type onLists struct {
	abi.More
	names []string
}

// Listed implements abi.More.
func (l onLists) Listed(name unique.Handle[string], text []byte, address *[16]byte) bool {
	return slices.Contains(l.names, name.Value()) || l.More.Listed(name, text, address)
}
