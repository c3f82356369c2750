package edge

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/page"
)

// file is served by a domain beside its links, such as the files at well-known
// paths that prove who owns it.
type file struct {
	kind string // content type, never one that a browser runs or renders
	body []byte
}

// fileSet is a domain's files.
type fileSet struct {
	byPath   map[string]file
	pathBits uint64 // of their paths: most slugs differ in it and need no look-up
}

func (s *fileSet) put(path string, f file) {
	s.byPath[path] = f
	s.pathBits |= 1 << pathBit(path)
}

func (s *fileSet) at(path []byte) (f file, found bool) {
	if s.pathBits>>pathBit(path)&1 == 0 {
		return file{}, false
	}
	f, found = s.byPath[string(path)]
	return f, found
}

// pathBit maps a path of two or more bytes to one of 64 bits.
func pathBit[T string | []byte](path T) uint {
	return uint(len(path)+int(path[1])<<1+int(path[len(path)-1])<<3) % 64
}

// defaultRobots allows crawlers to follow links.
const defaultRobots = "User-agent: *\nDisallow:\n"

// The association of a domain with iOS apps is at the first path; older systems
// use the second.
const (
	pathApple     = "/.well-known/apple-app-site-association"
	pathAppleRoot = "/apple-app-site-association"
)

// filesOf returns a domain's files by path.
func filesOf(pb *feedpb.Domain) fileSet {
	robots := pb.GetRobotsTxt()
	if robots == "" {
		robots = defaultRobots
	}
	files := fileSet{byPath: map[string]file{}}
	for _, f := range pb.GetFiles() {
		if f.GetPath() == "" {
			continue
		}
		files.put("/"+f.GetPath(), file{dataType(f.GetType()), f.GetContent()})
	}
	if f, found := files.byPath[pathApple]; found {
		if _, own := files.byPath[pathAppleRoot]; !own {
			files.put(pathAppleRoot, f)
		}
	}
	files.put("/robots.txt", file{textType, []byte(robots)})
	return files
}

const (
	textType = "text/plain; charset=utf-8"
	jsonType = "application/json"
)

// dataType returns the content type a file is sent with: never one that a browser would run or
// render.
func dataType(kind string) string {
	if kind == jsonType {
		return jsonType
	}
	return textType
}

// answerPath answers paths that are not slugs.
func (v *visitState) answerPath(path []byte) (answered bool) {
	if len(path) == 1 {
		if len(v.domain.root) > 0 {
			v.redirectTo(v.domain.root, answerRoot)
		} else {
			v.showPage(page.Root, answerRoot)
		}
		return true
	}
	if f, found := v.domain.files.at(path); found {
		v.sendFile(&f)
		return true
	}
	switch {
	case bytes.HasPrefix(path, reservedDot) && v.answerChallenge(path):
	case bytes.Equal(path, pathFavicon):
		v.sendEmpty(fasthttp.StatusNotFound, answerReserved)
	case bytes.HasPrefix(path, reservedDot) && (v.answerOptOut(path) || v.answerSale(path)):
	case bytes.HasPrefix(path, reservedDot):
		v.showPage(page.NotFound, answerReserved)
	default:
		return false
	}
	return true
}

// sendFile answers with a file that clients must treat as data.
func (v *visitState) sendFile(f *file) {
	v.answer = answerReserved
	header := &v.ctx.Response.Header
	header.SetContentType(f.kind)
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	header.Set("Cache-Control", "public, max-age=300")
	v.ctx.SetBody(f.body)
}
