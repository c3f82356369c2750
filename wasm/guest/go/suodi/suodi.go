// Package suodi writes Suodi platform filters in Go, ABI version 1. A filter is a program
// whose main does nothing and whose init sets the function that decides:
//
//	func init() { suodi.Handle(decide) }
//
//	func main() {}
//
//	func decide(v *suodi.Visit) suodi.Verdict {
//		if v.Platforms().Has(suodi.WeChat) {
//			return suodi.Guide(1)
//		}
//		return suodi.Pass()
//	}
//
// It is built as a reactor (GOOS=wasip1 GOARCH=wasm go build
// -buildmode=c-shared). Such a filter is of class go: its variables persist from visit to
// visit, and there is no time guarantee. Goroutines that it starts run only while a visit
// is decided.
package suodi

// Action is what a filter decides to do with a visit.
type Action uint8

// The actions.
const (
	ActionPass Action = iota
	ActionAllow
	ActionDeny
	ActionGuide
	ActionRoute
)

// Verdict is a filter's decision.
type Verdict struct {
	Action Action
	Code   uint32 // of a deny or guide: a reason of the manifest, 0 for none; under 1<<24
	URL    string // of a route
	Answer uint8  // one of the manifest's, from 1; 0 for none
}

// Pass leaves the decision to the next filter.
func Pass() Verdict { return Verdict{} }

// Allow ends the chain: the visit goes on to its target.
func Allow() Verdict { return Verdict{Action: ActionAllow} }

// Deny refuses the visit.
func Deny(code uint32) Verdict { return Verdict{Action: ActionDeny, Code: code} }

// Guide shows the "open in your browser" page.
func Guide(code uint32) Verdict { return Verdict{Action: ActionGuide, Code: code} }

// Route sends the visit to a URL.
func Route(url string) Verdict { return Verdict{Action: ActionRoute, URL: url} }

// With returns the verdict with one of the manifest's answers, numbered from 1: a status, headers, parameters for the
// link's own destination, or an app to open.
func (v Verdict) With(answer uint8) Verdict {
	v.Answer = answer
	return v
}

// Handle sets the function that decides visits. Call it once, from init.
func Handle(decide func(*Visit) Verdict) { handler = decide }

var handler = func(*Visit) Verdict { return Pass() }

// Decide returns the filter's verdict for a record in the host's format. The host calls
// it, and so can tests.
func Decide(record []byte) Verdict { return handler(NewVisit(record)) }
