package backup

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// bucket is an object store as far as ours needs one. Objects arrive in uploads of one part each.
type bucket struct {
	mu      sync.Mutex
	objects map[string][]byte
	uploads map[string][]byte // by the objects' names
	fault   func(w http.ResponseWriter, r *http.Request) bool
}

func (b *bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	name, query := strings.TrimPrefix(r.URL.Path, "/bucket/"), r.URL.Query()
	reply := func(root, content string) { _, _ = fmt.Fprintf(w, "<%s>%s</%s>", root, content, root) } // the client notices
	switch {
	case b.fault != nil && b.fault(w, r):
	case r.Method == http.MethodPost && query.Has("uploads"):
		b.uploads[name] = nil
		reply("InitiateMultipartUploadResult", "<UploadId>1</UploadId>")
	case r.Method == http.MethodPut && query.Has("partNumber"):
		b.uploads[name] = unchunk(r)
		w.Header().Set("ETag", `"1"`)
	case r.Method == http.MethodPost:
		b.objects[name] = b.uploads[name]
		delete(b.uploads, name)
		reply("CompleteMultipartUploadResult", "<Bucket>bucket</Bucket><ETag>1</ETag>")
	case r.Method == http.MethodPut:
		b.objects[name] = unchunk(r)
		w.Header().Set("ETag", `"1"`)
	case r.Method == http.MethodDelete && query.Has("uploadId"):
		delete(b.uploads, name)
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodDelete:
		delete(b.objects, name)
		w.WriteHeader(http.StatusNoContent)
	case query.Has("uploads"):
		all := ""
		for name := range b.uploads {
			all += "<Upload><Key>" + name + "</Key><UploadId>1</UploadId><Initiated>2026-12-24T00:00:00Z</Initiated></Upload>"
		}
		reply("ListMultipartUploadsResult", all)
	case query.Has("list-type"):
		all := ""
		for name, data := range b.objects {
			all += fmt.Sprintf("<Contents><Key>%s</Key><Size>%d</Size></Contents>", name, len(data))
		}
		reply("ListBucketResult", all)
	case b.objects[name] == nil:
		w.WriteHeader(http.StatusNotFound)
	default:
		w.Header().Set("Content-Length", strconv.Itoa(len(b.objects[name])))
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		w.Header().Set("ETag", `"1"`)
		_, _ = w.Write(b.objects[name])
	}
}

// unchunk returns a body that is sent in signed chunks, or at once.
func unchunk(r *http.Request) (data []byte) {
	from := bufio.NewReader(r.Body)
	if !strings.HasPrefix(r.Header.Get("X-Amz-Content-Sha256"), "STREAMING") {
		data, _ = io.ReadAll(from)
		return data
	}
	for size := int64(1); size > 0; {
		line, _ := from.ReadString('\n')
		digits, _, _ := strings.Cut(strings.TrimSpace(line), ";")
		size, _ = strconv.ParseInt(digits, 16, 32) // 0 ends it, as any mistake does
		data = append(data, make([]byte, size)...)
		_, _ = io.ReadFull(from, data[len(data)-int(size):])
		_, _ = from.ReadString('\n')
	}
	return data
}

// An object store that is gone in the middle, or answers 503 for ever, is an error. One that recovers is not.
func TestClusterObjects(t *testing.T) {
	t.Parallel()
	b := &bucket{objects: map[string][]byte{}, uploads: map[string][]byte{}}
	server := httptest.NewServer(b)
	defer server.Close()
	store, err := OpenStore(server.URL+"/bucket/place", func(string) string { return "us-east-1" })
	if err != nil {
		t.Fatal(err)
	}
	text, gone := strings.Repeat("a backup ", 1000), file(full, day(0), 1, 0, 5).name()
	b.uploads["place/c1/others"] = nil
	busy := 0
	for _, test := range []struct {
		name  string
		fault func(w http.ResponseWriter, r *http.Request) bool
		kept  bool
	}{
		{"c1/whole", nil, true},
		{"c1/busy", func(w http.ResponseWriter, _ *http.Request) bool {
			if busy++; busy == 1 {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			return busy == 1
		}, true},
		{"c1/unavailable", func(w http.ResponseWriter, r *http.Request) bool {
			if r.Method != http.MethodDelete {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			return r.Method != http.MethodDelete
		}, false},
		{gone, func(_ http.ResponseWriter, r *http.Request) bool {
			if r.Method == http.MethodPost && !r.URL.Query().Has("uploads") || r.Method == http.MethodDelete {
				panic(http.ErrAbortHandler) // the connection breaks
			}
			return false
		}, false},
	} {
		b.mu.Lock()
		b.fault = test.fault
		b.mu.Unlock()
		if err := store.Put(t.Context(), test.name, strings.NewReader(text)); (err == nil) != test.kept {
			t.Errorf("%s: %v", test.name, err)
		}
	}
	b.mu.Lock()
	b.fault = nil
	left := len(b.uploads)
	b.mu.Unlock()
	if left != 2 {
		t.Errorf("%d parts are left, want that of what broke off, and another program's", left)
	}
	var names []string
	err = errors.Join(store.Sweep(t.Context(), time.Now()), store.List(t.Context(), func(name string, size int64) {
		if names = append(names, name); size != int64(len(text)) {
			t.Errorf("%s has %d bytes", name, size)
		}
	}))
	if slices.Sort(names); err != nil || !slices.Equal(names, []string{"c1/busy", "c1/whole"}) || len(b.uploads) != 1 {
		t.Errorf("%v: there are %q, and %d parts", err, names, len(b.uploads))
	}
	if size, err := store.Size(t.Context(), "c1/whole"); err != nil || size != int64(len(text)) {
		t.Errorf("the size is %d (%v)", size, err)
	}
	if _, err := store.Size(t.Context(), gone); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the size of a file that is not there: %v", err)
	}
	from, err := store.Open(t.Context(), "c1/whole")
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(from)
	if err = errors.Join(err, from.Close()); err != nil || !bytes.Equal(got, []byte(text)) {
		t.Errorf("%v: %d bytes are read", err, len(got))
	}
}
