package endpoint

import (
	"io"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
)

// SendHeader sends the header of a stream at once: the body may take long to begin, and clients
// give up on servers that do not answer.
func SendHeader(stream huma.Context) io.Writer {
	w := stream.BodyWriter()
	if flusher, ok := w.(http.Flusher); ok {
		flusher.Flush()
	}
	return w
}
