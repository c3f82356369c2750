// Package webhook delivers events to webhooks: it formats and signs events as each
// receiver expects, and retries until an event is delivered or given up. It must know
// neither how events are stored nor anything of our own HTTP servers.
//
// Events are delivered at least once. Receivers that must not process an event twice can deduplicate
// them by id. A webhook gets all its events in order, one request after another, or only those of each
// link in order, and those of several links at once: see courier.
//
// # The generic format
//
// A POST of JSON:
//
//	{"id":"…","type":"link.created","at":"2026-01-02T03:04:05Z","actor":"…","count":1,
//	 "links":[{"domain":"…","slug":"…","url":"…","title":"…"}]}
//
// A webhook that asks for several events in a request gets {"events":[…]} with such objects.
//
// count is the number of links, of which the first 16 are listed. Events of the type clicks list
// all links, with an empty url and the fields people and bots: the number of clicks since the
// last event, omitted if 0. The request has the headers Suodi-Event (the id, of several events the last), Suodi-Timestamp
// (Unix seconds of the attempt) and, if the webhook has a secret, Suodi-Signature: "v1=" and, in
// hexadecimal, the HMAC-SHA256 with the secret as key of the timestamp, a full stop and the
// body. Receivers should refuse timestamps that are minutes old. Changing this breaks
// compatibility.
//
// The other formats are those of the chat robots of WeCom, DingTalk, Feishu and Slack,
// with the event as text; DingTalk and Feishu are signed as their documentation requires.
package webhook
