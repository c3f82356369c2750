package house_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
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
	checkClassicManifest(t, unpack(t, data))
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

// checkClassicManifest reads an archive as Docker's classic store does: by manifest.json, which names a configuration
// and the layers whose digests that has.
func checkClassicManifest(t *testing.T, files map[string][]byte) {
	t.Helper()
	var images []struct {
		Config           string
		RepoTags, Layers []string
	}
	err := json.Unmarshal(files["manifest.json"], &images)
	if err != nil || len(images) != 1 || len(images[0].Layers) != 1 {
		t.Fatalf("manifest.json has %+v (%v)", images, err)
	}
	image := images[0]
	if !slices.Equal(image.RepoTags, []string{"suodi:latest"}) {
		t.Errorf("the image is tagged %q", image.RepoTags)
	}
	layer, err := gzip.NewReader(bytes.NewReader(files[image.Layers[0]]))
	if err != nil {
		t.Fatal(err)
	}
	plain, err := io.ReadAll(layer)
	digests := fmt.Appendf(nil, `"diff_ids":["sha256:%x"]`, sha256.Sum256(plain))
	if err != nil || !bytes.Contains(files[image.Config], digests) {
		t.Errorf("the configuration lacks %s (%v)", digests, err)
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
