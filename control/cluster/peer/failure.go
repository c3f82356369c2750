package peer

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/raftstore"
)

var (
	// ErrBusy says that too many commands are waiting; nothing was proposed.
	ErrBusy = errors.New("too many changes are pending")
	// ErrNoRoom says that disks are full; nothing was proposed.
	ErrNoRoom = errors.New("there is no disk space for changes")
	// ErrStaleCatalog says that the domains, platforms, filters or block lists that a
	// command was validated against have changed; nothing was proposed.
	ErrStaleCatalog = errors.New("the data that the change depends on has changed")
	// ErrTaken says that the ID of a joining node belongs to another node, or
	// to one that was removed.
	ErrTaken = errors.New("the node id is taken")
	// ErrRemoved is the ErrTaken for a node that was itself removed.
	ErrRemoved = fmt.Errorf("%w: it was removed from the cluster", ErrTaken)
	// ErrInvalid says that a request is not possible in the current state; its
	// text says why.
	ErrInvalid = errors.New("not possible")
	// ErrUnreachable says that connecting to the node failed; no request was
	// sent.
	ErrUnreachable = errors.New("the node cannot be reached")
)

// toStatus is the only function that converts errors to status codes.
func toStatus(err error) error {
	if err == nil {
		return nil
	}
	code := codes.Aborted
	switch {
	case errors.Is(err, raftstore.ErrOutcomeUnknown): // it may wrap any of the others
		code = codes.Unknown
	case errors.Is(err, raftstore.ErrNotLeader):
		code = codes.FailedPrecondition
	case errors.Is(err, raftstore.ErrTooLarge):
		code = codes.OutOfRange
	case errors.Is(err, ErrBusy):
		code = codes.ResourceExhausted
	case errors.Is(err, ErrNoRoom):
		code = codes.PermissionDenied // the only unused code that gRPC does not generate itself
	case errors.Is(err, ErrStaleCatalog):
		code = codes.DataLoss
	case errors.Is(err, ErrRemoved):
		code = codes.NotFound
	case errors.Is(err, ErrTaken):
		code = codes.AlreadyExists
	case errors.Is(err, ErrInvalid):
		code = codes.InvalidArgument
	}
	return status.Error(code, err.Error())
}

// fromStatus is the inverse of toStatus, for responses of another node. changes
// says that the request may have changed something.
func fromStatus(err error, changes bool) error {
	if err == nil {
		return nil
	}
	s := status.Convert(err)
	switch s.Code() {
	case codes.FailedPrecondition:
		return raftstore.ErrNotLeader
	case codes.OutOfRange:
		return wrapReason(raftstore.ErrTooLarge, s.Message())
	case codes.ResourceExhausted:
		return ErrBusy
	case codes.PermissionDenied:
		return fmt.Errorf("%w%s", ErrNoRoom, strings.TrimPrefix(s.Message(), ErrNoRoom.Error()))
	case codes.DataLoss:
		return ErrStaleCatalog
	case codes.NotFound:
		return ErrRemoved
	case codes.AlreadyExists:
		return wrapReason(ErrTaken, s.Message())
	case codes.InvalidArgument:
		return wrapReason(ErrInvalid, s.Message())
	case codes.Aborted:
		return wrapReason(raftstore.ErrClosed, s.Message())
	}
	if changes {
		return wrapReason(raftstore.ErrOutcomeUnknown, s.Message())
	}
	switch s.Code() {
	case codes.DeadlineExceeded:
		return context.DeadlineExceeded
	case codes.Canceled:
		return context.Canceled
	}
	return fmt.Errorf("%w: %s", ErrUnreachable, s.Message())
}

// wrapReason returns err with the reason that another node gave. The reason begins with err's
// own text, which is removed so that it does not appear twice.
func wrapReason(err error, text string) error {
	if text == err.Error() {
		return err
	}
	return fmt.Errorf("%w: %s", err, strings.TrimPrefix(text, err.Error()+": "))
}
