package feed

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
)

// Signer signs the control plane's messages, so that relays cannot change them.
// Its methods must be safe for concurrent use.
type Signer interface {
	// Sign returns the signature of a message, which begins with its purpose.
	Sign(message []byte) []byte
	// Certificate returns the signer's certificate for the Verifier; empty while
	// there is no signing key.
	Certificate() []byte
}

// Verifier verifies signatures of the control plane.
type Verifier interface {
	// Verify returns an error unless the signature of a message is by the
	// control plane.
	Verify(certificate, message, signature []byte) error
}

// Purposes of sealed payloads. The signature covers this text and the payload,
// so that it is not valid for another purpose. Changing one breaks
// compatibility.
const (
	sealFrame     = "suodi feed v1 frame\x00"
	sealChunk     = "suodi feed v1 bucket\x00"
	sealHeartbeat = "suodi feed v1 heartbeat\x00"
)

const (
	signerIDSize = 8  // bytes of a certificate's SHA-256 that identify it
	maxSigners   = 64 // certificates per stream
	// maxCertificate bounds a certificate, in bytes.
	maxCertificate = 16 << 10
)

var (
	// ErrUnsigned says that an edge that verifies signatures received an
	// unsigned message.
	ErrUnsigned = errors.New("not signed by the control plane")
	// errForged says that a signature is not the control plane's.
	errForged = errors.New("invalid signature")
)

// signerID returns the ID of a certificate.
func signerID(certificate []byte) string {
	sum := sha256.Sum256(certificate)
	return string(sum[:signerIDSize])
}

// seal encodes a message and signs it; without a signer it is only encoded.
func seal(signer Signer, purpose string, message proto.Message) (*feedpb.Sealed, error) {
	payload, err := proto.MarshalOptions{}.MarshalAppend([]byte(purpose), message)
	if err != nil {
		return nil, fmt.Errorf("encode: %w", err)
	}
	sealed := &feedpb.Sealed{Payload: payload[len(purpose):]}
	if signer != nil {
		sealed.Signer, sealed.Signature = []byte(signerID(signer.Certificate())), signer.Sign(payload)
	}
	return sealed, nil
}

// sealedMessage is a sealed message, encoded for all subscribers.
type sealedMessage struct {
	message encoded
	signer  string // ID of the certificate that the receiver needs; empty: none
}

// pack encodes a sealed message for the stream.
func pack(purpose string, sealed *feedpb.Sealed) (sealedMessage, error) {
	control := &feedpb.ControlMessage{}
	switch purpose {
	case sealFrame:
		control.Message = &feedpb.ControlMessage_Frame{Frame: sealed}
	case sealChunk:
		control.Message = &feedpb.ControlMessage_Chunk{Chunk: sealed}
	case sealHeartbeat:
		control.Message = &feedpb.ControlMessage_Beat{Beat: sealed}
	}
	message, err := proto.Marshal(control)
	if err != nil {
		return sealedMessage{}, fmt.Errorf("encode: %w", err)
	}
	return sealedMessage{message: message, signer: string(sealed.GetSigner())}, nil
}

func sealAndPack(signer Signer, purpose string, message proto.Message) (sealedMessage, error) {
	sealed, err := seal(signer, purpose, message)
	if err != nil {
		return sealedMessage{}, err
	}
	return pack(purpose, sealed)
}

// unsealer verifies and decodes the sealed messages of one stream.
type unsealer struct {
	verifier     Verifier // nil: signatures are not checked
	certificates map[string][]byte
}

func (s *unsealer) addCertificate(certificate []byte) error {
	switch {
	case len(certificate) == 0 || len(certificate) > maxCertificate:
		return fmt.Errorf("the certificate is %d bytes long; it must be 1 to %d", len(certificate), maxCertificate)
	case len(s.certificates) >= maxSigners:
		return fmt.Errorf("more than %d certificates", maxSigners)
	}
	if s.certificates == nil {
		s.certificates = map[string][]byte{}
	}
	s.certificates[signerID(certificate)] = certificate
	return nil
}

// open verifies the signature of a message and decodes it.
func (s *unsealer) open(purpose string, sealed *feedpb.Sealed, to proto.Message) error {
	if s.verifier != nil {
		if len(sealed.GetSignature()) == 0 {
			return ErrUnsigned
		}
		certificate, known := s.certificates[string(sealed.GetSigner())]
		if !known {
			return fmt.Errorf("%w: its certificate was not received", ErrUnsigned)
		}
		signed := append([]byte(purpose), sealed.GetPayload()...)
		if err := s.verifier.Verify(certificate, signed, sealed.GetSignature()); err != nil {
			return fmt.Errorf("%w: %w", errForged, err)
		}
	}
	if err := proto.Unmarshal(sealed.GetPayload(), to); err != nil {
		return fmt.Errorf("decode: %w", err)
	}
	return nil
}
