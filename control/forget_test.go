package control_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/lib/await"
)

// Those who are forgotten leave a node's files and its later backups, also if the node is restarted at once.
func TestClusterForgottenLeaveTheFiles(t *testing.T) {
	t.Parallel()
	// Nothing in these repeats, so compression does not hide them.
	const name, mailbox, customer = "qzxwkvjyhb", "vbjqkzwxyg", "Kx7Qz2Wv9Jy4"
	mentions := func(content []byte) bool {
		return bytes.Contains(content, []byte(name)) || bytes.Contains(content, []byte(mailbox)) || bytes.Contains(content, []byte(customer))
	}
	c := config(filepath.Join(t.TempDir(), "node"))
	inFiles := func() (found bool) {
		err := filepath.WalkDir(c.Dir, func(path string, entry fs.DirEntry, err error) error {
			var content []byte
			if err == nil && entry.Type().IsRegular() {
				content, err = os.ReadFile(path)
			}
			found = found || mentions(content)
			if errors.Is(err, fs.ErrNotExist) { // it was deleted meanwhile
				return nil
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return found
	}
	s := open(t, c)
	token := s.Token()
	call := func(method, path, body string) string {
		t.Helper()
		status, answer, err := request(s.APIURL(), token, method, path, body)
		if err != nil || status >= http.StatusMultipleChoices {
			t.Fatalf("%s %s: %d %s, %v", method, path, status, answer, err)
		}
		return answer
	}
	call("PUT", "/v1/domains/go.localhost", `{}`)
	call("POST", "/v1/conversions", `{"domain":"go.localhost","order":"F1","customer":"`+customer+`"}`)
	var invitation struct{ URL string }
	invite := `{"name":"` + name + `","role":"viewer","address":"` + mailbox + `@x.localhost"}`
	if err := json.Unmarshal([]byte(call("POST", "/v1/invitations", invite)), &invitation); err != nil {
		t.Fatal(err)
	}
	call("POST", "/v1/invitations", invite) // this one stays unused
	_, code, _ := strings.Cut(invitation.URL, "#")
	call("POST", "/v1/invitations/accept", `{"code":"`+code+`","password":"correct horse 99"}`)
	if !mentions([]byte(call("GET", "/v1/cluster/backup", ""))) || !inFiles() {
		t.Fatal("the names cannot be found even before they are forgotten")
	}

	call("POST", "/v1/customers/forget", `{"domain":"go.localhost","customers":["`+customer+`"]}`)
	call("DELETE", "/v1/users/"+name+"?forget=true", "")
	shut(t, s)
	s = open(t, c)
	await.Until(t, "no file has the names", func() bool { return !inFiles() })
	if mentions([]byte(call("GET", "/v1/cluster/backup", ""))) {
		t.Error("a later backup has the names")
	}

	again := `{"domain":"go.localhost","customers":["` + customer + `"]}`
	if status, _, err := request(s.APIURL(), token, "POST", "/v1/customers/forget", again); err != nil || status != http.StatusNotFound {
		t.Fatalf("forgetting again: %d, %v", status, err)
	}
	await.Until(t, "no file has the refused request", func() bool { return !inFiles() })
}
