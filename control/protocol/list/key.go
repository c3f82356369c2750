package list

// These are parts of keys in the feed's bucket of lists; package feed says how they are used. Changing them breaks
// compatibility.
const (
	KeyOfNamed  = "="
	KeyOfKind   = "\x00kind"
	KeyOfReason = 'r'
)
