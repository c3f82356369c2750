// Package account has the rules of users' accounts: whose roles somebody may change, which user a provider has signed
// in and which roles their groups give, when a session ends, and when a link to reset a password is sent. It must know
// nothing of HTTP, nor of how a password or a provider's answer is checked.
package account
