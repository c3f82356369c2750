package message_test

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"

	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/answer"
	"suodi/edge/worker/message"
)

const visitText = "sm\nPOST\ngo.example\n/a?b\n::ffff:192.0.2.1\nDE\nBE\n64500\nuser-agent\nTea\nreferer\n\n\nbody\n"

func TestVisitIsRead(t *testing.T) {
	var visit message.Visit
	if err := visit.Read([]byte(visitText)); err != nil {
		t.Fatal(err)
	}
	request := &visit.Request
	if !visit.IsMissing || visit.IsAlone || !request.TLS || request.Peer.String() != "192.0.2.1" {
		t.Errorf("flags or address: %+v", visit)
	}
	if string(request.Place.Country[:]) != "DE" || request.Place.ASN != 64500 {
		t.Errorf("place: %+v", request.Place)
	}
	if len(request.Headers) != 2 || string(request.Headers[0].Name) != "User-Agent" ||
		string(request.Body) != "body\n" {
		t.Errorf("headers %q, body %q", request.Headers, request.Body)
	}
	for size := range strings.Index(visitText, "body") {
		if visit.Read([]byte(visitText[:size])) == nil {
			t.Errorf("a visit that is cut off after %d bytes is read", size)
		}
	}
}

func FuzzVisit(f *testing.F) {
	f.Add([]byte(visitText))
	f.Fuzz(func(t *testing.T, text []byte) {
		var visit message.Visit
		if visit.Read(bytes.Clone(text)) != nil {
			return
		}
		if !visit.Request.Peer.IsValid() || !visit.Request.IsOfWorker || !bytes.HasSuffix(text, visit.Request.Body) {
			t.Errorf("%q is read as %+v", text, visit.Request)
		}
	})
}

func TestHeadersStayOnTheirLines(t *testing.T) {
	response := &answer.Response{Status: 302, Fields: []answer.Field{{Name: "Location", Value: []byte("/a\r\nX\ny")}}}
	got := string(message.AppendResponse(nil, &message.Visit{}, response, nil))
	if want := "send\n302\n\n\n0\nLocation\n/a  X y\n\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDamagedMessagesAreRefused(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	shard := &workerpb.Shard{}
	for range 20 {
		shard.Links = append(shard.Links, &workerpb.Link{Slug: bytes.Repeat([]byte{'a'}, random.IntN(9))})
	}
	sealed, err := message.Seal(nil, shard)
	if err != nil || message.Open(sealed, &workerpb.Shard{}) != nil {
		t.Fatalf("a whole message is refused: %v", err)
	}
	for size := range sealed {
		changed := bytes.Clone(sealed)
		changed[size] ^= 1 << random.IntN(8)
		for _, damaged := range [][]byte{sealed[:size], changed, make([]byte, size)} {
			if message.Open(damaged, &workerpb.Shard{}) == nil {
				t.Errorf("%x is taken for a message", damaged)
			}
		}
	}
}

const originHeadText = "404\n\nCache-Control\nmax-age=60\nVary\nCookie\n\nvary\nAccept\nKeep-Alive\ntimeout=5\n\n"

func TestHeadersAreAdaptedWithoutAPassage(t *testing.T) {
	got, err := message.AppendAdapted(nil, []byte(originHeadText))
	if want := "vary\nAccept\nvary\nCookie\n"; string(got) != want || err != nil {
		t.Errorf("got %q, want %q: %v", got, want, err)
	}
}

func FuzzOriginHead(f *testing.F) {
	f.Add([]byte(originHeadText))
	f.Add([]byte("302\nCgASAVg=\n\nLocation\n//a\n\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		got, _ := message.AppendAdapted(nil, text)
		if bytes.Count(got, []byte("\n"))%2 != 0 || bytes.Contains(got, []byte("\r")) {
			t.Errorf("%q is adapted to %q", text, got)
		}
	})
}
