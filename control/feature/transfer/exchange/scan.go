package exchange

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
)

// containers are names under which API answers have their links.
var containers = []string{"links", "data", "shortUrls", "items", "results", "redirects"}

// maxOuter is how many objects may be around the array of links.
const maxOuter = 16

var errNested = errors.New("the links in the file are nested too deeply; send only the list of links")

// errCut reports a file of JSON or SQL that was cut off.
var errCut = errors.New("the file ends in the middle of a value; it is incomplete: fetch it again")

// scanner finds links in JSON: the objects of an array, which is the whole file
// or a member named in containers, or a sequence of objects. A file may also be
// a sequence of such API answers. It holds one object at a time.
type scanner struct {
	from  *bufio.Reader
	buf   []byte // the value being read
	keep  bool   // append read bytes to buf
	array bool   // inside the array of links
	outer int    // objects around it
}

func newScanner(from io.Reader) *scanner { return &scanner{from: bufio.NewReaderSize(from, readSize)} }

// next returns the next link, valid until the next call. err concerns only this
// link, end the rest of the file.
func (s *scanner) next() (object []byte, err, end error) {
	for {
		c, readErr := s.skipSpace()
		switch {
		case readErr != nil && errors.Is(readErr, io.EOF) && !s.array && s.outer == 0:
			return nil, nil, io.EOF
		case readErr != nil:
			return nil, nil, cutOff(readErr)
		case c == ',' && (s.array || s.outer > 0):
		case c == '[' && !s.array:
			s.array = true
		case c == ']' && s.array:
			s.array = false
			if end := s.leave(); end != nil {
				return nil, nil, end
			}
		case c == '{' && !s.array:
			isRow, end := s.enter()
			if end != nil {
				return nil, nil, end
			}
			if isRow {
				return s.object()
			}
		default:
			s.buf, s.keep = s.buf[:0], true
			end := s.value(c)
			s.keep = false
			switch {
			case end != nil:
				return nil, nil, end
			case c != '{':
				return nil, fmt.Errorf("is %.40q; it must be an object", s.buf), nil
			}
			return s.object()
		}
	}
}

// object returns the object in the buffer.
func (s *scanner) object() ([]byte, error, error) {
	if len(s.buf) > MaxRecord {
		return nil, errTooLong, nil
	}
	return s.buf, nil, nil
}

// leave skips what follows the array of links in the objects around it.
func (s *scanner) leave() error {
	for ; s.outer > 0; s.outer-- {
		for {
			c, err := s.skipSpace()
			if err != nil {
				return cutOff(err)
			}
			if c == '}' {
				break
			}
			if c == ',' || c == ':' {
				continue
			}
			if err := s.value(c); err != nil {
				return err
			}
		}
	}
	return nil
}

// enter reads an object outside of the array of links. isRow reports that it is
// a link itself; otherwise the array follows.
func (s *scanner) enter() (isRow bool, end error) {
	s.buf, s.keep = append(s.buf[:0], '{'), true
	defer func() { s.keep = false }()
	for {
		c, err := s.skipSpace()
		if err != nil {
			return false, cutOff(err)
		}
		if c == '}' {
			s.buf = append(s.buf, '}')
			return true, nil
		}
		if c == ',' || c == ':' {
			s.add(c)
			continue
		}
		at := len(s.buf)
		if err := s.value(c); err != nil {
			return false, err
		}
		name := ""
		if c != '"' || json.Unmarshal(s.buf[at:], &name) != nil || !slices.Contains(containers, name) {
			continue
		}
		inside, err := s.container()
		if err != nil || inside {
			return false, err
		}
	}
}

// container reads the value after a container's name. inside reports that its
// array of links was entered.
func (s *scanner) container() (inside bool, end error) {
	colon, err := s.skipSpace()
	if err != nil {
		return false, cutOff(err)
	}
	s.add(colon)
	if colon != ':' {
		return false, nil // it was a value, not a name
	}
	c, err := s.skipSpace()
	if err != nil {
		return false, cutOff(err)
	}
	switch c {
	case '[':
		s.outer++
		s.array = true
		return true, nil
	case '{':
		if s.outer++; s.outer > maxOuter {
			return false, errNested
		}
		_, err := s.enter()
		if err == nil && !s.array {
			s.outer--
			return false, nil
		}
		return true, err
	}
	return false, s.value(c)
}

// value reads a value whose first byte is c.
func (s *scanner) value(c byte) error {
	depth := 0
	for {
		s.add(c)
		switch c {
		case '"':
			if err := s.text(); err != nil {
				return err
			}
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		default:
			if depth == 0 {
				return s.word()
			}
		}
		if depth <= 0 {
			return nil
		}
		var err error
		if c, err = s.from.ReadByte(); err != nil {
			return cutOff(err)
		}
	}
}

// text reads the rest of a string.
func (s *scanner) text() error {
	for {
		c, err := s.from.ReadByte()
		if err != nil {
			return cutOff(err)
		}
		s.add(c)
		switch c {
		case '"':
			return nil
		case '\\':
			if c, err = s.from.ReadByte(); err != nil {
				return cutOff(err)
			}
			s.add(c)
		}
	}
}

// word reads the rest of a number or name.
func (s *scanner) word() error {
	for {
		c, err := s.from.ReadByte()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if c == ',' || c == ':' || c == '}' || c == ']' || c == '{' || c == '[' || c == '"' || c <= ' ' {
			return s.from.UnreadByte()
		}
		s.add(c)
	}
}

// add appends a byte, up to one more than MaxRecord.
func (s *scanner) add(c byte) {
	if s.keep && len(s.buf) <= MaxRecord {
		s.buf = append(s.buf, c)
	}
}

func (s *scanner) skipSpace() (byte, error) {
	for {
		c, err := s.from.ReadByte()
		if err != nil {
			return 0, err
		}
		if c > ' ' {
			return c, nil
		}
	}
}

func cutOff(err error) error {
	if errors.Is(err, io.EOF) {
		return errCut
	}
	return err
}

// objects is a source of links in JSON.
type objects struct {
	from  *scanner
	count uint64
}

func (o *objects) next() (Record, error) {
	data, err, end := o.from.next()
	if end != nil {
		return Record{}, end
	}
	o.count++
	return Record{Number: o.count, data: slices.Clone(data), err: err}, nil
}
