//go:build !unix

package durable

import "io/fs"

// KeepOwner does nothing: files have no such owner here.
func KeepOwner(string, fs.FileInfo) {}
