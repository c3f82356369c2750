package accesslog_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"suodi/control/lib/accesslog"
)

// read returns the requests of a log as texts, and its reader.
func read(tb testing.TB, log string) (lines []string, reader *accesslog.Reader, err error) {
	tb.Helper()
	if reader, err = accesslog.NewReader(tb.Context(), strings.NewReader(log)); err != nil {
		return nil, nil, err
	}
	for {
		line, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return lines, reader, nil
		}
		if err != nil {
			return lines, reader, err
		}
		lines = append(lines, fmt.Sprintf(
			"%s|%s|%s|%s %s|%d|%s|%s",
			line.Time.UTC().
				Format(time.DateTime),
			line.Address,
			line.Host,
			line.Method,
			line.Target,
			line.Status,
			line.Referrer,
			line.UserAgent,
		))
	}
}

const (
	when    = " - - [01/Oct/2026:18:00:00 +0800] "
	request = "192.0.2.1" + when + `"GET /a HTTP/1.1" 302 0 "-" "curl"` + "\n"
)

var examples = []struct{ line, want string }{
	{
		`192.0.2.1` + when + `"GET /a?b=1 HTTP/1.1" 302 0 "https://r.example/" "A \x22B\x22"`,
		`192.0.2.1||GET /a?b=1|302|https://r.example/|A "B"`,
	},
	{
		`2001:db8::1` + when + `"HEAD /a HTTP/2.0" 404 - "-" "A \"B\" \\" "10.0.0.1" 0.003`,
		`2001:db8::1||HEAD /a|404||A "B" \`,
	},
	{
		`s.example:443 192.0.2.1` + when + `"GET /\xE5\xBE\xAE HTTP/1.1" 200 5 "-" "-"`,
		`192.0.2.1|s.example|GET /微|200||`,
	},
	{`client.example` + when + `"GET / HTTP/1.0" 200 5` + "\r", `invalid IP||GET /|200||`},
	{`192.0.2.1 - anna [01/Oct/2026:10:00:00 +0000] "GET /a" 200 5 "" "A [B] C"`, `192.0.2.1||GET /a|200||A [B] C`},
	{
		"\uFEFF" + `{"time":"2026-10-01T10:00:00.5Z","host":"s.example:80","method":"GET","path":"/a?b=1\u0026c",` +
			`"status":302,"more":{"path":"/b"},"network":"192.0.2.0/24","user_agent":"A \"B\"","sample":1}`,
		`192.0.2.0|s.example|GET /a?b=1&c|302||A "B"`,
	},
}

func TestFormats(t *testing.T) {
	t.Parallel()
	for _, example := range examples {
		line, want := example.line, example.want
		if got, _, err := read(t, line); err != nil || len(got) != 1 || got[0] != "2026-10-01 10:00:00|"+want {
			t.Errorf("%s\nis %q, %v", line, got, err)
		}
	}
}

func TestOtherLinesAreCounted(t *testing.T) {
	t.Parallel()
	others := []string{
		"a diary",
		`{"time":"2026-10-01T10:00:00Z","path":"/a"`,
		`{"path":"/a"}`,
		`{"time":`,
		strings.Repeat("x", 1<<20),
		"192.0.2.1" + when + `"\x16\x03\x01" 400 0 "-" "-"`,
		"192.0.2.1" + when + `"CONNECT a.example:443 HTTP/1.1" 400 0`,
	}
	lines, reader, err := read(t, request+"\n"+strings.Join(others, "\n")+"\n"+request)
	if err != nil || len(lines) != 2 || reader.Skipped != len(others) || reader.FirstSkipped != 3 {
		t.Errorf("%d lines, %d skipped from line %d, %v", len(lines), reader.Skipped, reader.FirstSkipped, err)
	}
}

func TestGzip(t *testing.T) {
	t.Parallel()
	var packed bytes.Buffer
	for range 2 { // Rotated logs are often joined with cat.
		packer := gzip.NewWriter(&packed)
		if _, err := packer.Write([]byte(strings.Repeat(request, 100))); errors.Join(err, packer.Close()) != nil {
			t.Fatal(err)
		}
	}
	if lines, _, err := read(t, packed.String()); err != nil || len(lines) != 200 {
		t.Errorf("%d lines, %v", len(lines), err)
	}
	if _, _, err := read(t, packed.String()[:packed.Len()-20]); err == nil {
		t.Error("a log that is cut off reads as whole")
	}
}

// endless is a log of no requests that ends its reader's context.
type endless struct{ cancel context.CancelFunc }

func (e endless) Read(into []byte) (int, error) {
	e.cancel()
	return copy(into, "a diary\n"), nil
}

func TestReadingEndsWithItsContext(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	reader, err := accesslog.NewReader(ctx, endless{cancel})
	if err == nil {
		_, err = reader.Next()
	}
	if !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

// Whatever a visitor sends as user agent comes back from each server's way to write it.
func TestUserAgentsSurvive(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(52, 1))
	pieces := []string{`"`, `\`, " ", "x22", "a", "微", "[", "] ", "{", "\t", "&"}
	for range 2000 {
		agent := "A"
		for range random.IntN(12) {
			agent += pieces[random.IntN(len(pieces))]
		}
		own, err := json.Marshal(map[string]string{"time": "2026-10-01T10:00:00Z", "path": "/", "user_agent": agent})
		if err != nil {
			t.Fatal(err)
		}
		nginx := strings.NewReplacer(`"`, `\x22`, `\`, `\x5C`, "\t", `\x09`, "微", `\xE5\xBE\xAE`)
		apache := strings.NewReplacer(`"`, `\"`, `\`, `\\`, "\t", `\t`, "微", `\xe5\xbe\xae`)
		for _, line := range []string{
			string(own),
			strings.Replace(request, "curl", nginx.Replace(agent), 1),
			strings.Replace(request, "curl", apache.Replace(agent), 1),
		} {
			if got, _, err := read(t, line); err != nil || len(got) != 1 || !strings.HasSuffix(got[0], "|"+agent) {
				t.Fatalf("%s\nis %q, %v", line, got, err)
			}
		}
	}
}

func FuzzReader(f *testing.F) {
	for _, example := range examples {
		f.Add(example.line)
	}
	f.Fuzz(func(t *testing.T, log string) {
		lines, reader, err := read(t, log)
		isPacked := strings.HasPrefix(log, "\x1f\x8b")
		if !isPacked && (err != nil || len(lines)+reader.Skipped > strings.Count(log, "\n")+1) {
			t.Errorf("%d lines, %v", len(lines), err)
		}
	})
}
