package message

import (
	"bytes"
	"slices"

	"suodi/edge/answer"
)

const (
	headerLoop = "Cdn-Loop"
	loopMark   = "suodi-worker"
	statusLoop = 508
)

// connectionHeaders concern only the connection to the visitor.
var connectionHeaders = []string{
	"Connection", "Expect", "Host", "Keep-Alive", "Proxy-Authorization", "Proxy-Connection", "Te", "Trailer",
	"Transfer-Encoding", "Upgrade",
}

// hasLooped reports whether a worker has passed a request before.
func hasLooped(request *answer.Request) bool {
	return slices.ContainsFunc(request.Headers, func(header answer.Header) bool {
		return string(header.Name) == headerLoop && bytes.Contains(header.Value, []byte(loopMark))
	})
}

// appendOriginHeaders appends the headers with which a request is passed, but for Host.
func appendOriginHeaders(dst []byte, request *answer.Request, passage *answer.Passage) []byte {
	for _, header := range request.Headers {
		name := string(header.Name)
		if name == answer.FieldMaxForwards && passage.MaxForwards != "" {
			header.Value = []byte(passage.MaxForwards)
		}
		if !answer.IsProxyHeader(name) && !slices.Contains(connectionHeaders, name) {
			dst = appendLine(appendLine(dst, name), header.Value)
		}
	}
	scheme, client := "http", passage.Client.String()
	if passage.Encrypted {
		scheme = "https"
	}
	added := []string{
		"X-Forwarded-For", client, "X-Real-Ip", client, "X-Forwarded-Host", passage.Host, "X-Forwarded-Proto", scheme,
		headerLoop, loopMark,
	}
	// In a tunnel of another protocol, such as h2c, a visitor could send requests that no rule sees.
	if bytes.EqualFold(request.Header("Upgrade"), []byte("websocket")) {
		added = append(added, "Connection", "Upgrade", "Upgrade", "websocket")
	}
	for _, line := range added {
		dst = appendLine(dst, line)
	}
	return dst
}
