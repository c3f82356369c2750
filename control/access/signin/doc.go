// Package signin proves who somebody is: by a password, a passkey, an OpenID Connect provider, or a
// proxy that has asked them already. It also says which passwords people may choose.
//
// It must know nothing of links, or of what somebody may do once signed in.
package signin
