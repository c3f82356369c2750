package links

import (
	"context"

	"github.com/danielgtaylor/huma/v2"
)

// Limits on uploaded pictures.
const (
	// MaxPicture is the largest uploaded picture, in bytes.
	MaxPicture = 16 << 20
	// picturesAtOnce is how many uploaded pictures are processed concurrently: each may use a
	// core, and as much memory as package qr allows.
	picturesAtOnce = 2
)

// PictureBody describes the body of an operation that takes a picture.
func PictureBody(description string) *huma.RequestBody {
	content := map[string]*huma.MediaType{}
	for _, kind := range []string{"image/png", "image/jpeg", "image/gif", "image/webp"} {
		content[kind] = &huma.MediaType{Schema: &huma.Schema{Type: "string", Format: "binary"}}
	}
	return &huma.RequestBody{Required: true, Description: description, Content: content}
}

// TakePicture waits until an uploaded picture may be processed; done must be called afterwards.
func (s *Service) TakePicture(ctx context.Context) (done func(), err error) {
	select {
	case s.pictures <- struct{}{}:
		return func() { <-s.pictures }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
