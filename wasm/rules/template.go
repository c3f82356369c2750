package rules

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"suodi/wasm/abi"
)

// placeholder matches a placeholder of a URL template.
var placeholder = regexp.MustCompile(`\{[^{}]*\}`)

// route returns the verdict of a route after checking the placeholders of its URL, which
// the host replaces.
func (g *generator) route(rule *Rule) (abi.Verdict, error) {
	to, err := g.template("to", rule.to, func(text string) string { return text })
	if err != nil {
		return 0, err
	}
	address, err := g.urlAddress(to)
	if err != nil {
		return 0, g.errorAt(0, "%v", err)
	}
	length := uint32(len(to))
	if !strings.Contains(to, "{") {
		return abi.NewRoute(address, length), nil
	}
	return abi.NewTemplate(address, length), nil
}

// urlAddress returns where the module has a route's URL. Those of a site are too many to be literals.
func (g *generator) urlAddress(to string) (uint32, error) {
	if g.index != nil {
		return g.indexTable([]byte(to))
	}
	ref, err := g.literal(to)
	return visitAddress + ref&0xffff, err
}

// template returns the text of a field as a template for the host, with what is between its placeholders encoded.
func (g *generator) template(field string, n *yaml.Node, encode func(string) string) (string, error) {
	var template strings.Builder
	found := placeholder.FindAllStringIndex(n.Value, -1)
	done := 0
	for i, at := range found {
		name, err := g.placeholder(n.Value[at[0]+1 : at[1]-1])
		if i == abi.MaxPlaceholders {
			err = fmt.Errorf("%d placeholders; the limit is %d", len(found), abi.MaxPlaceholders)
		}
		if err != nil {
			offset := utf8.RuneCountInString(n.Value[:at[0]])
			return "", g.source.errorAt(g.source.within(n, offset), "%s: %v", field, err)
		}
		template.WriteString(encode(n.Value[done:at[0]]) + "{" + name + "}")
		done = at[1]
	}
	return template.String() + encode(n.Value[done:]), nil
}

// placeholder checks a placeholder, and returns the name that the host knows it by.
func (g *generator) placeholder(name string) (string, error) {
	if param, isParam := strings.CutPrefix(name, "params."); isParam {
		p, declared := g.params[param]
		switch {
		case !declared:
			return "", fmt.Errorf("unknown parameter %s%s", quote(param), didYouMean(param, keys(g.params)))
		case p.Secret:
			return "", fmt.Errorf("parameter %q is secret, and a URL would reveal it", param)
		}
		return name, nil
	}
	if groupNumber.MatchString(name) {
		return g.group(int(name[0] - '0'))
	}
	if abi.IsPart(name) {
		g.needs |= abi.FactPath
		return name, nil
	}
	if fact, isFact := abi.PlaceholderFact(name); isFact {
		g.needs |= fact
		return name, nil
	}
	if group, isGroup, err := g.namedGroup(name); isGroup {
		return group, err
	}
	known := abi.Placeholders()
	for _, param := range keys(g.params) {
		known = append(known, "params."+param)
	}
	if plain := strings.TrimPrefix(name, "visit."); slices.Contains(known, plain) {
		return "", fmt.Errorf("unknown placeholder {%s}; did you mean {%s}?", name, plain)
	}
	if hint := didYouMean(name, known); hint != "" {
		return "", fmt.Errorf("unknown placeholder {%s}%s", name, hint)
	}
	return "", fmt.Errorf("unknown placeholder {%s}; the placeholders are %s", name, strings.Join(known, ", "))
}

// ownDestination matches what people write for the link's own destination.
var ownDestination = regexp.MustCompile(`^\{(?:link\.)?(?:destination|url|target|link|to)\}`)

// checkURL checks the URL of a route. The edge checks it again as any destination.
func checkURL(template string) error {
	example, followsHost := exampleURL(template)
	isUnfit := func(c rune) bool { return c == '\\' || unicode.IsControl(c) || unicode.IsSpace(c) }
	switch {
	case ownDestination.MatchString(template):
		return errors.New("to add to the link's own destination, write then: pass and add: {utm_source: wechat}")
	case strings.HasPrefix(template, "//"):
		return errors.New("a path begins with one slash; for another host, write https:// before it")
	case !followsHost:
		return errors.New("placeholders can only come after the host and a slash: https://example.com/{slug}")
	case strings.ContainsAny(example, "{}"):
		return errors.New("a placeholder is a name in braces, such as {slug}; braces in the URL itself are written %7B and %7D")
	case strings.ContainsFunc(example, isUnfit):
		return errors.New("a URL cannot contain white space, control characters or backslashes")
	}
	u, err := url.Parse(example)
	switch {
	case err != nil:
		return errors.New("not a URL")
	case u.User != nil:
		return errors.New("a URL cannot contain a user name or password")
	case strings.HasPrefix(example, "/"):
		return nil
	case opensApp(example) && strings.Contains(example, "://") && !isNotForApps(u.Scheme):
		return nil
	case u.Scheme != "http" && u.Scheme != "https" || u.Host == "":
		return errors.New("must be a complete http or https URL, a path that begins with a slash, or an app's URL such as myapp://item/7")
	}
	return nil
}

// opensApp reports whether the URL of a route leads neither to the web nor to a path.
func opensApp(to string) bool {
	scheme, _, _ := strings.Cut(strings.ToLower(to), ":")
	return !strings.HasPrefix(to, "/") && scheme != "http" && scheme != "https"
}

// isNotForApps reports whether a scheme runs code, reads files or is a slip for https. Edges refuse some more.
func isNotForApps(scheme string) bool {
	const known = "about blob content data file ftp intent javascript vbscript view-source"
	return scheme == "" || slices.Contains(strings.Fields(known), scheme) || distance(scheme, "https") <= 1 ||
		distance(scheme, "http") <= 1
}

// exampleURL returns a possible result of a template, and whether its placeholders follow
// the host.
func exampleURL(s string) (example string, ok bool) {
	example = placeholder.ReplaceAllString(s, "x")
	before, _, hasPlaceholders := strings.Cut(s, "{")
	if !hasPlaceholders || strings.HasPrefix(s, "/") {
		return example, true
	}
	_, afterScheme, _ := strings.Cut(before, "://")
	return example, strings.ContainsAny(afterScheme, "/?#")
}
