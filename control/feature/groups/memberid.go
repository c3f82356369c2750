package groups

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"suodi/control/api/endpoint"
)

// phone matches mobile phone numbers without spaces and dashes.
var phone = regexp.MustCompile(`^(((\+|00)?86)?1[3-9]\d{9}|\+\d{8,15})$`)

// maxMemberID is the longest id of a member, in bytes.
const maxMemberID = 128

// cardDigits is the length of a Chinese identity card number: six digits for the district, eight
// for the date of birth, three for a sequence number and a check digit.
const cardDigits = 18

// checkMembers refuses invalid ids, and numbers that identify a person to anybody: those of mobile phones and identity
// cards.
func checkMembers(ids []string, now time.Time) error {
	// If a system's own numbers are as long as those of identity cards, some will pass for one by chance.
	hasOwnNumbers := slices.ContainsFunc(ids, func(id string) bool {
		return len(id) == cardDigits && strings.Trim(id, "0123456789") == "" && !isCard(id, now)
	})
	for i, id := range ids {
		field := fmt.Sprintf("ids[%d]", i)
		if id == "" || len(id) > maxMemberID {
			return endpoint.InvalidField(field, "", "is not an id; use 1 to 128 bytes")
		}
		number := withoutSeparators(id)
		if phone.MatchString(number) || isCard(number, now) && !hasOwnNumbers {
			return endpoint.InvalidField(field, "",
				"looks like a phone or identity card number; use an id that does not identify the person to others")
		}
	}
	return nil
}

// withoutSeparators removes the spaces and dashes with which people write long numbers.
func withoutSeparators(id string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.Is(unicode.Pd, r) {
			return -1
		}
		return r
	}, id)
}

// isCard reports whether a number has the check digit and the date of birth of an identity card.
func isCard(number string, now time.Time) bool {
	if len(number) != cardDigits {
		return false
	}
	sum, weight := 0, 1
	for i := cardDigits - 1; i >= 0; i-- {
		digit := int(number[i]) - '0'
		if i == cardDigits-1 && (number[i] == 'X' || number[i] == 'x') {
			digit = 10
		} else if digit < 0 || digit > 9 {
			return false
		}
		sum += digit * weight
		weight = weight * 2 % 11
	}
	born, err := time.Parse("20060102", number[6:14])
	return sum%11 == 1 && err == nil && born.Year() >= 1900 && born.Before(now)
}
