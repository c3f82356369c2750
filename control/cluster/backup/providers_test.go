package backup

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// environment is that of a node.
type environment map[string]string

func (e environment) get(name string) string { return e[name] }

func fixedKeys() environment {
	return environment{"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret"}
}

// habit is how a provider treats a request before its bucket does. It returns the code of an error, or "".
type habit func(r *http.Request) (refusal string)

// openAt opens a store whose connections all end at one bucket on loopback, whatever host its address names.
func openAt(t *testing.T, address string, env environment, treat habit) Store {
	t.Helper()
	stored := &bucket{objects: map[string][]byte{}, uploads: map[string][]byte{}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch refusal := treat(r); {
		case refusal != "":
			w.WriteHeader(http.StatusForbidden)
			_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%[1]s</Message></Error>", refusal)
		case r.URL.Query().Has("location"):
			_, _ = io.WriteString(w, "<LocationConstraint>somewhere</LocationConstraint>")
		default:
			stored.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	transport := &http.Transport{DialContext: func(ctx context.Context, network, to string) (net.Conn, error) {
		if !strings.HasPrefix(to, "127.0.0.1:") {
			to = server.Listener.Addr().String()
		}
		return new(net.Dialer).DialContext(ctx, network, to)
	}}
	t.Cleanup(transport.CloseIdleConnections)
	parsed, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	store, err := openObjects(parsed, env.get, transport)
	if err != nil {
		t.Fatal(err)
	}
	return store
}

// keeps checks that a store takes a file, lists it and deletes it.
func keeps(t *testing.T, store Store, text string) {
	t.Helper()
	if err := store.Put(t.Context(), "c1/file", strings.NewReader(text)); err != nil {
		t.Fatal(err)
	}
	listed := ""
	err := store.List(t.Context(), func(name string, size int64) { listed += fmt.Sprint(name, " ", size) })
	if want := fmt.Sprint("c1/file ", len(text)); err != nil || listed != want {
		t.Errorf("the store lists %q (%v), want %q", listed, err, want)
	}
	if err := store.Delete(t.Context(), "c1/file"); err != nil {
		t.Error(err)
	}
}

// Tencent COS refuses the bucket in the path, and so do other stores, whose addresses must say so.
func TestClusterBucketInHost(t *testing.T) {
	t.Parallel()
	for address, host := range map[string]string{
		"http://cos.ap-nowhere.myqcloud.com/bucket/place":                 "bucket.cos.ap-nowhere.myqcloud.com",
		"http://cos.ap-nowhere.myqcloud.com/bucket/place?addressing=path": "cos.ap-nowhere.myqcloud.com",
		"http://store.example/bucket/place?addressing=host":               "bucket.store.example",
		"http://store.example/bucket/place":                               "store.example",
	} {
		keeps(t, openAt(t, address, fixedKeys(), func(r *http.Request) string {
			if r.Host != host {
				return "PathStyleDomainForbidden"
			}
			if strings.HasPrefix(host, "bucket.") {
				r.URL.Path = "/bucket" + r.URL.Path
			}
			return ""
		}), "a backup")
	}
}

// A bucket at AWS with a default retention refuses data without a checksum. The marks of backups are empty files.
func TestClusterLockedBucket(t *testing.T) {
	t.Parallel()
	store := openAt(t, "http://store.example/bucket/place", fixedKeys(), func(r *http.Request) string {
		if r.Method != http.MethodPut {
			return ""
		}
		data := unchunk(r)
		r.Header.Del("X-Amz-Content-Sha256")
		r.Body = io.NopCloser(bytes.NewReader(data))
		sum := md5.Sum(data)
		if r.Header.Get("Content-MD5") != base64.StdEncoding.EncodeToString(sum[:]) {
			return "InvalidRequest"
		}
		return ""
	})
	keeps(t, store, "a backup")
	keeps(t, store, "")
}

// accepting is the habit of a store that knows only the newest keys, which are numbered.
func accepting(newest *atomic.Int32) habit {
	return func(r *http.Request) string {
		n := newest.Load()
		isSigned := strings.Contains(r.Header.Get("Authorization"), fmt.Sprintf("Credential=id%d/", n))
		if !isSigned || r.Header.Get("X-Amz-Security-Token") != fmt.Sprintf("session%d", n) {
			return "ExpiredToken"
		}
		return ""
	}
}

func replaceFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestClusterCredentialsFile(t *testing.T) {
	t.Parallel()
	var newest atomic.Int32
	path := filepath.Join(t.TempDir(), "credentials")
	env := environment{"AWS_SHARED_CREDENTIALS_FILE": path, "AWS_PROFILE": "backups"}
	store := openAt(t, "http://store.example/bucket/place", env, accepting(&newest))
	for range 2 {
		replaceFile(t, path, fmt.Sprintf("[default]\naws_access_key_id = other\n[backups]\naws_access_key_id = id%d\n"+
			"aws_secret_access_key = secret\naws_session_token = session%[1]d\n", newest.Add(1)))
		keeps(t, store, "a backup")
	}
	for _, text := range []string{"", "[backups]\nhush-hush\n", "[backups]\naws_secret_access_key = hush-hush\n"} {
		replaceFile(t, path, text)
		err := store.Put(t.Context(), "c1/file", strings.NewReader("a backup"))
		if err == nil || !strings.Contains(err.Error(), "[backups]") || strings.Contains(err.Error(), "hush") {
			t.Errorf("with the file %q: %v", text, err)
		}
	}
}

func TestClusterWebIdentity(t *testing.T) {
	t.Parallel()
	var newest, exchanges atomic.Int32
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		exchanges.Add(1)
		n := newest.Load()
		if r.FormValue("WebIdentityToken") != fmt.Sprintf("token%d", n) || r.FormValue("RoleArn") != "the-role" {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		expiry := time.Now().Add(-time.Minute) // The first keys are over at once.
		if n > 1 {
			expiry = time.Now().Add(24 * time.Hour)
		}
		_, _ = fmt.Fprintf(w, `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
			<AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>id%d</AccessKeyId>
			<SecretAccessKey>secret</SecretAccessKey><SessionToken>session%[1]d</SessionToken>
			<Expiration>%s</Expiration></Credentials></AssumeRoleWithWebIdentityResult>
			</AssumeRoleWithWebIdentityResponse>`, n, expiry.UTC().Format(time.RFC3339))
	}))
	defer service.Close()
	path := filepath.Join(t.TempDir(), "token")
	env := environment{
		"AWS_WEB_IDENTITY_TOKEN_FILE": path, "AWS_ROLE_ARN": "the-role", "AWS_ENDPOINT_URL_STS": service.URL,
	}
	store := openAt(t, "http://store.example/bucket/place", env, accepting(&newest))
	for range 2 {
		exchanges.Store(0)
		replaceFile(t, path, fmt.Sprintf("token%d\n", newest.Add(1)))
		keeps(t, store, "a backup")
	}
	if n := exchanges.Load(); n != 1 {
		t.Errorf("keys that last a day were fetched %d times", n)
	}
}

// What is missing or mistyped is said at once, and no address is guessed.
func TestStoreSettings(t *testing.T) {
	t.Parallel()
	const address = "https://store.example/bucket"
	for _, test := range []struct {
		address string
		env     environment
		want    string
	}{
		{address, nil, "AWS_SHARED_CREDENTIALS_FILE"},
		{address, environment{"AWS_ACCESS_KEY_ID": "id"}, "both"},
		{address, environment{"AWS_WEB_IDENTITY_TOKEN_FILE": "token", "AWS_REGION": "here"}, "AWS_ENDPOINT_URL_STS"},
		{address + "?addressing=dns", fixedKeys(), "?addressing=host"},
		{address + "?style=host", fixedKeys(), "?addressing=host"},
		{
			"https://tea-125.cos.ap-nowhere.myqcloud.com/place", fixedKeys(),
			"write https://cos.ap-nowhere.myqcloud.com/tea-125/place",
		},
	} {
		if _, err := OpenStore(test.address, test.env.get); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s with %v: %v, want %q", test.address, test.env, err, test.want)
		}
	}
}
