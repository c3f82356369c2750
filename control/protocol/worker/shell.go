package worker

import (
	"bytes"
	"encoding/binary"
	"errors"
	"path"
	"strings"
)

// shellSection begins the name of each custom section in which a module has a file of its shell, so that the two are
// always of one version. The file's name follows.
const shellSection = "suodi.shell/"

// ErrNotModule says that a file is something else than a worker's module.
var ErrNotModule = errors.New("it is not an edge compiled to WebAssembly, or it is cut off")

// Shell returns the files of a module's shell by their names.
func Shell(module []byte) (files map[string][]byte, err error) {
	rest, isWasm := bytes.CutPrefix(module, []byte("\x00asm\x01\x00\x00\x00"))
	files = map[string][]byte{}
	for isWasm && len(rest) > 0 {
		isCustom := rest[0] == 0
		var section []byte
		section, rest, isWasm = cutSized(rest[1:])
		if !isCustom {
			continue
		}
		name, content, _ := cutSized(section) // One without a name is not ours.
		if file, isShell := strings.CutPrefix(string(name), shellSection); isShell && file == path.Base(file) {
			files[file] = content
		}
	}
	if !isWasm || len(files) == 0 {
		return nil, ErrNotModule
	}
	return files, nil
}

// cutSized cuts off some bytes that follow their number.
func cutSized(b []byte) (sized, rest []byte, isWhole bool) {
	size, width := binary.Uvarint(b)
	if width <= 0 || size > uint64(len(b)-width) {
		return nil, nil, false
	}
	return b[width : width+int(size)], b[width+int(size):], true
}
