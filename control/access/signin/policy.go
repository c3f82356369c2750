package signin

import (
	_ "embed"
	"fmt"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"suodi/control/protocol/link"
)

// The length of passwords, in characters and bytes.
const (
	MinPassword = 10
	maxPassword = 256
)

// common has the most common passwords that are long enough, in lower case: see common.md.
//
//go:embed common.txt
var common string

var isCommon = sync.OnceValue(func() map[string]bool {
	all := map[string]bool{}
	for one := range strings.Lines(common) {
		all[strings.TrimSpace(one)] = true
	}
	return all
})

// normal returns a password in a form that does not depend on the keyboard.
func normal(password string) string { return norm.NFC.String(password) }

// Check returns what is wrong with a new password of somebody with these names.
func Check(password string, names ...string) error {
	wrong := func(reason, hint string) error {
		return &link.FieldError{Field: "password", Reason: reason, Hint: hint}
	}
	password = normal(password)
	n := utf8.RuneCountInString(password)
	lower := strings.ToLower(password)
	switch {
	case !utf8.ValidString(password) || strings.ContainsFunc(password, unicode.IsControl):
		return wrong("has a character that cannot be typed", "remove it")
	case n < MinPassword:
		return wrong(fmt.Sprintf("has %d characters", n), fmt.Sprintf("use at least %d; several words are easy to remember", MinPassword))
	case len(password) > maxPassword:
		return wrong("is too long", fmt.Sprintf("use at most %d bytes", maxPassword))
	case isCommon()[lower] || isPlain(lower):
		return wrong("is one that many people use", "choose several unrelated words")
	}
	for _, name := range names {
		if name = strings.ToLower(normal(name)); utf8.RuneCountInString(name) >= 3 && strings.Trim(strings.ReplaceAll(lower, name, ""), "0123456789!?.-_ ") == "" {
			return wrong("is your name", "choose something that others do not know")
		}
	}
	return nil
}

// isPlain reports whether a password repeats a few characters, or goes on from each to the next.
func isPlain(password string) bool {
	runes := []rune(password)
	steps, different := map[rune]int{}, map[rune]bool{runes[0]: true}
	for i := 1; i < len(runes); i++ {
		steps[runes[i]-runes[i-1]]++
		different[runes[i]] = true
	}
	return len(different) <= 3 || max(steps[1], steps[-1], steps[0]) >= len(runes)-2
}
