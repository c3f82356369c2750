package move

import "slices"

// Trend is where the old paths of a site lead, taken together. One path alone cannot tell a section that has been
// renamed from one that is unrelated, nor an id from a number that tells two pages apart.
type Trend struct {
	// moves counts the paths that lead from an old section to a new one.
	moves map[string]map[string]int
	// names has the first old name that leads to a page, and contested the pages that another one leads to as well.
	names     map[string]string
	contested map[string]bool
}

// NewTrend returns the trend of no paths.
func NewTrend() *Trend {
	return &Trend{moves: map[string]map[string]int{}, names: map[string]string{}, contested: map[string]bool{}}
}

// sectionsOf returns the folders that say what kind of page a path is, in their plain form.
func sectionsOf(s shape) []string {
	return slices.DeleteFunc(s.plainFolders(), func(folder string) bool {
		return isLanguage(folder) || number.MatchString(folder)
	})
}

// topOf returns the first of some sections; it is empty for the root.
func topOf(sections []string) string {
	if len(sections) == 0 {
		return ""
	}
	return sections[0]
}

// asNamed returns an old path in the shape that has a page's name, if there is one.
func asNamed(old, page shape) (named shape, found bool) {
	name := plain(page.nameKey())
	for _, stem := range old.stems() {
		if plain(stem.nameKey()) == name {
			return stem.shape, true
		}
	}
	return old, plain(old.nameKey()) == name
}

// Add notes that an old path leads to a page, by a link or by its name.
func (t *Trend) Add(path, to string) {
	whole, page := shapeOf(path), shapeOf(to)
	old, isNamesake := asNamed(whole, page)
	from := topOf(sectionsOf(old))
	if t.moves[from] == nil {
		t.moves[from] = map[string]int{}
	}
	t.moves[from][topOf(sectionsOf(page))]++
	if !isNamesake {
		return
	}
	name := plain(whole.nameKey())
	if first, known := t.names[to]; !known {
		t.names[to] = name
	} else if first != name {
		t.contested[to] = true
	}
}

// Review returns the suggestion for a path that was added. It is no longer sure if the other paths speak against it.
func (t *Trend) Review(path string, found Suggestion) Suggestion {
	switch {
	case !found.Reason.IsSure() || found.Reason == SamePath:
	case !t.isRelated(shapeOf(path), shapeOf(found.Page)):
		found.Reason = OtherSection
	case found.Reason == WithoutID && t.contested[found.Page]:
		found.Reason = Several
	}
	return found
}

// isRelated reports whether a page has a section of its old namesake, or is where most of that one's section has gone.
func (t *Trend) isRelated(old, page shape) bool {
	old, _ = asNamed(old, page)
	from, to := sectionsOf(old), sectionsOf(page)
	isKept := func(section string) bool { return slices.Contains(to, section) }
	if len(from) == 0 || slices.ContainsFunc(from, isKept) {
		return true
	}
	moves := t.moves[topOf(from)]
	alike := moves[topOf(to)]
	for section, count := range moves {
		if section != topOf(to) && count >= alike {
			return false
		}
	}
	// One folder may have been renamed. That several were takes more than one path to believe.
	return len(from) == 1 || alike > 1
}
