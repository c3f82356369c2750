package house_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestImages checks that the Dockerfile makes the same image as .package/image: the same files, run in the same way.
func TestImages(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"bin/suodi", "bin/suodi-edge", "share/doc/suodi/THIRD-PARTY-NOTICES"} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	archive := filepath.Join(dir, "image.tar")
	if out, err := exec.CommandContext(t.Context(), "../../.package/image", dir, "amd64", archive).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	data, err := os.ReadFile(archive)
	if err != nil {
		t.Fatal(err)
	}
	var made struct {
		Config struct {
			User, WorkingDir      string
			Volumes, ExposedPorts map[string]any
			Entrypoint, Cmd       []string
			Healthcheck           struct{ Test []string }
		}
	}
	var files []string
	for _, blob := range unpack(t, data) {
		if layer, err := gzip.NewReader(bytes.NewReader(blob)); err == nil {
			plain, err := io.ReadAll(layer)
			if err != nil {
				t.Fatal(err)
			}
			for name := range unpack(t, plain) {
				files = append(files, "/"+strings.TrimPrefix(name, "./"))
			}
		} else if bytes.Contains(blob, []byte(`"Entrypoint"`)) {
			if err := json.Unmarshal(blob, &made); err != nil {
				t.Fatal(err)
			}
		}
	}
	slices.Sort(files)

	text, err := os.ReadFile("../../.package/Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	var described []string
	copied := regexp.MustCompile(`cp (bin/\S+) (bin/\S+) /root-of(\S+)`).FindStringSubmatch(string(text))
	certificates := regexp.MustCompile(`COPY --from=build (\S+) /etc/ssl/certs/\n`).FindStringSubmatch(string(text))
	notices := regexp.MustCompile(`\.package/notices .* >/root-of(\S+)`).FindStringSubmatch(string(text))
	if copied == nil || certificates == nil || notices == nil {
		t.Fatal("the Dockerfile does not copy the programs, certificates and notices as it did")
	}
	for _, program := range copied[1:3] {
		described = append(described, copied[3]+filepath.Base(program))
	}
	described = append(described, certificates[1], notices[1])
	slices.Sort(described)
	if !slices.Equal(files, described) {
		t.Errorf("the image has %q, that of the Dockerfile %q", files, described)
	}
	c := made.Config
	list := func(words []string) string { return `["` + strings.Join(words, `", "`) + `"]` }
	for name := range c.Volumes {
		c.User += "\nWORKDIR " + c.WorkingDir + "\nVOLUME " + name
	}
	for port := range c.ExposedPorts {
		c.User += "\nEXPOSE " + strings.TrimSuffix(port, "/tcp")
	}
	if want := fmt.Sprintf("USER %s\nHEALTHCHECK CMD %s\nENTRYPOINT %s\nCMD %s\n", c.User, list(c.Healthcheck.Test[1:]), list(c.Entrypoint), list(c.Cmd)); !strings.HasSuffix(string(text), want) {
		t.Errorf("the Dockerfile does not end as the image is run:\n%s", want)
	}
}

// unpack returns the files of a tar archive.
func unpack(t *testing.T, data []byte) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	for archive := tar.NewReader(bytes.NewReader(data)); ; {
		head, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		if head.Typeflag == tar.TypeReg {
			if files[head.Name], err = io.ReadAll(archive); err != nil {
				t.Fatal(err)
			}
		}
	}
}
