package kit

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"suodi/control/protocol/link"
)

// A template must not send another shop's buyers to its maker, so it asks for what is the maker's own.

// ownQuestions are their texts in a language. A question's second line is its help.
type ownQuestions struct{ address, topics string }

var ownAsks = map[string]ownQuestions{
	"en": {"Where should “%s” lead?", "Which branches or topics can people choose in “%s”?"},
	"zh": {"“%s”打开哪个网址？", "“%s”里有哪些门店或主题？"},
}

var (
	// wholeAddress matches a field that is an address, and addressInText one among words.
	wholeAddress  = regexp.MustCompile(`^(?:[a-zA-Z][a-zA-Z0-9+.-]*://|mailto:|tel:)\S+$`)
	addressInText = regexp.MustCompile(`#小程序://[^\s/]+/(?:[^\s/]+/)?\w+|` +
		`(?:[a-zA-Z][a-zA-Z0-9+]*://|www\.)[!#-'*-;=?-~]*[\w/=]`)
)

// ownName matches the names of those questions.
var ownName = regexp.MustCompile(`^(?:address|topics)_\d+$`)

// KeepsOriginal reports whether a question is one that Pack has added, and some answers do not mention it. Then the
// kit has what its maker had: scripts that export and use a template need not know these questions. A form, which sends
// an empty answer, is told that it is missing.
func (q *Question) KeepsOriginal(answers map[string]string) bool {
	_, isMentioned := answers[q.Name]
	return !isMentioned && q.Default == "" && q.Example != "" && ownName.MatchString(q.Name)
}

// answerIn returns the answer to a question, or what stands in for it; empty if there is neither.
func (q *Question) answerIn(answers map[string]string) string {
	if q.KeepsOriginal(answers) {
		return q.Example
	}
	return cmp.Or(strings.TrimSpace(answers[q.Name]), q.Default)
}

// ownAddress is an address of the maker's, with the title of the first thing that has it.
type ownAddress struct{ address, title string }

// addressesIn adds the addresses in a value to those found so far.
func addressesIn(found []ownAddress, value any, title string) []ownAddress {
	switch value := value.(type) {
	case string:
		if wholeAddress.MatchString(value) {
			return append(found, ownAddress{value, title})
		}
		if strings.HasPrefix(value, "data:") {
			return found
		}
		for _, address := range addressInText.FindAllString(value, -1) {
			found = append(found, ownAddress{address, title})
		}
	case []any:
		for _, element := range value {
			found = addressesIn(found, element, title)
		}
	case map[string]any:
		own, _ := value["title"].(string)
		slug, _ := value["slug"].(string)
		title = cmp.Or(own, slug, title)
		found = addressesIn(found, value["url"], title) // It is what the title names.
		for _, name := range slices.Sorted(maps.Keys(value)) {
			found = addressesIn(found, value[name], title)
		}
	}
	return found
}

// askForAddresses adds a question for each address in some links, unless it is one of the kit's own short URLs or a
// question replaces its beginning. It returns each address with its placeholder.
func (k *Kit) askForAddresses(links []map[string]any, shortURLs []string) (marks [][2]string) {
	var found []ownAddress
	for _, fields := range links {
		found = addressesIn(found, fields, "")
	}
	given := k.Questions
	names := map[string]string{} // by address
	for _, one := range found {
		bare := strings.TrimRight(withoutScheme(one.address), "/")
		isAsked := func(q Question) bool {
			example := strings.TrimRight(withoutScheme(strings.TrimSpace(q.Example)), "/")
			return q.Type == "url" && example != "" && strings.HasPrefix(bare, example)
		}
		path, _, _ := strings.Cut(one.address, "?")
		if slices.Contains(shortURLs, path) || slices.ContainsFunc(given, isAsked) {
			continue
		}
		if names[bare] == "" {
			names[bare] = fmt.Sprintf("address_%d", len(names)+1)
			ask := k.question(ownAsks[k.Language].address, one.title)
			q := Question{Name: names[bare], Ask: ask, Example: one.address}
			if _, err := link.ParseDestination(one.address, link.DestinationPolicy{}); err == nil {
				q.Type = "url"
			}
			k.Questions = append(slices.Clip(k.Questions), q)
		}
		if mark := [2]string{one.address, "{{" + names[bare] + "}}"}; !slices.Contains(marks, mark) {
			marks = append(marks, mark)
		}
	}
	return marks
}

// question returns a question about something with a title.
func (k *Kit) question(format, title string) string {
	const maxTitle = 40
	runes := []rune(markup.ReplaceAllString(title, ""))
	return fmt.Sprintf(cmp.Or(format, "%s"), string(runes[:min(len(runes), maxTitle)]))
}

// topicsOf returns the branches or topics of a live code, which may be nil.
func topicsOf(live *link.Live) (topics []string) {
	if live == nil {
		return nil
	}
	for _, slot := range live.Slots {
		if slot.Topic != "" && !slices.Contains(topics, slot.Topic) {
			topics = append(topics, slot.Topic)
		}
	}
	return topics
}

// askForTopics replaces a packed live code's groups that have a topic by one for each answer to a question.
func (k *Kit) askForTopics(l *link.Link, live map[string]any) {
	topics := topicsOf(l.Live)
	if len(topics) == 0 {
		return
	}
	example := strings.Join(topics[:min(len(topics), maxRepeat/2)], ", ")
	i := slices.IndexFunc(k.Questions, func(q Question) bool { return q.Type == "list" && q.Example == example })
	if i < 0 {
		i = len(k.Questions)
		ask := k.question(ownAsks[k.Language].topics, cmp.Or(l.Title, string(l.Slug)))
		q := Question{Name: fmt.Sprintf("topics_%d", i+1), Ask: ask, Type: "list", Example: example}
		k.Questions = append(slices.Clip(k.Questions), q)
	}
	packed, _ := live["slots"].([]any)
	first := slices.IndexFunc(l.Live.Slots, func(slot link.Slot) bool { return slot.Topic != "" })
	repeated := packed[first].(map[string]any)
	name, _ := repeated["name"].(string)
	topic, _ := repeated["topic"].(string)
	repeated["name"] = "{{one}} 1"
	if strings.Contains(name, topic) {
		repeated["name"] = strings.Replace(name, topic, "{{one}}", 1)
	}
	repeated["topic"], repeated["repeat"] = "{{one}}", k.Questions[i].Name
	slots := []any{repeated}
	for at, slot := range l.Live.Slots {
		if slot.Topic == "" {
			slots = append(slots, packed[at])
		}
	}
	live["slots"] = slots
}
