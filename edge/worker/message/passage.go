package message

import (
	"cmp"
	"encoding/base64"
	"errors"
	"maps"
	"net/textproto"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/answer"
)

// appendPassage appends the fields that a shell needs beside the first server.
func appendPassage(dst []byte, passage *answer.Passage, pool *feedpb.Pool) []byte {
	for _, url := range pool.GetUrls()[1:] {
		dst = appendLine(appendLine(dst, ":server"), url)
	}
	if passage.Site.Origin.GetErrorPage() != "" {
		dst = appendLine(appendLine(dst, ":error-page"), "1")
	}
	carried := passage.Carried()
	encoded, err := proto.Marshal(&workerpb.Passage{
		Pool: pool, DroppedHeaders: carried.DroppedHeaders, DomainHeaders: carried.DomainHeaders,
		Host: carried.Host, Encrypted: carried.Encrypted, HasCredentials: carried.HasCredentials,
	})
	if err != nil { // The visitor's host is not UTF-8, so no Location has it.
		return dst
	}
	return appendLine(appendLine(dst, ":passage"), base64.StdEncoding.EncodeToString(encoded))
}

var errOriginHead = errors.New("malformed head of an origin's answer")

// AppendAdapted appends the headers that a visitor gets with an origin's answer.
func AppendAdapted(dst, text []byte) ([]byte, error) {
	lines := strings.Split(string(text), "\n")
	if len(lines) < 2 {
		return dst, errOriginHead
	}
	status, statusErr := strconv.Atoi(lines[0])
	encoded, encodingErr := base64.StdEncoding.DecodeString(lines[1])
	carried := &workerpb.Passage{}
	if errors.Join(statusErr, encodingErr, proto.Unmarshal(encoded, carried)) != nil {
		return dst, errOriginHead
	}
	added, rest := cutFields(lines[2:])
	received, _ := cutFields(rest)
	headers, spellings := answer.OriginHeaders{}, map[string]string{}
	for _, field := range received {
		name := textproto.CanonicalMIMEHeaderKey(field.Name)
		headers[name] = append(headers[name], string(field.Value))
		spellings[name] = field.Name
	}
	carriedBy(carried).Resume(added).AdaptOriginHeaders(status, headers, carried.GetPool())
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		for _, value := range headers[name] {
			dst = appendLine(appendLine(dst, cmp.Or(spellings[name], name)), value)
		}
	}
	return dst, nil
}

func carriedBy(sent *workerpb.Passage) answer.CarriedPassage {
	return answer.CarriedPassage{
		DroppedHeaders: sent.GetDroppedHeaders(), DomainHeaders: sent.GetDomainHeaders(),
		Host: sent.GetHost(), Encrypted: sent.GetEncrypted(), HasCredentials: sent.GetHasCredentials(),
	}
}

// cutFields reads names and values by turns, up to an empty name.
func cutFields(lines []string) (fields []answer.Field, rest []string) {
	for len(lines) >= 2 && lines[0] != "" {
		fields = append(fields, answer.Field{Name: lines[0], Value: []byte(lines[1])})
		lines = lines[2:]
	}
	return fields, lines[min(1, len(lines)):]
}
