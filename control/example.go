package control

import (
	"context"
	"errors"
	"net/http"
	"os"
	"sync"
	"time"

	"suodi/control/console/example"
)

// exampleLife is how long an example stays that nobody ends.
const exampleLife = 2 * time.Hour

// examples implements api.Example with a node in a temporary folder: nothing of it is in the state of the node that
// shows it.
type examples struct {
	version string

	mu   sync.Mutex
	node *Server // nil: there is none
	dir  string
	ends *time.Timer
}

// Open implements api.Example.
func (e *examples) Open(ctx context.Context, chinese bool, zone string) (token string, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.node != nil {
		return e.node.Token(), nil
	}
	if e.dir, err = os.MkdirTemp("", "suodi-example-"); err != nil {
		return "", err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, e.end())
		}
	}()
	const free = "127.0.0.1:0"
	if e.node, err = Open(ctx, Config{Dir: e.dir, API: free, Feed: free, Raft: free, BaseURL: "https://" + example.Domain, Version: e.version}); err != nil {
		return "", err
	}
	e.ends = time.AfterFunc(exampleLife, func() { _ = e.End() }) // the folder is temporary in any case
	language := "en"
	if chinese {
		language = "zh"
	}
	shop := example.Shop{API: e.node.APIURL(), Token: e.node.Token(), Feed: e.node.FeedAddress(), Zone: zone}
	return shop.Token, shop.Open(ctx, language)
}

// Handler implements api.Example.
func (e *examples) Handler(token string) http.Handler {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.node == nil || e.node.Token() != token {
		return nil
	}
	return e.node.admin
}

// End implements api.Example.
func (e *examples) End() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.end()
}

func (e *examples) end() (err error) {
	if e.ends != nil {
		e.ends.Stop()
	}
	if e.node != nil {
		err = e.node.Close()
	}
	err = errors.Join(err, os.RemoveAll(e.dir))
	e.node, e.dir = nil, ""
	return err
}
