package head

import (
	"bytes"
	"encoding/binary"
	"strings"
)

// cutLine cuts off a line that ends with CR LF and has no other control characters.
func cutLine(text []byte) (line, rest []byte, isLine bool) {
	end := indexControl(text)
	rest, isLine = bytes.CutPrefix(text[end:], []byte(lineEnd))
	return text[:end], rest, isLine
}

const (
	wordSize = 8
	// eachByte repeats a byte throughout a word when it is multiplied by it.
	eachByte = 0x0101010101010101
	del      = 0x7f
)

// indexControl returns the index of the first control character, or the length of a text that has none.
func indexControl(text []byte) int {
	i := 0
	for i+wordSize <= len(text) && !hasControl(binary.LittleEndian.Uint64(text[i:])) {
		i += wordSize
	}
	for i < len(text) && text[i] >= ' ' && text[i] != del {
		i++
	}
	return i
}

// hasControl reports whether one of the bytes of a word is a control character.
func hasControl(word uint64) bool {
	return hasByteBelow(word, ' ') || hasByteBelow(word^(del*eachByte), 1)
}

// hasByteBelow relies on the subtraction setting the high bit of the first such byte. The limit is at most 128.
func hasByteBelow(word, limit uint64) bool {
	return (word-limit*eachByte)&^word&(0x80*eachByte) != 0
}

// upper and lower have each character of a header's name in that case, and 0 for those that a name must not have.
var upper, lower = tableOf(strings.ToUpper), tableOf(strings.ToLower)

// tokenCharacters are those of RFC 9110, 5.6.2.
const tokenCharacters = "!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

func tableOf(changeCase func(string) string) *[256]byte {
	var table [256]byte
	for i, changed := range []byte(changeCase(tokenCharacters)) {
		table[tokenCharacters[i]] = changed
	}
	return &table
}

// caseAfter returns the table for the character that follows another in a canonical name.
func caseAfter(previous byte) *[256]byte {
	if previous == '-' {
		return upper
	}
	return lower
}

// nameOf returns the name of the header in a line; nil if the line is none.
func nameOf(line []byte) (name []byte, isCanonical bool) {
	isCanonical = true
	wanted := upper
	for i, character := range line {
		switch {
		case character == ':':
			return line[:i], isCanonical
		case wanted[character] == 0:
			return nil, false
		case wanted[character] != character:
			isCanonical = false
		}
		wanted = caseAfter(character)
	}
	return nil, false
}

func appendCanonical(to, name []byte) []byte {
	wanted := upper
	for _, character := range name {
		to = append(to, wanted[character])
		wanted = caseAfter(character)
	}
	return to
}

// trimSpaces is bytes.Trim for spaces, but is not nil for an empty value: that differs from a missing one.
func trimSpaces(value []byte) []byte {
	for len(value) > 0 && value[0] == ' ' {
		value = value[1:]
	}
	for len(value) > 0 && value[len(value)-1] == ' ' {
		value = value[:len(value)-1]
	}
	return value
}
