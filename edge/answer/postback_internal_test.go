package answer

import (
	"net/url"
	"testing"
)

// Bodies of postbacks give their fields, or an error, and never half of them.
func TestPostedFields(t *testing.T) {
	t.Parallel()
	const refused = "refused"
	for body, want := range map[string]string{
		"":                                      "",
		"order=1&value=29.90\n":                 "order=1&value=29.90",
		`{"order":12345678901234567890}`:        "order=12345678901234567890",
		` {"value":"29.90","currency":null}`:    "currency=&value=29.90",
		`{"value":29.90`:                        refused,
		`[{"value":29.90}]`:                     refused,
		"<order><value>29.90</value></order>\n": refused,
		"value=%zz":                             refused,
	} {
		fields, err := (&Request{Body: []byte(body)}).postedFields()
		got := fields.Encode()
		if err != nil {
			got = refused
		}
		if got != want {
			t.Errorf("%q: %s, want %s", body, got, want)
		}
	}
	lost := &Request{Headers: []Header{{Name: []byte("Content-Length"), Value: []byte("100000")}}}
	if _, err := lost.postedFields(); err == nil {
		t.Error("a body that was not read is taken for an empty one")
	}
}

// Whatever is read is read the same when it is sent as a form.
func FuzzPostedFields(f *testing.F) {
	f.Add([]byte("click=a&value=1"))
	f.Add([]byte(`{"click":"a","value":1,"more":[{}]}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		fields, err := (&Request{Body: body}).postedFields()
		if err != nil {
			return
		}
		again, err := url.ParseQuery(fields.Encode())
		if err == nil && again.Encode() != fields.Encode() {
			t.Errorf("%v is read as %v", fields, again)
		}
	})
}
