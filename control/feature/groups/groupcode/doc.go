// Package groupcode accepts or refuses the QR code of a chat group, and replaces a group's code with a new one.
//
// A live code is a link whose page shows visitors the QR code of one of several chat groups. A link calls these groups
// its slots. "Code" alone always means a group's QR code here.
//
// Staff replace a code in two steps, and either may refuse it. First they upload a picture: Decode and Inspect in
// picture.go refuse it with a PictureError if it shows no group's code, or one that is in use, blocked or expired.
// Then they confirm: Replace refuses with a ReplacementError if the group is full or the code has expired in between.
//
// It knows no HTTP and reads no clock: callers pass the cluster's time.
package groupcode
