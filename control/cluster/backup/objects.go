package backup

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
)

// openObjects returns the store at https://HOST/BUCKET/PREFIX.
func openObjects(address *url.URL, getenv func(string) string, transport http.RoundTripper) (Store, error) {
	lookup, err := addressing(address)
	if err != nil {
		return nil, err
	}
	bucket, prefix, _ := strings.Cut(strings.Trim(address.Path, "/"), "/")
	if bucket == "" {
		return nil, fmt.Errorf("%s does not name a bucket: write https://HOST/BUCKET/PREFIX", address.Redacted())
	}
	keys, err := findCredentials(getenv, transport)
	if err != nil {
		return nil, err
	}
	client, err := minio.New(address.Host, &minio.Options{
		Transport: transport, MaxRetries: 3, // the keeper, too, tries again
		Creds: keys, Secure: address.Scheme == "https", Region: getenv("AWS_REGION"), BucketLookup: lookup,
	})
	if err != nil {
		return nil, err
	}
	if prefix != "" {
		prefix += "/"
	}
	return &objects{client, bucket, prefix}, nil
}

// addressing returns whether requests name the bucket in their host or in their path. The client knows by itself that
// Amazon, Google and Aliyun want it in the host, but not that Tencent COS does.
func addressing(address *url.URL) (minio.BucketLookupType, error) {
	isTencent := strings.HasSuffix(address.Hostname(), ".myqcloud.com")
	bucket, host, _ := strings.Cut(address.Host, ".")
	switch {
	case isTencent && strings.HasPrefix(host, "cos."): // as Tencent's console shows it
		return 0, fmt.Errorf("the bucket belongs after the host: write %s://%s/%s%s",
			address.Scheme, host, bucket, address.Path)
	case address.RawQuery == "addressing=host", address.RawQuery == "" && isTencent:
		return minio.BucketLookupDNS, nil
	case address.RawQuery == "addressing=path":
		return minio.BucketLookupPath, nil
	case address.RawQuery == "":
		return minio.BucketLookupAuto, nil
	}
	return 0, fmt.Errorf("the address of %s may end only in ?addressing=host or ?addressing=path", address.Host)
}

// newTransport returns a transport whose connections fail when they stall.
func newTransport() (*http.Transport, error) {
	const withTLS = true // A token service may need it even if the store does not.
	transport, err := minio.DefaultTransport(withTLS)
	if err != nil {
		return nil, err
	}
	dial := transport.DialContext
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return impatient{conn}, nil
	}
	return transport, nil
}

// stall is for how long an object store may take and send nothing: a backup that waits for it holds disk space.
const stall = 2 * time.Minute

// impatient is a connection that fails when nothing moves on it.
type impatient struct{ net.Conn }

func (c impatient) Read(p []byte) (int, error) {
	if err := c.SetReadDeadline(time.Now().Add(stall)); err != nil {
		return 0, err
	}
	return c.Conn.Read(p)
}

// Write also extends the deadline of a read that waits for the answer.
func (c impatient) Write(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(stall)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// objects is a Store in a bucket.
type objects struct {
	client         *minio.Client
	bucket, prefix string // the prefix ends with a slash, or is empty
}

// partSize is in bytes. An object has 10,000 parts at most; one at a time is in memory.
const partSize = 32 << 20

func (o *objects) List(ctx context.Context, found func(name string, size int64)) error {
	options := minio.ListObjectsOptions{Prefix: o.prefix, Recursive: true}
	for object := range o.client.ListObjectsIter(ctx, o.bucket, options) {
		if object.Err != nil {
			return object.Err
		}
		found(strings.TrimPrefix(object.Key, o.prefix), object.Size)
	}
	return ctx.Err()
}

func (o *objects) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	return o.client.GetObject(ctx, o.bucket, o.prefix+name, minio.GetObjectOptions{})
}

func (o *objects) Size(ctx context.Context, name string) (int64, error) {
	info, err := o.client.StatObject(ctx, o.bucket, o.prefix+name, minio.StatObjectOptions{})
	if minio.ToErrorResponse(err).StatusCode == http.StatusNotFound {
		return 0, fmt.Errorf("%s: %w", name, fs.ErrNotExist)
	}
	return info.Size, err
}

func (o *objects) Put(ctx context.Context, name string, from io.Reader) error {
	// Buckets with Object Lock refuse data without a checksum, and MD5 is the one that all stores know.
	options := minio.PutObjectOptions{PartSize: partSize, SendContentMd5: true}
	_, err := o.client.PutObject(ctx, o.bucket, o.prefix+name, from, -1, options)
	return err
}

func (o *objects) Delete(ctx context.Context, name string) error {
	return o.client.RemoveObject(ctx, o.bucket, o.prefix+name, minio.RemoveObjectOptions{})
}

func (o *objects) Sweep(ctx context.Context, since time.Time) error {
	for upload := range o.client.ListIncompleteUploads(ctx, o.bucket, o.prefix, true) {
		if upload.Err != nil {
			return upload.Err
		}
		if upload.Initiated.Before(since) && isOurs(strings.TrimPrefix(upload.Key, o.prefix)) {
			if err := o.client.RemoveIncompleteUpload(ctx, o.bucket, upload.Key); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}
