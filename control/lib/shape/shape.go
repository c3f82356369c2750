// Package shape measures texts before they are decoded. A decoder makes a few hundred bytes of the
// two in {}, so a limit on bytes alone does not bound memory. It must know nothing of what the texts
// mean.
package shape

import "fmt"

const (
	// MaxValues is how many values the JSON of one thing may have. A link that reaches every limit
	// of its fields has about half as many.
	MaxValues = 20_000
	// MaxDepth is how deeply lists and objects may be nested.
	MaxDepth = 32
)

// CheckJSON refuses JSON with more than a number of values, or with more than MaxDepth levels. It
// does not allocate, and does not validate: errors of syntax are left to the decoder. Its errors are
// clauses whose subject is the text.
func CheckJSON[T ~string | ~[]byte](text T, maxValues int) error {
	values, depth := 1, 0
	opened := false // a list or an object has begun, and it is not known yet whether it is empty
	for i := 0; i < len(text); i++ {
		c := text[i]
		if c <= ' ' {
			continue
		}
		if c == ',' || opened && c != ']' && c != '}' {
			values++
		}
		opened = c == '[' || c == '{'
		switch c {
		case '"':
			i = closingQuote(text, i)
		case '[', '{':
			depth++
		case ']', '}':
			depth--
		}
		if values > maxValues {
			return tooManyValues(maxValues)
		}
		if depth > MaxDepth {
			return errTooDeep
		}
	}
	return nil
}

// closingQuote returns the index of the quote that ends a string, or one past the text.
func closingQuote[T ~string | ~[]byte](text T, opening int) int {
	i := opening + 1
	for i < len(text) && text[i] != '"' {
		if text[i] == '\\' {
			i++
		}
		i++
	}
	return i
}

var errTooDeep = fmt.Errorf("is nested more than %d levels deep; check its brackets", MaxDepth)

func tooManyValues(most int) error {
	return fmt.Errorf("has more than %d values; shorten its lists", most)
}
