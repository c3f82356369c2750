// Package damagetest damages files as failing disks do, at places that a seed decides, so that a test which finds a
// fault can repeat it. It must know nothing of what the files hold.
package damagetest

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
)

// Kind is a kind of damage.
type Kind string

// The kinds of damage.
const (
	FlippedByte Kind = "flipped byte" // some bits of one byte are inverted
	ZeroedBlock Kind = "zeroed block" // an aligned block of BlockSize bytes is zeros
	CutEnd      Kind = "cut end"      // the file ends early
)

// BlockSize is the size of a zeroed block in bytes, as file systems have them.
const BlockSize = 4096

// Kinds returns all kinds of damage.
func Kinds() []Kind { return []Kind{FlippedByte, ZeroedBlock, CutEnd} }

// ErrBlank means that a file is empty or has only zeros, so that there is nothing to damage.
var ErrBlank = errors.New("the file has no data")

// Apply damages a file in place, and returns a description of the damage for a test's messages.
//
// The place is drawn from the bytes that are not zero. Many files are allocated ahead and consist mostly of zeros, and
// damage there would seldom test anything.
func Apply(name string, kind Kind, random *rand.Rand) (description string, err error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return "", err
	}
	at, found := drawPlace(data, random)
	if !found {
		return "", fmt.Errorf("damage %s: %w", name, ErrBlank)
	}
	switch kind {
	case FlippedByte:
		bits := byte(1 + random.IntN(255))
		err = overwrite(name, at, []byte{data[at] ^ bits})
	case ZeroedBlock:
		at -= at % BlockSize
		err = overwrite(name, at, make([]byte, min(BlockSize, len(data)-at)))
	case CutEnd:
		err = os.Truncate(name, int64(at))
	default:
		err = fmt.Errorf("%q is not a kind of damage", kind)
	}
	return fmt.Sprintf("%s at %d of %d bytes in %s", kind, at, len(data), name), err
}

// drawPlace returns the offset of a byte that is not zero.
func drawPlace(data []byte, random *rand.Rand) (offset int, found bool) {
	candidates := len(data) - bytes.Count(data, []byte{0})
	if candidates == 0 {
		return 0, false
	}
	skip := random.IntN(candidates)
	for at, b := range data {
		if b == 0 {
			continue
		}
		if skip == 0 {
			return at, true
		}
		skip--
	}
	return 0, false
}

// overwrite keeps the file's identity, so that a program that has it open or mapped sees the damage.
func overwrite(name string, at int, data []byte) error {
	file, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(data, int64(at))
	return errors.Join(err, file.Close())
}
