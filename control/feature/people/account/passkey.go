package account

import (
	"bytes"
	"slices"

	"suodi/control/access/signin"
	"suodi/control/state/statepb"
)

// maxPasskeys is how many passkeys a user may have.
const maxPasskeys = 20

// AddPasskey gives a user another passkey.
func AddPasskey(user *statepb.User, passkey *statepb.Passkey) error {
	if len(user.GetPasskeys()) >= maxPasskeys {
		return refuse(Conflict, "you already have the maximum number of passkeys; delete one first")
	}
	user.Passkeys = append(user.Passkeys, passkey)
	return nil
}

// RemovePasskey takes a passkey from a user, unless they could not sign in any more.
func RemovePasskey(user *statepb.User, id []byte) error {
	user.Passkeys = slices.DeleteFunc(user.Passkeys, func(passkey *statepb.Passkey) bool {
		return bytes.Equal(passkey.GetId(), id)
	})
	if len(user.GetPasskeys()) == 0 && len(user.GetIdentities()) == 0 && user.GetPasswordHash() == "" {
		return refuse(Conflict,
			"this passkey is your only way to sign in; choose a password or add another passkey first")
	}
	return nil
}

// RecordUse notes in a user's passkey that they have signed in with it. It fails if the passkey has been removed.
func RecordUse(user *statepb.User, use *signin.Use) (err error) {
	for _, passkey := range user.GetPasskeys() {
		if bytes.Equal(passkey.GetId(), use.ID) {
			passkey.Credential, err = use.Record(passkey.GetCredential())
			return err
		}
	}
	return signin.ErrPasskey
}
