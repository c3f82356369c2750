package link

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxFormerTopics is how many former names of topics a live code keeps. The oldest are forgotten first.
const maxFormerTopics = 64

// FormerTopic is a name that a topic once had. Posters name their topic, and stay on the wall when it is renamed.
type FormerTopic struct {
	Name  string `json:"name" doc:"The former name."`
	Topic string `json:"topic" doc:"What the topic is called now."`
}

func (l *Live) hasTopic(topic string) bool {
	hasIt := func(s Slot) bool { return strings.TrimSpace(s.Topic) == topic }
	return topic != "" && slices.ContainsFunc(l.slots(), hasIt)
}

// inheritTopics keeps the former names of topics, and adds those that a change gives up: a topic is renamed when no
// group has it any more, and one that had it has another.
func (l *Live) inheritTopics(old *Live) {
	if old == nil {
		return
	}
	former := slices.Concat(old.FormerTopics, l.FormerTopics)
	for _, was := range old.Slots {
		is := l.FindSlot(was.ID)
		if is == nil || was.Topic == "" || l.hasTopic(was.Topic) {
			continue
		}
		topic := strings.TrimSpace(is.Topic)
		for i := range former {
			if former[i].Topic == was.Topic && topic != "" {
				former[i].Topic = topic
			}
		}
		former = append(former, FormerTopic{Name: was.Topic, Topic: topic})
	}
	l.FormerTopics = former
}

// normalizeFormerTopics keeps each former name once, if it is not a topic's name and leads to one.
func (l *Live) normalizeFormerTopics(p *Problems) {
	var kept []FormerTopic
	for _, former := range l.FormerTopics {
		former.Name = cleanPeoplesText(p, "live.former_topics", former.Name, limit{maxTopic, "characters"})
		former.Topic = cleanPeoplesText(p, "live.former_topics", former.Topic, limit{maxTopic, "characters"})
		isKnown := slices.ContainsFunc(kept, func(other FormerTopic) bool { return other.Name == former.Name })
		if former.Name != "" && !isKnown && !l.hasTopic(former.Name) && l.hasTopic(former.Topic) {
			kept = append(kept, former)
		}
	}
	l.FormerTopics = kept[max(0, len(kept)-maxFormerTopics):]
}

func appendFormerTopics(b []byte, f *LiveFields) ([]byte, error) {
	if f == nil || len(f.FormerTopics) == 0 {
		return b, nil
	}
	var body []byte
	for _, former := range f.FormerTopics {
		if max(len(former.Name), len(former.Topic)) > maxTopic*utf8.UTFMax {
			return b, malformed("a former topic of its live code is too long")
		}
		body = append(append(body, byte(len(former.Name))), former.Name...)
		body = append(append(body, byte(len(former.Topic))), former.Topic...)
	}
	return append(appendSectionHead(b, sectionFormerTopics, 0, len(body)), body...), nil
}

// cutFormerTopic reads the first entry of a section of former topics. Name is nil if there is none, or it is cut off.
func cutFormerTopic(body []byte) (name, topic, rest []byte) {
	if len(body) == 0 || len(body) < 2+int(body[0]) {
		return nil, nil, nil
	}
	name, body = body[1:1+int(body[0])], body[1+int(body[0]):]
	if len(body) < 1+int(body[0]) {
		return nil, nil, nil
	}
	return name, body[1 : 1+int(body[0])], body[1+int(body[0]):]
}

// checkFormerTopics checks the body of a section of former topics.
func checkFormerTopics(body []byte) error {
	isTopic := func(text []byte) bool {
		return len(text) > 0 && len(text) <= maxTopic*utf8.UTFMax && utf8.Valid(text)
	}
	for {
		name, topic, rest := cutFormerTopic(body)
		if !isTopic(name) || !isTopic(topic) {
			return malformed("a former topic of its live code is invalid")
		}
		if len(rest) == 0 {
			return nil
		}
		body = rest
	}
}

// CurrentTopic returns what a topic of the link's live code is called now: its name, unless it was renamed.
func (r Record) CurrentTopic(name []byte) []byte {
	for body := r.section(sectionFormerTopics); len(body) > 0; {
		former, topic, rest := cutFormerTopic(body)
		if bytes.Equal(former, name) {
			return topic
		}
		body = rest
	}
	return name
}

func (r Record) formerTopics() (all []FormerTopic) {
	for body := r.section(sectionFormerTopics); len(body) > 0; {
		name, topic, rest := cutFormerTopic(body)
		all = append(all, FormerTopic{Name: string(name), Topic: string(topic)})
		body = rest
	}
	return all
}
