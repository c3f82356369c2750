package apply

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/client"
)

// tokenKind is the kind of tokens, whose ids come from their texts: another text is another token.
var tokenKind = kind{"token", "tokens", "token", []string{"id", "created_at", "created_by", "created_by_name", "user", "user_name", "last_used_at", "rotated"}, "create-token", false}

// secrets are the fields that may come from variables, by kind. Whoever knows the URL of a chat's robot can post there.
var secrets = map[string][]string{"webhook": {"url", "secret"}, "token": {"token"}}

// isSecret reports whether a field's values must not be shown.
func (d *declared) isSecret(field string) bool { return slices.Contains(secrets[d.kind.name], field) }

// readSecrets replaces {env: NAME} by the variable's value.
func (d *declared) readSecrets(getenv func(string) string) error {
	for _, field := range secrets[d.kind.name] {
		what := strings.TrimPrefix(field+" of a "+d.kind.name, "token of a ")
		from, isVariable := d.fields[field].(map[string]any)
		name, _ := from["env"].(string)
		switch text, _ := d.fields[field].(string); {
		case !isVariable && text != "" && field != "url":
			return fmt.Errorf("the %s cannot be stored in a file; put it in an environment variable and write {env: NAME} here", what)
		case !isVariable:
			continue
		case name == "" || len(from) > 1:
			return fmt.Errorf("the %s must be written as {env: NAME}, with the name of the environment variable that contains it", what)
		}
		value := getenv(name)
		if value == "" {
			return fmt.Errorf("the environment variable %s for the %s is not set; set it and run apply again", name, what)
		}
		d.fields[field] = value
	}
	return nil
}

// identifyToken sets a token's id.
func (d *declared) identifyToken(text string) error {
	for _, field := range []string{"expires_in", "own"} {
		if _, there := d.fields[field]; there {
			return fmt.Errorf("%s cannot be declared for a token; remove it, or set an expiry with expires_at", field)
		}
	}
	d.title, _ = d.fields["name"].(string)
	d.secret, d.name = text, auth.ID(auth.Hash(text))
	return nil
}

// complete adds to a thing's current fields those that the API only returns in another form.
func (d *declared) complete(is map[string]any) error {
	secret, _ := d.fields["secret"].(string)
	switch {
	case d.kind.name == listKind.name && d.source == nil: // it is fetched
	case d.kind.name == listKind.name:
		entries, _ := is["entries"].(float64)
		is["entries"] = entriesText(uint64(entries), 0, fmt.Sprint(is["digest"]))
	case d.kind.name == blocklistKind.name:
		hosts, _ := is["hosts"].(float64)
		urls, _ := is["urls"].(float64)
		is["entries"] = entriesText(uint64(hosts), uint64(urls), fmt.Sprint(is["digest"]))
	case d.kind.name == "webhook" && is["secret_id"] == auth.SecretID(d.name, secret):
		is["secret"] = secret
	case d.kind.name == "webhook" && is["has_secret"] == true:
		is["secret"] = true // another one
	case d.kind.name == "token" && is["rotated"] == true:
		return fmt.Errorf("%s: the token %s has been rotated with `suodi token rotate`; put a new secret in its environment variable", d.place, d.title)
	}
	return nil
}

// request returns the request that creates or replaces a thing with these fields.
func (d *declared) request(fields map[string]any, etag string) client.Call {
	switch d.kind.name {
	case tokenKind.name:
		fields["token"] = d.secret
		return client.Call{Method: http.MethodPost, Path: "/v1/tokens", Body: fields, NoKey: true, Repeatable: true}
	case blocklistKind.name, listKind.name:
		return client.Call{Method: http.MethodPut, Path: d.path(), Query: listProperties(fields), Body: client.Bytes(d.source, "text/plain"), IfMatch: etag}
	}
	return client.Call{Method: http.MethodPut, Path: d.path(), Body: fields, IfMatch: etag}
}
