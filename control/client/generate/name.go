package main

import (
	"fmt"
	"strings"
)

// renamed maps schemas to Go types where the schema's name is too vague or the type is
// written by hand, in package client or control/protocol/link.
var renamed = map[string]string{
	"ErrorModel": "Problem", "ErrorDetail": "FieldError",
	"Binding": "link.Binding", "LinkRoute": "link.Route", "When": "link.When", "Split": "link.Split", "Share": "link.Share", "Quota": "link.Quota",
	"Card": "link.Card", "UTM": "link.UTM", "DeepLinks": "link.DeepLinks", "AndroidLink": "link.AndroidLink", "Forward": "link.Forward",
	"Live": "link.Live", "Slot": "link.Slot", "Week": "link.Week", "Entry": "link.Entry", "Page": "link.Page", "Button": "link.Button",

	"Link": "LinkSummary", "DeadBody": "DeadDestination", "TrashedBody": "TrashedLink",
	"VersionBody": "FilterVersion", "EventBody": "FilterEvent", "Param": "FilterParam", "BoundBody": "FilterBindings", "TallyBody": "FilterTally",
	"SlotBody": "LiveSlot", "ReadCode": "GroupCode",
	"CodeBody": "QRCode", "Entity": "AuditEntity", "Example": "ForecastExample", "Payload": "WebhookEvent",
}

// embedded maps schemas to the type that theirs embeds.
var embedded = map[string]string{"LinkBody": "link.Link", "TrashedBody": "Link"}

// optional are fields of answers for which absent and zero differ.
var optional = map[string]bool{
	"LinkBody.visits_left": true, "SlotBody.shown": true, "CanaryFields.max_failures": true, "CanaryFields.max_change": true, "CanaryFields.min_visits": true,
}

// isByHand reports whether a type is written by hand.
func isByHand(name string) bool {
	return name == "Problem" || name == "FieldError" || strings.HasPrefix(name, "link.")
}

// typeName returns the name of a schema's Go type.
func typeName(schema string) string {
	if name := renamed[schema]; name != "" {
		return name
	}
	for _, suffix := range [][2]string{{"OutputBody", "Result"}, {"InputBody", "Input"}, {"Body", ""}} {
		if name, found := strings.CutSuffix(schema, suffix[0]); found {
			return name + suffix[1]
		}
	}
	return schema
}

// checkNames fails if a renamed schema does not exist or two types have the same name.
func checkNames(schemas map[string]*schema) error {
	for name := range renamed {
		if schemas[name] == nil {
			return fmt.Errorf("generate/name.go renames the schema %s, which is not in the document", name)
		}
	}
	from := map[string]string{}
	for name := range schemas {
		if other := from[typeName(name)]; other != "" {
			return fmt.Errorf("the schemas %s and %s would both be %s: rename one in generate/name.go", other, name, typeName(name))
		}
		from[typeName(name)] = name
	}
	return nil
}

// initialisms maps words to their form in Go names.
var initialisms = map[string]string{
	"api": "API", "id": "ID", "ip": "IP", "ms": "MS", "os": "OS", "qr": "QR", "ttl": "TTL", "url": "URL", "urls": "URLs", "utm": "UTM",
	"ios": "IOS", "ok": "OK", "q": "Query",
}

// goName returns the Go name for words that are separated by _ or -.
func goName(words string) string {
	name := ""
	for _, word := range strings.FieldsFunc(words, func(r rune) bool { return r == '_' || r == '-' }) {
		if known := initialisms[word]; known != "" {
			name += known
		} else {
			name += strings.ToUpper(word[:1]) + word[1:]
		}
	}
	return name
}

// comment returns a text as a comment of several lines.
func comment(indent, text string) string {
	if text == "" {
		return ""
	}
	lines := ""
	line := ""
	for _, word := range strings.Fields(text) {
		if line != "" && len(line)+len(word) > 84 {
			lines += indent + "// " + line + "\n"
			line = ""
		}
		line = strings.TrimSpace(line + " " + word)
	}
	return lines + indent + "// " + line + "\n"
}
