package move

import (
	"regexp"
	"slices"
)

// Reason says why a page is suggested, or why that is not sure. The API shows reasons as they are.
type Reason string

// The reasons. The first five are sure.
const (
	// SamePath differs only in case, separators, a slash at the end, or an ending such as .html.
	SamePath Reason = "same_path"
	// SameName is the only page with the same last segment, and nothing speaks against it.
	SameName Reason = "same_name"
	// WithoutID is one of these but for the old path's id.
	WithoutID Reason = "without_id"
	// Transliterated is one of these but for the marks on Latin letters: ü has become ue or u.
	Transliterated Reason = "transliterated"
	// SameLink is not a page, but the link that answers the path with a slash at its end, or without it.
	SameLink Reason = "same_link"

	// Several pages have the same last segment, or several old paths with different ids have.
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
	// None is for a path without a suggestion.
	None Reason = "none"
)

// Reasons lists all reasons, the best first.
func Reasons() []Reason {
	return []Reason{
		SamePath, SameName, WithoutID, Transliterated, SameLink,
		Several, CommonName, OtherSection, NoSitemap, Queried, Alike, None,
	}
}

// IsSure reports whether a suggestion can be taken without looking at it.
func (r Reason) IsSure() bool {
	return r == SamePath || r == SameName || r == WithoutID || r == Transliterated || r == SameLink
}

// maxNamesakes is how many pages with the same name are looked at. Of more, the search by words finds the best.
const maxNamesakes = 20

// Match is Suggest for pages with the same name only, perhaps transliterated or without an id. It is much faster, and
// finds all suggestions that may be sure.
func (x *Index) Match(path string, usable func(page string) bool) Suggestion {
	old := shapeOf(path)
	isOther := func(page string) bool { return page != path && usable(page) }
	found := x.matchShape(old, isOther)
	for _, stem := range old.stems() {
		if found.Reason == Alike && stem.isOfID {
			found = x.matchStem(stem.shape, isOther)
		}
	}
	return found
}

// matchStem is Match for an old path without its id.
func (x *Index) matchStem(old shape, usable func(page string) bool) Suggestion {
	found := x.matchShape(old, usable)
	switch {
	case !found.Reason.IsSure():
	case x.numbered[plain(old.nameKey())]: // If there is a kettle-300, then kettle-200 is not the page of all kettles.
		found.Reason = Several
	case !slices.ContainsFunc(wordsOf(old.name()), isWord):
		found.Reason = CommonName
	default:
		found.Reason = WithoutID
	}
	return found
}

func (x *Index) matchShape(old shape, usable func(page string) bool) Suggestion {
	samePath, isExact := x.spelledAs(old, shape.key, x.byKey[plain(old.key())], usable)
	switch {
	case len(samePath) > 0 && isExact:
		return Suggestion{samePath[0], SamePath}
	case len(samePath) > 0 && isOnePage(samePath):
		return Suggestion{samePath[0], Transliterated}
	}
	candidates := x.byName[plain(old.nameKey())]
	if len(candidates) > maxNamesakes {
		return Suggestion{Reason: Several}
	}
	namesakes, isExact := x.spelledAs(old, shape.nameKey, candidates, usable)
	switch {
	case len(namesakes) == 0:
		return Suggestion{Reason: Alike}
	case !isOnePage(namesakes):
		return Suggestion{Reason: Several}
	}
	reason := x.judge(old, shapeOf(namesakes[0]))
	if reason == SameName && !isExact {
		reason = Transliterated
	}
	return Suggestion{namesakes[0], reason}
}

// spelledAs returns the usable candidates that have an old path's key. If there are none, it returns those whose key is
// a transliteration of it.
func (x *Index) spelledAs(
	old shape, keyOf func(shape) string, candidates []int32, usable func(page string) bool,
) (pages []string, isExact bool) {
	var exact, transliterated []string
	for _, number := range candidates[:min(len(candidates), maxNamesakes)] {
		page := x.pages[number]
		switch key := keyOf(shapeOf(page)); {
		case !usable(page):
		case key == keyOf(old):
			exact = append(exact, page)
		case transliterates(key, keyOf(old)):
			transliterated = append(transliterated, page)
		}
	}
	if len(exact) > 0 {
		return exact, true
	}
	return transliterated, false
}

// isOnePage reports whether some paths are spellings of one.
func isOnePage(paths []string) bool {
	key := shapeOf(paths[0]).key()
	return !slices.ContainsFunc(paths[1:], func(path string) bool { return shapeOf(path).key() != key })
}

func isWord(word string) bool { return !isNumber(word) }

// judge says whether the only page with the name of an old one is that page.
func (x *Index) judge(old, page shape) Reason {
	words := wordsOf(old.name())
	kept := page.plainFolders()
	lost := slices.DeleteFunc(old.plainFolders(), func(folder string) bool { return slices.Contains(kept, folder) })
	// If the site still has /men/, then /men/blue-shirt was given up, and has not moved to /women/blue-shirt.
	stillExists := func(folder string) bool { return x.folders[folder] }
	switch {
	case len(words) < 2 || !slices.ContainsFunc(words, isWord):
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
	return slices.DeleteFunc(slices.Clone(s.folders()), func(folder string) bool { return !isLanguage(folder) })
}

func isLanguage(folder string) bool {
	const longest = len("zh-hans")
	return len(folder) <= longest && language.MatchString(folder)
}
