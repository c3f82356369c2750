package account

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"suodi/control/access/people"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// NewID returns an id for a new user.
func NewID() string {
	var random [6]byte
	_, _ = rand.Read(random[:]) // It never returns an error.
	return "u" + hex.EncodeToString(random[:])
}

// Find returns the user with an id, a name or an address, or nil. It refuses an address that may be a colleague's:
// whoever uses it gives that colleague something.
func Find(r raftstore.Reader, text string, now time.Time) (*state.User, error) {
	user, err := state.FindUser(r, text)
	if err != nil || user == nil || !strings.Contains(text, "@") {
		return user, err
	}
	return user, checkOwnsAddressHere(r, user, now, Conflict)
}

// checkOwnsAddressHere refuses to take a user for the person whom their address belongs to, unless that is certain now.
func checkOwnsAddressHere(r raftstore.Reader, user *state.User, now time.Time, kind Kind) error {
	isCertain, err := state.IsAddressOf(r, user.User, now.UnixNano())
	if err != nil || isCertain {
		return err
	}
	name, address := user.GetName(), user.GetAddress()
	return refuse(kind,
		name+" has the address "+address+" here, and no owner has confirmed that it is theirs; an owner can do that under People, or by setting it again for "+name)
}

// SetAddress gives a user an address. It is certainly theirs if an owner of everything gives it, or if it was before.
func SetAddress(user *statepb.User, text string, byOwner bool) error {
	address, err := people.Address(text)
	if err != nil {
		return err
	}
	wasConfirmed := user.GetAddressConfirmed() && address == user.GetAddress()
	user.Address = address
	user.AddressConfirmed = address != "" && (byOwner || wasConfirmed)
	return nil
}

// nameFrom returns the first of some texts that can be a user's name, with room for a number after it.
func nameFrom(texts ...string) string {
	const longest = people.MaxName - 5
	for _, text := range texts {
		text, _, _ = strings.Cut(text, "@")
		if characters := []rune(text); len(characters) > longest {
			text = string(characters[:longest])
		}
		if name, err := people.Name(text); err == nil {
			return name
		}
	}
	return "user"
}

// freeName returns a name that nobody has, with a number if necessary.
func freeName(r raftstore.Reader, wanted string) (string, error) {
	name := wanted
	for number := 2; ; number++ {
		other, err := state.FindUser(r, name)
		if err != nil || other == nil {
			return name, err
		}
		name = fmt.Sprint(wanted, " ", number)
	}
}
