// Package webhooks is the API of events, and of the URLs that they are sent to. Below it, webhook writes and delivers
// the messages, and eventlog reads them as one caller may see them.
package webhooks
