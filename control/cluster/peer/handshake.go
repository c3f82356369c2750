package peer

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
)

// Kinds of connections. Changing them breaks compatibility.
const (
	kindRaft    = 'R'
	kindService = 'P'
)

const (
	handshakeMagic = "SUODIND1"
	maxName        = 255 // bytes of an id or a reason
)

// ErrRefused wraps the reason why another node refused a connection.
var ErrRefused = errors.New("the node refused the connection")

// hello is the dialer's part of the handshake.
type hello struct {
	kind    byte
	epoch   uint32
	cluster string
	node    string
}

func (h hello) append(b []byte) []byte {
	b = append(b, handshakeMagic...)
	b = append(b, h.kind)
	b = binary.LittleEndian.AppendUint32(b, h.epoch)
	b = append(append(b, byte(len(h.cluster))), h.cluster...)
	return append(append(b, byte(len(h.node))), h.node...)
}

func readHello(r io.Reader) (h hello, err error) {
	var head [len(handshakeMagic) + 1 + 4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return h, err
	}
	if string(head[:len(handshakeMagic)]) != handshakeMagic {
		return h, errors.New("the connection is not from a control node")
	}
	h.kind = head[len(handshakeMagic)]
	h.epoch = binary.LittleEndian.Uint32(head[len(handshakeMagic)+1:])
	if h.kind != kindRaft && h.kind != kindService {
		return h, fmt.Errorf("connection of unknown kind %q: the node runs a newer version", h.kind)
	}
	if h.cluster, err = readName(r); err != nil {
		return h, err
	}
	h.node, err = readName(r)
	return h, err
}

func readName(r io.Reader) (string, error) {
	var n [1]byte
	if _, err := io.ReadFull(r, n[:]); err != nil {
		return "", err
	}
	name := make([]byte, n[0])
	_, err := io.ReadFull(r, name)
	return string(name), err
}

// check returns why a node whose membership is ours refuses the dialer.
func (h hello) check(ours Membership) error {
	switch {
	case h.cluster == "" && h.kind == kindRaft:
		return errors.New("a node without a cluster cannot use Raft; join it to a cluster first")
	case h.cluster != "" && ours.ClusterID != "" && h.cluster != ours.ClusterID:
		return fmt.Errorf("node %s belongs to cluster %s, but this one belongs to %s", h.node, h.cluster, ours.ClusterID)
	case h.epoch != 0 && ours.Epoch != 0 && h.epoch != ours.Epoch:
		return fmt.Errorf("node %s has epoch %d, but this one has %d: the cluster was restored or recovered; rejoin the older node with an empty data directory", h.node, h.epoch, ours.Epoch)
	}
	return nil
}

// refuse sends the dialer the reason; the caller closes the connection.
func refuse(c net.Conn, why error) error {
	text := why.Error()
	text = text[:min(len(text), maxName)]
	_, err := c.Write(append([]byte{1, byte(len(text))}, text...))
	return err
}

// sendHello makes the dialer's handshake. The connection must have a deadline.
func sendHello(c net.Conn, h hello) error {
	if len(h.cluster) > maxName || len(h.node) > maxName {
		return errors.New("handshake: id too long")
	}
	if _, err := c.Write(h.append(nil)); err != nil {
		return fmt.Errorf("handshake: %w", err)
	}
	var answer [1]byte
	if _, err := io.ReadFull(c, answer[:]); err != nil {
		return fmt.Errorf("handshake: %w", err)
	}
	why, err := readName(c)
	if err != nil {
		return fmt.Errorf("handshake: %w", err)
	}
	if answer[0] != 0 {
		return fmt.Errorf("%w: %s", ErrRefused, why)
	}
	return nil
}
