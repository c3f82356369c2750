package oldservice_test

import (
	"errors"
	"fmt"
	"testing"

	"suodi/control/feature/transfer/oldservice"
	"suodi/control/state/catalog"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

func TestParse(t *testing.T) {
	t.Parallel()
	tests := map[string]string{ // An empty result means that it is refused.
		" https://Old.Example/s ":     "https://old.example/s",
		"http://old.example:80":       "http://old.example",
		"https://old.example:80":      "",
		"ftp://old.example":           "",
		"old.example":                 "",
		"https://me@old.example":      "",
		"https://old.example/?q=1":    "",
		"https://192.0.2.1":           "",
		"https://0xc0000201":          "",
		"https://[2001:db8::1]":       "",
		"https://" + statetest.Domain: "",
	}
	err := statetest.New(t).ReadLatest(t.Context(), func(r raftstore.Reader) error {
		view, err := catalog.NewCache().Read(r)
		if err != nil {
			return err
		}
		for text, want := range tests {
			address, err := oldservice.Parse(r, view, text)
			_, isRefused := errors.AsType[*oldservice.Error](err)
			if isRefused != (want == "") || !isRefused && fmt.Sprint(address) != want {
				t.Errorf("%q: got %v, %v; want %q", text, address, err, want)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
