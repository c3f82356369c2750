package edge

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"suodi/edge/answer"
)

// The formats of the access log.
const (
	AccessJSON     = "json"
	AccessCombined = "combined" // as nginx and Apache write it
)

func asJSON(line *answer.LogLine) []byte {
	data, err := json.Marshal(line)
	if err != nil {
		return []byte(strconv.Quote(err.Error()))
	}
	return data
}

// asCombined has the first address of the visitor's network where the whole one is not logged: readers need one.
func asCombined(line *answer.LogLine) []byte {
	network, _, _ := strings.Cut(line.Network, "/")
	text := append(make([]byte, 0, 256), cmp.Or(line.Address, network, "0.0.0.0")...)
	text = line.At.AppendFormat(append(text, " - - "...), "[02/Jan/2006:15:04:05 -0700]")
	text = appendQuoted(text, line.Method+" "+line.Path+" "+line.Protocol)
	text = fmt.Appendf(text, " %d %d", line.Status, line.Bytes)
	text = appendQuoted(text, cmp.Or(line.Referrer, "-"))
	return appendQuoted(text, cmp.Or(line.UserAgent, "-"))
}

// appendQuoted appends a space and a visitor's text, escaped as nginx does, so that it ends neither field nor line.
func appendQuoted(to []byte, text string) []byte {
	to = append(to, ` "`...)
	for _, c := range []byte(text) {
		if c < ' ' || c > '~' || c == '"' || c == '\\' {
			to = fmt.Appendf(to, `\x%02X`, c)
		} else {
			to = append(to, c)
		}
	}
	return append(to, '"')
}
