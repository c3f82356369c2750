package clicks

import "suodi/control/protocol/clicks"

// texts assigns numbers to the texts of values: a click has a dozen, nearly all of
// which are known. 0 means no value.
type texts struct {
	names   []string          // by number
	numbers map[string]uint32 // also of forms that clicks.CleanValue changes
	size    int               // approximate, in bytes
}

func newTexts() texts { return texts{names: []string{""}, numbers: map[string]uint32{}} }

// text returns the number of a value.
func (t *texts) text(value string) uint32 {
	if value == "" {
		return 0
	}
	if number, found := t.numbers[value]; found {
		return number
	}
	return t.learn(value)
}

// bytes is text for bytes, which are copied only if they are new.
func (t *texts) bytes(value []byte) uint32 {
	if len(value) == 0 {
		return 0
	}
	if number, found := t.numbers[string(value)]; found {
		return number
	}
	return t.learn(string(value))
}

// learn assigns a number to a value: that of its clean form, which other values may
// share.
func (t *texts) learn(value string) uint32 {
	clean := clicks.CleanValue(value)
	if clean == "" {
		return 0
	}
	number, found := t.numbers[clean]
	if !found {
		number = uint32(len(t.names))
		t.names = append(t.names, clean)
		t.numbers[clean] = number
		t.size += 64 + len(clean)
	}
	if clean != value {
		t.numbers[value] = number
		t.size += 48 + len(value)
	}
	return number
}
