package api_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"suodi/control/access/signin"
	"suodi/control/state"
	"suodi/raftstore"
)

// device is an authenticator that holds one passkey for a site.
type device struct {
	t      *testing.T
	key    *ecdsa.PrivateKey
	host   string
	handle string // of the user, in base64url
	count  uint32

	backup     byte           // flags in every answer
	extensions map[string]any // results that the browser adds unasked
}

var plainID = []byte("0123456789abcdef")

func b64(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

// data returns the authenticator data that every answer begins with.
func (d *device) data(flags byte) []byte {
	d.count++
	site := sha256.Sum256([]byte(d.host))
	return binary.BigEndian.AppendUint32(append(site[:], flags|d.backup), d.count)
}

func (d *device) client(kind, challenge string) []byte {
	text, err := json.Marshal(map[string]string{"type": kind, "challenge": challenge, "origin": "https://" + d.host})
	if err != nil {
		d.t.Fatal(err)
	}
	return text
}

func (d *device) answer(state any, response map[string]string) string {
	text, err := json.Marshal(map[string]any{"state": state, "credential": map[string]any{
		"id": b64(plainID), "rawId": b64(plainID), "type": "public-key", "response": response,
		"clientExtensionResults": d.extensions,
	}})
	if err != nil {
		d.t.Fatal(err)
	}
	return string(text)
}

// make answers navigator.credentials.create, with attestation none.
func (d *device) make(begun *answer) string {
	d.handle = begun.get("options", "publicKey", "user", "id").(string)
	point, err := d.key.PublicKey.Bytes()
	if err != nil {
		d.t.Fatal(err)
	}
	data := append(d.data(0x45), make([]byte, 16)...) // present, verified, with a credential; no model
	data = append(binary.BigEndian.AppendUint16(data, uint16(len(plainID))), plainID...)
	data = append(append(data, 0xa5, 1, 2, 3, 0x26, 0x20, 1, 0x21, 0x58, 32), point[1:33]...) // COSE: ES256 on P-256
	data = append(append(data, 0x22, 0x58, 32), point[33:]...)
	object := append([]byte("\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData\x58"), byte(len(data)))
	return d.answer(begun.get("state"), map[string]string{
		"clientDataJSON": b64(d.client("webauthn.create", begun.get("options", "publicKey", "challenge").(string))), "attestationObject": b64(append(object, data...)),
	})
}

// use answers navigator.credentials.get.
func (d *device) use(begun *answer) string {
	client, data := d.client("webauthn.get", begun.get("options", "publicKey", "challenge").(string)), d.data(0x05)
	hash := sha256.Sum256(client)
	signed := sha256.Sum256(append(data[:len(data):len(data)], hash[:]...))
	signature, err := ecdsa.SignASN1(rand.Reader, d.key, signed[:])
	if err != nil {
		d.t.Fatal(err)
	}
	return d.answer(begun.get("state"), map[string]string{
		"clientDataJSON": b64(client), "authenticatorData": b64(data), "signature": b64(signature), "userHandle": d.handle,
	})
}

// Browsers add results of extensions that nobody asked for, and devices begin and cease to synchronize their passkeys.
func TestPasskeyHabits(t *testing.T) {
	t.Parallel()
	n := open(t)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	phone := &device{t: t, key: key, host: "console.example"}
	phone.extensions = map[string]any{"credProps": map[string]bool{"rk": true}}
	site := []string{"Host", phone.host, "X-Forwarded-Proto", "https"}
	anna := n.invite("Anna", `"role":"editor"`)
	anna.do("POST", "/v1/passkeys", phone.make(anna.do("POST", "/v1/passkeys/begin", "", site...)), site...).want(201)
	phone.extensions = map[string]any{"appid": false}
	const synchronized = 0x18
	for _, phone.backup = range []byte{0, synchronized, 0} {
		begun := n.as("").do("POST", "/v1/sessions/passkeys/begin", "", site...).want(200)
		n.as("").do("POST", "/v1/sessions/passkeys", phone.use(begun), site...).want(201)
	}
}

func TestPasskeys(t *testing.T) {
	t.Parallel()
	n := open(t)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	phone := &device{t: t, key: key, host: "console.example"}
	site := []string{"Host", phone.host, "X-Forwarded-Proto", "https"}
	anna := n.invite("Anna", `"role":"editor"`)
	anna.do("POST", "/v1/passkeys/begin", "").problem(409, "host name")
	made := phone.make(anna.do("POST", "/v1/passkeys/begin", "", site...).want(200))
	id := anna.do("POST", "/v1/passkeys", made, site...).want(201).get("id").(string)
	anna.do("GET", "/v1/passkeys", "").want(200).is(id, "passkeys", 0, "id")

	nobody := n.as("")
	begin := func() *answer { return nobody.do("POST", "/v1/sessions/passkeys/begin", "", site...).want(200) }
	used := phone.use(begin())
	token := nobody.do("POST", "/v1/sessions/passkeys", used, site...).want(201).is("Anna", "name").get("token").(string)
	n.as(token).do("GET", "/v1/me", "").want(200).is("Anna", "name")
	nobody.do("POST", "/v1/sessions/passkeys", used, site...).problem(401, "not accepted") // twice
	// Another node, whose clock is two minutes behind, begins the next sign-in.
	behind := signin.Passkeys{Now: func() time.Time { return time.Now().Add(-2 * time.Minute) }}
	if err := n.state.ReadLatest(t.Context(), func(r raftstore.Reader) (err error) {
		behind.Secret, err = state.LiveSecret(r)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	options, begun, err := behind.BeginSignIn("https://" + phone.host)
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(map[string]any{"options": options, "state": begun})
	if err != nil {
		t.Fatal(err)
	}
	second := phone.use(&answer{t: t, body: text})
	nobody.do("POST", "/v1/sessions/passkeys", second, site...).want(201)
	for _, again := range []string{used, second} {
		nobody.do("POST", "/v1/sessions/passkeys", again, site...).problem(401, "not accepted")
	}
	elsewhere := *phone
	elsewhere.host = "evil.example"
	nobody.do("POST", "/v1/sessions/passkeys", elsewhere.use(begin()), site...).problem(401)
	stranger := *phone
	if stranger.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
		t.Fatal(err)
	}
	nobody.do("POST", "/v1/sessions/passkeys", stranger.use(begin()), site...).problem(401)
	script := n.as(anna.do("POST", "/v1/tokens", `{"name":"script","scopes":["links:read"]}`).want(201).get("token").(string))
	script.do("DELETE", "/v1/passkeys/"+id, "").problem(409, "not tokens")
	anna.do("DELETE", "/v1/passkeys/"+id, "").want(204)

	// Nobody loses the only way to sign in.
	invitation := n.do("POST", "/v1/invitations", `{"name":"Li","role":"editor"}`).want(201).get("url").(string)
	_, code, _ := strings.Cut(invitation, "#")
	li := n.as(nobody.do("POST", "/v1/invitations/accept", `{"passkey":true,"code":"`+code+`"}`).want(201).get("token").(string))
	li.do("GET", "/v1/me", "").want(200).is("false", "has_password")
	id = li.do("POST", "/v1/passkeys", phone.make(li.do("POST", "/v1/passkeys/begin", "", site...).want(200)), site...).want(201).get("id").(string)
	li.do("DELETE", "/v1/passkeys/"+id, "").problem(409, "this passkey is your only way")
	li.do("PATCH", "/v1/me", `{"password":"correct horse battery"}`).want(200).is("true", "has_password")
	li.do("DELETE", "/v1/passkeys/"+id, "").want(204)
	nobody.do("POST", "/v1/sessions/passkeys", phone.use(begin()), site...).problem(401)
}
