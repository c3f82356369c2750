package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"suodi/control/lib/durable"
)

// Store is where backups are kept. Names have slashes.
type Store interface {
	// List calls found with the name and size of every file.
	List(ctx context.Context, found func(name string, size int64)) error
	Open(ctx context.Context, name string) (io.ReadCloser, error)
	// Size returns a file's size in bytes, or fs.ErrNotExist.
	Size(ctx context.Context, name string) (int64, error)
	// Put makes a file, whole or not at all.
	Put(ctx context.Context, name string, from io.Reader) error
	// Delete deletes a file, if it is there.
	Delete(ctx context.Context, name string) error
	// Sweep deletes parts of files whose writers crashed, if nothing was added to them since a time.
	Sweep(ctx context.Context, since time.Time) error
}

// OpenStore returns the store at an address: a folder, or https://HOST/BUCKET/PREFIX of an object store
// that speaks S3, whose credentials the environment has or names.
func OpenStore(address string, getenv func(string) string) (Store, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" {
		switch scheme, _, isURL := strings.Cut(address, "://"); {
		case address == "":
			return nil, errors.New("no backup location is set")
		case isURL: // it would become a folder on this machine
			return nil, fmt.Errorf("%s:// is not supported: write https://HOST/BUCKET/PREFIX, or a folder", scheme)
		}
		return folder(address), nil
	}
	transport, err := newTransport()
	if err != nil {
		return nil, err
	}
	return openObjects(u, getenv, transport)
}

// cancelled is a file that ends with an error when ctx does, so that nobody waits for a long copy.
type cancelled struct {
	io.Reader
	io.Closer
	ctx context.Context
}

func (c cancelled) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.Reader.Read(p)
}

// folder is a Store in a folder, which is created when something is put there.
type folder string

func (f folder) path(name string) string { return filepath.Join(string(f), filepath.FromSlash(name)) }

// partial ends the names of files that are being written.
const partial = ".part"

// isOurs reports whether a file is a backup or its mark, and not another program's.
func isOurs(name string) bool {
	_, ok := parse(strings.TrimSuffix(name, checked))
	return ok
}

// walk calls visit for each file in the clusters' folders.
func (f folder) walk(ctx context.Context, visit func(name string, info fs.FileInfo)) error {
	err := fs.WalkDir(os.DirFS(string(f)), ".", func(name string, entry fs.DirEntry, err error) error {
		if entry != nil && entry.IsDir() && strings.Trim(name, ".0123456789abcdef") != "" {
			return fs.SkipDir // no cluster's id, such as lost+found, which may be unreadable
		}
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			visit(name, info)
		} else if errors.Is(err, fs.ErrNotExist) { // deleted meanwhile
			err = nil
		}
		return errors.Join(err, ctx.Err())
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func (f folder) List(ctx context.Context, found func(name string, size int64)) error {
	return f.walk(ctx, func(name string, info fs.FileInfo) {
		if path.Ext(name) != partial {
			found(name, info.Size())
		}
	})
}

func (f folder) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	file, err := os.Open(f.path(name))
	if err != nil {
		return nil, err
	}
	return cancelled{file, file, ctx}, nil
}

func (f folder) Size(_ context.Context, name string) (int64, error) {
	info, err := os.Stat(f.path(name))
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

func (f folder) Put(ctx context.Context, name string, from io.Reader) (err error) {
	to := f.path(name)
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(to+partial, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if root, err := os.Stat(string(f)); err == nil { // the service must be able to read what an admin backs up
		durable.KeepOwner(filepath.Dir(to), root)
		durable.KeepOwner(to+partial, root)
	}
	_, err = io.Copy(file, cancelled{Reader: from, ctx: ctx})
	if err = errors.Join(err, file.Sync(), file.Close()); err == nil {
		err = os.Rename(to+partial, to)
	}
	if err != nil {
		return errors.Join(err, os.Remove(to+partial))
	}
	return durable.SyncFolder(filepath.Dir(to))
}

func (f folder) Delete(_ context.Context, name string) error {
	if err := os.Remove(f.path(name)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (f folder) Sweep(ctx context.Context, since time.Time) error {
	var errs []error
	err := f.walk(ctx, func(name string, info fs.FileInfo) {
		if of, unfinished := strings.CutSuffix(name, partial); unfinished && isOurs(of) && !info.ModTime().After(since) {
			errs = append(errs, f.Delete(ctx, name))
		}
	})
	return errors.Join(append(errs, err)...)
}
