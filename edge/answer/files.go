package answer

import (
	"cmp"

	"suodi/control/protocol/feed/feedpb"
)

// Files are sent with these content types, which no browser runs or renders.
const (
	typeText = "text/plain; charset=utf-8"
	typeJSON = "application/json"
)

const pathRobots = "/robots.txt"

// defaultRobots allows crawlers to follow links.
const defaultRobots = "User-agent: *\nDisallow:\n"

// The association of a domain with iOS apps is at the first path; older systems use the second.
const (
	pathApple     = "/.well-known/apple-app-site-association"
	pathAppleRoot = "/apple-app-site-association"
)

// file is served by a domain beside its links, such as those at well-known paths that prove who owns it.
type file struct {
	contentType string
	body        []byte
}

// fileSet is a domain's files.
type fileSet struct {
	byPath   map[string]*file
	pathBits uint64 // has the bit of each path: most slugs have another one and need no look-up
}

// filesOf returns a domain's files.
func filesOf(message *feedpb.Domain) fileSet {
	files := fileSet{byPath: map[string]*file{}}
	for _, one := range message.GetFiles() {
		if one.GetPath() == "" {
			continue
		}
		contentType := typeText
		if one.GetType() == typeJSON {
			contentType = typeJSON
		}
		files.put("/"+one.GetPath(), &file{contentType: contentType, body: one.GetContent()})
	}
	if files.byPath[pathApple] != nil && files.byPath[pathAppleRoot] == nil {
		files.put(pathAppleRoot, files.byPath[pathApple])
	}
	if message.GetOrigin() != nil && message.GetRobotsTxt() == "" { // a site has its own
		return files
	}
	robots := cmp.Or(message.GetRobotsTxt(), defaultRobots)
	files.put(pathRobots, &file{contentType: typeText, body: []byte(robots)})
	return files
}

func (s *fileSet) put(path string, f *file) {
	s.byPath[path] = f
	s.pathBits |= pathBit(path)
}

// at returns the file at a path of two or more bytes; nil if there is none.
func (s *fileSet) at(path []byte) *file {
	if s.pathBits&pathBit(borrowString(path)) == 0 {
		return nil
	}
	return s.byPath[string(path)]
}

// pathBit hashes a path of two or more bytes to one of 64 bits.
func pathBit(path string) uint64 {
	hash := uint(len(path)) + uint(path[1])<<1 + uint(path[len(path)-1])<<3
	return 1 << (hash % 64)
}
