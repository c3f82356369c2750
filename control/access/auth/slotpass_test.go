package auth_test

import (
	"strings"
	"testing"
	"time"

	"suodi/control/access/auth"
)

func TestSlotPass(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_800_000_000, 0)
	secret := []byte("0123456789abcdef0123456789abcdef")
	pass := auth.SlotPass{Domain: "go.example", Slug: "福利/群", Link: "17", Slot: 3, Expires: now.Add(auth.SlotPassTime)}
	pass.By = "u0123456789ab"
	if got, err := auth.ParseSlotPass(secret, pass.Sign(secret), now); err != nil || *got != pass {
		t.Fatalf("read back %+v, %v", got, err)
	}
	pass.By = ""
	text := pass.Sign(secret)
	got, err := auth.ParseSlotPass(secret, text, now)
	if err != nil || got.Domain != pass.Domain || got.Slug != pass.Slug || got.Link != pass.Link || got.Slot != 3 || !got.Expires.Equal(pass.Expires) {
		t.Fatalf("read back %+v, %v", got, err)
	}
	for name, test := range map[string]struct {
		secret []byte
		text   string
		now    time.Time
	}{
		"a day later":        {secret, text, now.Add(auth.SlotPassTime)},
		"valid for too long": {secret, auth.SlotPass{Domain: "a", Slug: "b", Slot: 1, Expires: now.Add(1000 * time.Hour)}.Sign(secret), now},
		"another secret":     {[]byte("other"), text, now},
		"no secret":          {nil, auth.SlotPass{Domain: "a", Slug: "b", Slot: 1, Expires: now.Add(time.Hour)}.Sign(nil), now},
		"another group":      {secret, strings.Replace(text, ".3.", ".4.", 1), now},
		"cut off":            {secret, text[:len(text)-1], now},
		"a token":            {secret, auth.NewToken(), now},
		"nothing":            {secret, "live.", now},
	} {
		if got, err := auth.ParseSlotPass(test.secret, test.text, test.now); err == nil {
			t.Errorf("%s: %+v is accepted", name, got)
		}
	}
}
