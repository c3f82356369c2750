package clicks

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"strings"

	"suodi/control/protocol/link"
)

// Origin is the click that an order came from. It travels sealed, as the click's id, in the address of the
// destination, and comes back with the order: so no click has to be stored to know where an order came from.
//
//	id      base64url: nonce(12), then AES-256-GCM of the origin
//	origin  format(1)=1 time(4) link.Key 00, for each property dimension(1) length(1) value, and if it was a
//	        customer's own link ff 04 number(4)
//
// Changing this breaks compatibility.
type Origin struct {
	At     int64 // Unix seconds
	Link   link.Key
	Values [Dimensions]string // all but Slug and Status

	Customer uint32 // whose own link it was; 0: nobody's
}

const (
	originFormat   = 1
	originCustomer = "\xff\x04"
)

// ErrNoClick is returned for a text that is not the id of a click.
var ErrNoClick = errors.New("is not the id of a click; the destination gets it in the parameter named by the link's click_parameter")

// Append appends the encoded origin to b.
func (o *Origin) Append(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(append(b, originFormat), uint32(o.At))
	b = append(append(b, o.Link.Bytes()...), 0)
	for d, value := range o.Values {
		if value != "" && Dimension(d) != Slug && Dimension(d) != Status {
			value = value[:min(len(value), 255)]
			b = append(append(b, byte(d), byte(len(value))), value...)
		}
	}
	if o.Customer != 0 {
		b = binary.BigEndian.AppendUint32(append(b, originCustomer...), o.Customer)
	}
	return b
}

// OriginTime returns only the time of an encoded origin.
func OriginTime(b []byte) (int64, error) {
	if len(b) < 5 || b[0] != originFormat {
		return 0, ErrNoClick
	}
	return int64(binary.BigEndian.Uint32(b[1:])), nil
}

// OriginCustomer returns only the customer of an encoded origin.
func OriginCustomer(b []byte) uint32 {
	if at := len(b) - 6; at > 0 && string(b[at:at+2]) == originCustomer {
		return binary.BigEndian.Uint32(b[at+2:])
	}
	return 0
}

// ParseOrigin is the inverse of Append. It skips the properties of newer programs.
func ParseOrigin(b []byte) (o Origin, err error) {
	if o.At, err = OriginTime(b); err != nil {
		return o, err
	}
	o.Customer = OriginCustomer(b)
	domain, rest, one := strings.Cut(string(b[5:]), "\x00") // all texts are parts of one: orders are read by the million
	slug, rest, two := strings.Cut(rest, "\x00")
	if !one || !two {
		return o, ErrNoClick
	}
	o.Link = link.Key{Domain: link.Domain(domain), Slug: link.Slug(slug)}
	for len(rest) > 0 {
		if len(rest) < 2 || len(rest) < 2+int(rest[1]) {
			return o, ErrNoClick
		}
		if d := rest[0]; d < byte(Dimensions) {
			o.Values[d] = rest[2 : 2+rest[1]]
		}
		rest = rest[2+int(rest[1]):]
	}
	return o, nil
}

// Seal returns the click's id. The key is the fleet's, for feed.PurposeClick.
func (o *Origin) Seal(key []byte) (string, error) {
	aead, err := sealer(key)
	if err != nil {
		return "", err
	}
	nonce := make([]byte, aead.NonceSize(), 256)
	_, _ = rand.Read(nonce) // never returns an error
	return base64.RawURLEncoding.EncodeToString(aead.Seal(nonce, nonce, o.Append(nil), nil)), nil
}

// OpenOrigin returns the encoded origin in a click's id, or ErrNoClick.
func OpenOrigin(key []byte, id string) ([]byte, error) {
	aead, err := sealer(key)
	if err != nil {
		return nil, err
	}
	sealed, err := base64.RawURLEncoding.DecodeString(id)
	if err != nil || len(sealed) < aead.NonceSize() {
		return nil, ErrNoClick
	}
	opened, err := aead.Open(nil, sealed[:aead.NonceSize()], sealed[aead.NonceSize():], nil)
	if err != nil {
		return nil, ErrNoClick
	}
	return opened, nil
}

func sealer(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}
