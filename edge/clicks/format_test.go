package clicks_test

import (
	"bytes"
	"encoding/hex"
	"reflect"
	"testing"

	"suodi/edge/click"
	"suodi/edge/clicks"
)

// TestFormat checks the encoding of a click, which another version of the program may
// read.
func TestFormat(t *testing.T) {
	t.Parallel()
	one := clicks.Click{
		Time: 0x0102030405, Address: [16]byte{10: 0xff, 11: 0xff, 12: 10, 15: 1}, Status: 302, Outcome: click.Guided, Bot: 3, Platform: 4, OS: 5,
		Device: 2, Route: 6, Share: 7, Key: []byte("a.b\x00c"), UserAgent: []byte("UA"), Referrer: []byte("r"), Language: []byte("en"), Query: []byte("q=1"),
	}
	const want = "480000003d6e1903" + "0504030201000000" + "00000000000000000000ffff0a000001" + "2e010103" + "0405020607020100" + "050002000300000000000000" +
		"612e620063" + "5541" + "72" + "656e" + "713d31" + "000000"
	got := clicks.Encode(&one)
	if hex.EncodeToString(got) != want {
		t.Errorf("got  %x\nwant %s", got, want)
	}
	var back clicks.StoredClick
	if !clicks.Decode(got, &back) || !bytes.Equal(clicks.Encode(&back.Click), got) {
		t.Errorf("read back: %+v", back)
	}
}

// FuzzDecode checks that encoding a decoded record gives the same record, and that no
// input breaks the decoder.
func FuzzDecode(f *testing.F) {
	f.Add(clicks.Encode(person("a")))
	f.Add([]byte{})
	both := clicks.Encode(person("a")) // its own user agent, and another record's
	both[52] = 64
	f.Add(both)
	f.Fuzz(func(t *testing.T, b []byte) {
		var one, again clicks.StoredClick
		if !clicks.Decode(clicks.Sealed(b), &one) {
			return
		}
		if !clicks.Decode(clicks.Encode(&one.Click), &again) || !reflect.DeepEqual(one, again) {
			t.Errorf("%x decodes to %+v, and encoded again to %+v", b, one, again)
		}
	})
}
