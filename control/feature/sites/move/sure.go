package move

import (
	"regexp"
	"slices"
)

// Reason says why a page is suggested, or why that is not sure. The API shows reasons as they are.
type Reason string

// The reasons. The first two are sure.
const (
	// SamePath differs only in case, separators, a slash at the end, or an ending such as .html.
	SamePath Reason = "same_path"
	// SameName is the only page with the same last segment, and nothing speaks against it.
	SameName Reason = "same_name"

	// Several pages have the same last segment.
	Several Reason = "several"
	// CommonName is a last segment that is one word or a number, which unrelated pages may share.
	CommonName Reason = "common_name"
	// OtherSection is in another part of the site, year or language.
	OtherSection Reason = "other_section"
	// NoSitemap is the only such page that was visited, but others may exist.
	NoSitemap Reason = "no_sitemap"
	// Queried was requested with parameters, which may have chosen different pages.
	Queried Reason = "query"
	// Alike only shares words or letters.
	Alike Reason = "alike"
)

// IsSure reports whether a suggestion can be taken without looking at it.
func (r Reason) IsSure() bool { return r == SamePath || r == SameName }

// maxNamesakes is how many pages with the same name are looked at. Of more, the search by words finds the best.
const maxNamesakes = 20

// Match is Suggest for pages with the same name only. It is much faster, and finds all suggestions that are sure.
func (x *Index) Match(path string, usable func(page string) bool) Suggestion {
	old := shapeOf(path)
	isOther := func(page int32) bool { return x.pages[page] != path && usable(x.pages[page]) }
	same := x.byKey[old.key()]
	if i := slices.IndexFunc(same, isOther); i >= 0 {
		return Suggestion{x.pages[same[i]], SamePath}
	}
	namesakes := x.byName[old.nameKey()]
	if len(namesakes) > maxNamesakes {
		return Suggestion{Reason: Several}
	}
	var only string
	for _, page := range namesakes {
		switch {
		case !isOther(page):
		case only == "":
			only = x.pages[page]
		case shapeOf(only).key() != shapeOf(x.pages[page]).key():
			return Suggestion{Reason: Several}
		}
	}
	if only == "" {
		return Suggestion{Reason: Alike}
	}
	return Suggestion{only, x.judge(old, shapeOf(only))}
}

// judge says whether the only page with the name of an old one is that page.
func (x *Index) judge(old, page shape) Reason {
	words := wordsOf(old.name())
	lost := slices.DeleteFunc(slices.Clone(old.folders()), func(folder string) bool {
		return slices.Contains(page.folders(), folder)
	})
	// If the site still has /men/, then /men/blue-shirt was given up, and has not moved to /women/blue-shirt.
	stillExists := func(folder string) bool { return x.folders[folder] }
	switch {
	case len(words) < 2 || !slices.ContainsFunc(words, func(word string) bool { return !isNumber(word) }):
		return CommonName
	case slices.ContainsFunc(lost, stillExists),
		conflict(numbersOf(old.folders()...), numbersOf(page.folders()...)),
		conflict(languagesOf(old), languagesOf(page)):
		return OtherSection
	case !x.complete && (len(lost) > 0 || len(old.folders()) == 0):
		return NoSitemap
	}
	return SameName
}

// conflict reports whether each of two lists has something that the other lacks.
func conflict(a, b []string) bool {
	hasOwn := func(one, other []string) bool {
		return slices.ContainsFunc(one, func(word string) bool { return !slices.Contains(other, word) })
	}
	return hasOwn(a, b) && hasOwn(b, a)
}

var language = regexp.MustCompile(`^[a-z]{2}(-[a-z]{2,4})?$`)

// languagesOf returns the folders that may name a language, such as de or zh-cn.
func languagesOf(s shape) []string {
	const longest = len("zh-hans")
	return slices.DeleteFunc(slices.Clone(s.folders()), func(folder string) bool {
		return len(folder) > longest || !language.MatchString(folder)
	})
}
