// Package people is the API of users, their roles, spaces and invitations, of tokens and sessions, and of the ways to
// sign in: passwords, passkeys and providers. Below it, account has their rules. What roles allow, and how a
// proof is checked, is in control/access.
package people
