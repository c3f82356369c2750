// Package webhooks is the API of events, and of the URLs that they are sent to. Below it, webhook writes and delivers
// the messages.
package webhooks
