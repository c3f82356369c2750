package move

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

const (
	// maxLooked is through how many pages with a word in common a search goes, and maxCompared how many of them it
	// compares in full. They make a suggestion cost the same on a site of any size.
	maxLooked, maxCompared = 3000, 30
	// nameShare is how much the last segment counts in the likeness of two paths.
	nameShare = 0.65
	// minLikeness is the likeness below which a page is not suggested, and minSpelling that below which two names are
	// not taken for one with a typing error.
	minLikeness, minSpelling = 0.45, 0.7
)

// Index finds the page of a site that is most like a path. It does not change, and several goroutines may use it.
type Index struct {
	pages []string
	// complete says that the pages include a sitemap's, and not only those that happened to be visited.
	complete bool

	// All keys but those of byWord are in their plain form.
	byKey, byName, byWord map[string][]int32
	folders               map[string]bool // the names of all
	numbered              map[string]bool // the names that some page has with a number
}

// NewIndex returns the index of some pages, each of which is there once. Of two that are as good, the earlier is
// suggested. Complete says that they include a sitemap's.
func NewIndex(pages []string, complete bool) *Index {
	x := &Index{
		pages: pages, complete: complete, folders: map[string]bool{}, numbered: map[string]bool{},
		byKey:  make(map[string][]int32, len(pages)),
		byName: make(map[string][]int32, len(pages)),
		byWord: map[string][]int32{},
	}
	add := func(to map[string][]int32, key string, page int) { to[key] = append(to[key], int32(page)) }
	for i, page := range pages {
		s := shapeOf(page)
		add(x.byKey, plain(s.key()), i)
		add(x.byName, plain(s.nameKey()), i)
		for _, word := range searchWords(s) {
			add(x.byWord, word, i)
		}
		for _, folder := range s.plainFolders() {
			x.folders[folder] = true
		}
		for _, stem := range s.stems() {
			x.numbered[plain(stem.nameKey())] = true
		}
	}
	return x
}

// Len returns the number of pages.
func (x *Index) Len() int { return len(x.pages) }

// searchWords returns the words by which a path is found: its own, and both ends of those in its name, one of which
// survives a typing error.
func searchWords(s shape) []string {
	const end = 3
	words := wordsOf(s.segments...)
	for _, word := range wordsOf(s.name()) {
		if letters := []rune(word); len(letters) > end+1 && !isNumber(word) {
			words = append(words, string(letters[:end])+"…", "…"+string(letters[len(letters)-end:]))
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// Suggestion is the page that a missing path should lead to.
type Suggestion struct {
	Page   string // empty: none is alike
	Reason Reason
}

// Suggest returns the page that is most like a path, among those that are usable.
func (x *Index) Suggest(path string, usable func(page string) bool) Suggestion {
	found := x.Match(path, usable)
	if found.Page == "" {
		found.Page = x.mostAlike(shapeOf(path), usable)
	}
	if found.Page == "" {
		return Suggestion{}
	}
	return found
}

// SuggestForQuery is Suggest for a path with parameters, one of which may have the name of the page.
func (x *Index) SuggestForQuery(path, query string, usable func(page string) bool) Suggestion {
	const shortestName = 3 // Every site has a page 2.
	for pair := range strings.SplitSeq(query, "&") {
		_, value, _ := strings.Cut(pair, "=")
		if len(value) < shortestName {
			continue
		}
		if found := x.Match("/"+value, usable); found.Page != "" {
			return Suggestion{found.Page, Queried}
		}
	}
	// The path of a script that serves all pages, or of a page that still exists, says nothing about what is missing.
	old := shapeOf(path)
	isPath := func(page int32) bool { return x.pages[page] == path }
	if len(old.segments) == 0 || slices.ContainsFunc(x.byKey[plain(old.key())], isPath) {
		return Suggestion{}
	}
	return x.Suggest(path, usable)
}

// rarity is how much it says that two paths share a word.
func (x *Index) rarity(word string) float64 {
	return math.Log(1 + float64(len(x.pages))/float64(max(1, len(x.byWord[word]))))
}

// candidates returns the pages that share most with a path.
func (x *Index) candidates(s shape) []candidate {
	words := searchWords(s)
	slices.SortStableFunc(words, func(a, b string) int { return cmp.Compare(len(x.byWord[a]), len(x.byWord[b])) })
	shared := map[int32]float64{}
	left := maxLooked
	for _, word := range words {
		pages, rarity := x.byWord[word], x.rarity(word)
		if len(pages) > left && len(shared) > 0 {
			break
		}
		for _, page := range pages[:min(len(pages), left)] {
			shared[page] += rarity
		}
		left -= min(len(pages), left)
	}
	var best []candidate
	for page, score := range shared {
		one := candidate{page: page, shared: score, length: len(x.pages[page])}
		if len(best) < maxCompared || one.compare(best[maxCompared-1]) < 0 {
			at, _ := slices.BinarySearchFunc(best, one, candidate.compare)
			best = slices.Insert(best[:min(len(best), maxCompared-1)], at, one)
		}
	}
	return best
}

// candidate is a page that shares words with a path.
type candidate struct {
	page   int32
	shared float64 // the rarity of those words
	length int
}

// compare puts the better of two candidates first.
func (c candidate) compare(other candidate) int {
	return cmp.Or(
		cmp.Compare(other.shared, c.shared), cmp.Compare(c.length, other.length), cmp.Compare(c.page, other.page),
	)
}

func (x *Index) mostAlike(s shape, usable func(string) bool) (best string) {
	most := minLikeness
	namesakes := x.byName[plain(s.nameKey())]
	compared := slices.Clone(namesakes[:min(len(namesakes), maxNamesakes)])
	for _, candidate := range x.candidates(s) {
		compared = append(compared, candidate.page)
	}
	for _, number := range compared {
		page := x.pages[number]
		if likeness := x.likeness(s, shapeOf(page)); likeness > most && usable(page) {
			best, most = page, likeness
		}
	}
	return best
}

// likeness returns how alike two paths are, from 0 to 1.
func (x *Index) likeness(a, b shape) float64 {
	// Another number is another thing, not a typing error.
	if a.kind != b.kind || conflict(numbersOf(a.name()), numbersOf(b.name())) {
		return 0
	}
	const inAnyOrder = 0.9 // The same words in another order are not quite the same name.
	names := inAnyOrder * x.sharedWords(wordsOf(a.name()), wordsOf(b.name()))
	if spelling := spellingLikeness(a.name(), b.name()); spelling >= minSpelling {
		names = max(names, spelling)
	}
	return nameShare*names + (1-nameShare)*x.sharedWords(wordsOf(a.segments...), wordsOf(b.segments...))
}

// sharedWords returns the share of two sorted lists of words that is in both. Rare words count more.
func (x *Index) sharedWords(a, b []string) float64 {
	var shared, all float64
	for _, word := range a {
		all += x.rarity(word)
		if _, inBoth := slices.BinarySearch(b, word); inBoth {
			shared += 2 * x.rarity(word)
		}
	}
	for _, word := range b {
		all += x.rarity(word)
	}
	if all == 0 {
		return 0
	}
	return shared / all
}
