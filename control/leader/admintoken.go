package leader

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/lib/durable"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// tokenFile holds the admin token's text in the data directory, mode 0600.
const tokenFile = "admin-token"

// Token returns the admin token; "" when another node has it.
func (l *Leader) Token() string { return l.token }

// claimToken makes the admin token that this node was configured with, if any,
// the cluster's. The other members do not decide on it.
func (l *Leader) claimToken(ctx context.Context) {
	if l.config.Token == "" {
		return
	}
	for ctx.Err() == nil {
		err := l.ensure(ctx, l.claimOrForget)
		if err == nil {
			return
		}
		l.config.Logger.Warn("cannot store admin token, retrying", "error", err)
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
	}
}

// claimOrForget is ensureToken for a node that others can take over from: it makes no token of its
// own when the configured one was replaced.
func (l *Leader) claimOrForget(r raftstore.Reader) ([]*statepb.Operation, error) {
	tokens, err := state.Tokens(r)
	if err != nil {
		return nil, err
	}
	if wasReplaced(tokens, l.config.Token) {
		l.warnReplaced()
		return nil, nil
	}
	return l.ensureToken(r)
}

// wasReplaced reports whether a token has been given another text since it had this one.
func wasReplaced(tokens []*statepb.Token, text string) bool {
	hash := auth.Hash(text)
	id := auth.ID(hash)
	return text != "" && slices.ContainsFunc(tokens, func(t *statepb.Token) bool {
		return (t.GetId() == id || slices.Contains(t.GetFormer(), id)) && !bytes.Equal(t.GetHash(), hash)
	})
}

// isRotated reports whether somebody has given a token that was made at a start another text.
func isRotated(t *statepb.Token) bool { return t.GetId() != auth.ID(t.GetHash()) }

func (l *Leader) warnReplaced() {
	l.config.Logger.Warn("the admin token in SUODI_TOKEN was replaced and is not valid: set the new one, or remove the variable")
}

// ownToken returns the admin token from this node's configuration or data
// directory, "" when there is none.
func (l *Leader) ownToken() (string, error) {
	if l.config.Token != "" {
		return l.config.Token, auth.CheckChosen(l.config.Token)
	}
	data, err := os.ReadFile(filepath.Join(l.config.Dir, tokenFile))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return strings.TrimSpace(string(data)), err
}

// ensureToken makes the configured token the admin token, else the one in the
// data directory, else a new one, and stores it in the directory. A token that was
// revoked or replaced stays so.
func (l *Leader) ensureToken(r raftstore.Reader) ([]*statepb.Operation, error) {
	path := filepath.Join(l.config.Dir, tokenFile)
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("admin token: %w", err)
	}
	old := strings.TrimSpace(string(data))
	tokens, err := state.Tokens(r)
	if err != nil {
		return nil, err
	}
	known := func(hash []byte) bool {
		return slices.ContainsFunc(tokens, func(t *statepb.Token) bool { return bytes.Equal(t.GetHash(), hash) })
	}
	configured := l.config.Token
	if wasReplaced(tokens, configured) {
		l.warnReplaced()
		configured = ""
	}
	switch {
	case configured == "" && old == "" && l.config.Node.Self() != nil && len(tokens) > 0:
		return nil, nil // a cluster that has its admin token, on another node
	case configured != "":
		if err := auth.CheckChosen(configured); err != nil {
			return nil, fmt.Errorf("admin token: %w", err)
		}
		l.token = configured
	case old != "" && (known(auth.Hash(old)) || len(tokens) == 0):
		l.token = old
	default:
		l.token = auth.NewToken()
		if len(data) > 0 {
			l.config.Logger.Warn("the file does not hold a valid admin token, so it gets a new one, which replaces the old", "file", path)
		}
	}
	if l.token != old {
		// Written first: a valid token that nobody knows is worse than a known
		// one that is not valid yet.
		if err := durable.WriteFile(path, []byte(l.token+"\n"), 0o600); err != nil {
			return nil, fmt.Errorf("admin token: %w", err)
		}
	}
	hash := auth.Hash(l.token)
	isKnown := known(hash)
	// This token replaces every other admin token, including one that an interrupted start left valid.
	// One that was rotated is in use somewhere: only a token that somebody configured replaces it.
	replaced := slices.DeleteFunc(tokens, func(t *statepb.Token) bool {
		return t.GetCreatedBy() != system || bytes.Equal(t.GetHash(), hash) || configured == "" && isRotated(t)
	})
	var ops []*statepb.Operation
	switch {
	case isKnown:
	case configured != "" && len(replaced) > 0: // so that the old text is not taken for a new one on another node
		ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_RotateToken{RotateToken: &statepb.RotateToken{
			Id: replaced[0].GetId(), Hash: hash,
		}}})
		replaced = replaced[1:]
	default:
		ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_PutToken{PutToken: &statepb.PutToken{
			Token: &statepb.Token{Id: auth.ID(hash), Name: "admin", Hash: hash, Succeeds: state.Predecessors(replaced)},
		}}})
	}
	for _, t := range replaced {
		ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_DeleteToken{
			DeleteToken: &statepb.DeleteToken{Id: t.GetId()},
		}})
	}
	return ops, nil
}
