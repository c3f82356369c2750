package raftstore

import (
	"errors"
	"fmt"
	"os"
	"reflect"
	"runtime/debug"
	"time"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
)

// lockTimeout is how long Open waits for another process to release raft.db.
const lockTimeout = time.Second

// openBolt opens or makes raft.db, whose lock is the lock of the directory.
func openBolt(path string) (*raftboltdb.BoltStore, error) {
	if err := checkBolt(path); err != nil {
		return nil, err
	}
	bolt, err := raftboltdb.New(raftboltdb.Options{
		Path: path,
		BoltOptions: &bbolt.Options{
			Timeout:        lockTimeout,
			NoFreelistSync: true, // or every commit writes the whole free list
			FreelistType:   bbolt.FreelistMapType,
		},
	})
	return bolt, boltError(path, err)
}

// checkBolt checks raft.db before it is used: bbolt maps the file and believes what it finds there, so damage would
// kill the process, or make entries vanish without a word.
func checkBolt(path string) (err error) {
	info, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil
	}
	if err != nil {
		return err
	}
	// Opened like this, bbolt reads only the file's first pages, and takes the lock that keeps writers out.
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{Timeout: lockTimeout, ReadOnly: true})
	if err != nil {
		return boltError(path, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // It was only read.
	if err := checkPages(file, info.Size(), db.Info().PageSize); err != nil {
		return &DamageError{Path: path, Err: err}
	}
	return nil
}

// boltError says why raft.db could not be opened. What the system did not refuse is wrong with the file's content.
func boltError(path string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, bbolt.ErrTimeout):
		return fmt.Errorf("%w: another process is using %s", ErrLocked, path)
	case isSystemError(err):
		return fmt.Errorf("open %s: %w", path, err)
	default:
		return &DamageError{Path: path, Err: err}
	}
}

func isBoltClosed(err error) bool { return errors.Is(err, bbolt.ErrDatabaseNotOpen) }

// guardBolt calls a function that uses raft.db. If the file was damaged after it was opened, bbolt panics or reads
// outside its mapping; both become a *DamageError.
func guardBolt(bolt *raftboltdb.BoltStore, use func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if failure := recover(); failure != nil {
			err = &DamageError{Path: boltPath(bolt), Err: fmt.Errorf("%v", failure)}
		}
	}()
	return use()
}

// boltOf returns the database of a store, which has no method for that.
func boltOf(store *raftboltdb.BoltStore) (*bbolt.DB, error) {
	field := reflect.ValueOf(store).Elem().FieldByName("conn")
	if !field.IsValid() || field.Type() != reflect.TypeFor[*bbolt.DB]() {
		return nil, errors.New("this version of raft-boltdb keeps its database elsewhere")
	}
	return (*bbolt.DB)(field.UnsafePointer()), nil
}

// boltPath returns the path of a store's file, for messages.
func boltPath(store *raftboltdb.BoltStore) string {
	db, err := boltOf(store)
	if err != nil {
		return "raft.db"
	}
	return db.Path()
}
