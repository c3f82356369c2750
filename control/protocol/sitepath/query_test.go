package sitepath_test

import (
	"encoding/base64"
	"math/rand/v2"
	"strings"
	"testing"

	"suodi/control/protocol/sitepath"
)

func TestAddressOf(t *testing.T) {
	t.Parallel()
	for target, want := range map[string]string{
		"/index.php?id=5": "/index.php?id=5",
		"/?p=12&utm_source=mail&gclid=1&PHPSESSID=abc":    "/?p=12",
		"/p?lang=de&id=5&id=5":                            "/p?id=5&lang=de",
		"/p?route=product%2Fproduct&title=%E8%8C%B6":      "/p?route=product/product&title=茶",
		"/p?id=5&cHash=9f86d081884c7d659a2feaa0":          "/p?id=5",
		"/p?access_token=abc&apiKey=abc&pw=abc&code=1234": "/p",
		"/p?to=ada%40mail.example&n=13800138000":          "/p",
		"/p?n=0171-555-01234&user_id=7&first_name=Ada":    "/p",
		"/p?q=tea&text=green+tea&next=https://a.example":  "/p",
		"/p?x=123e4567-e89b-12d3-a456-426614174000":       "/p",
		"/p?x=9f86d081884c7d659a2feaa0&y=%zz&z=%ff":       "/p",
		"/p?t=Xk3fQpLm-aZrTuVw9sDfGh":                     "/p",
		"/p?invite=abc&reset=abc&dob=1990-01-31&lat=52.5": "/p",
		"/p?PAGEID=5&title=GreenTeaFromJapan":             "/p?PAGEID=5&title=GreenTeaFromJapan",
		"/p?pk_id=5&mc_id=6&pk_campaign=a&mc_eid=b":       "/p?mc_id=6&pk_id=5",
		"/p?a&b&c&d&e&f&g&h&i":                            "/p",
		"/p?id=" + strings.Repeat("a", 81):                "/p",
		"p?id=5":                                          "",
	} {
		if got := sitepath.AddressOf(target); got != want {
			t.Errorf("%s: %q, want %q", target, got, want)
		}
	}
}

func TestRandomTokensAreNotKept(t *testing.T) {
	t.Parallel()
	const tokens = 10_000
	random, kept := rand.NewChaCha8([32]byte{}), 0
	for range tokens {
		var secret [16]byte
		_, _ = random.Read(secret[:]) // It never fails.
		if sitepath.AddressOf("/p?t="+base64.RawURLEncoding.EncodeToString(secret[:])) != "/p" {
			kept++
		}
	}
	if kept > tokens/200 {
		t.Errorf("%d of %d tokens are kept", kept, tokens)
	}
}

// checkAddress checks that an address is within its bounds, and is the same when it is requested again.
func checkAddress(t *testing.T, target string) {
	t.Helper()
	address := sitepath.AddressOf(target)
	if len(address) > sitepath.MaxLength || sitepath.Of(address) != sitepath.Of(sitepath.Of(target)) {
		t.Fatalf("%q becomes %q", target, address)
	}
	_, query, _ := strings.Cut(address, "?")
	if _, again, _ := strings.Cut(sitepath.AddressOf(sitepath.Escaped(address)), "?"); again != query {
		t.Fatalf("%q becomes %q, whose query becomes %q", target, address, again)
	}
}

func TestAddressesAreStable(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	pieces := strings.Fields("& & = = id 5 a / ? % %26 %3D + 茶 %E8%8C%B6 utm_ key [ . - e%CC%81 *")
	for range 5000 {
		target := "/p?"
		for range random.IntN(10) {
			target += pieces[random.IntN(len(pieces))]
		}
		checkAddress(t, target)
	}
}

func FuzzAddressOf(f *testing.F) {
	f.Add("id=5&utm_source=a&title=%E8%8C%B6")
	f.Fuzz(func(t *testing.T, query string) { checkAddress(t, "/p?"+query) })
}
