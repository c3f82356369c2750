package groupcode

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"suodi/control/lib/qr"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// MaxPicture is the largest picture of a group's code, in bytes. Those that phones save have some hundred kilobytes.
const MaxPicture = 5 << 20

// Fault names why a picture is refused, for programs that say it in their own words.
type Fault string

// The faults of a picture. Changing these breaks compatibility: clients get them.
const (
	TooLarge     Fault = "too-large"
	NoPicture    Fault = "no-picture"
	NoCode       Fault = "no-code"
	SeveralCodes Fault = "several-codes"
	NoGroup      Fault = "no-group"
	OwnDomain    Fault = "own-domain"
	NotPossible  Fault = "not-possible"
	Blocked      Fault = "blocked"
	OtherGroup   Fault = "other-group"
	Ended        Fault = "ended"
)

// PictureError refuses a picture, or the code in it.
type PictureError struct {
	Fault Fault
	Text  string
}

func (e *PictureError) Error() string { return e.Text }

func refusal(fault Fault, text string) error { return &PictureError{Fault: fault, Text: text} }

// Decode returns the only code in a picture. The same code may be there several times.
func Decode(ctx context.Context, picture []byte) (qr.Result, error) {
	codes, err := qr.Decode(ctx, bytes.NewReader(picture), qr.Limits{Bytes: MaxPicture})
	switch {
	case errors.Is(err, qr.ErrNoCode):
		return qr.Result{}, refusal(NoCode,
			"there is no QR code in the picture; save the group's code in the app and choose that picture")
	case errors.Is(err, qr.ErrTooLarge):
		return qr.Result{}, refusal(TooLarge, err.Error())
	case errors.Is(err, qr.ErrNotPicture):
		return qr.Result{}, refusal(NoPicture, err.Error())
	case err != nil:
		return qr.Result{}, err
	}
	texts := map[string]bool{}
	for _, code := range codes {
		texts[code.Text] = true
	}
	if len(texts) > 1 {
		return qr.Result{}, refusal(SeveralCodes,
			fmt.Sprintf("there are %d codes in the picture; crop it to the group's code", len(texts)))
	}
	return codes[0], nil
}

// Upload is a code that somebody offers for a group.
type Upload struct {
	Link  *link.Link // the live code
	Slot  *link.Slot // its group
	Code  qr.Result
	Saved time.Time // when the picture was saved; zero: it is not known
}

// Candidate is a code that a group may have.
type Candidate struct {
	URL    string
	WeChat bool       // it is a WeChat group's, and works for seven days
	Same   bool       // the group has it already
	Ends   *time.Time // when to stop showing it; nil: never
}

// Inspect refuses a code that the group cannot have, and suggests when any other should end.
func Inspect(r raftstore.Reader, view *catalog.View, upload Upload, now time.Time) (Candidate, error) {
	url, err := groupURL(view, upload.Code)
	if err != nil {
		return Candidate{}, err
	}
	zone := view.TimeZones()(upload.Link.Domain)
	candidate := Candidate{URL: url, WeChat: isWeChatGroup(url), Same: url == upload.Slot.URL}
	if !candidate.Same {
		if err := checkUnused(r, upload.Link, url, now.In(zone)); err != nil {
			return Candidate{}, err
		}
	}
	if candidate.WeChat {
		ends, err := wechatEnd(upload.Saved, now, zone)
		if err != nil {
			return Candidate{}, err
		}
		candidate.Ends = &ends
	}
	if candidate.Same { // Saving the picture again does not extend the code.
		candidate.Ends = cmp.Or(upload.Slot.Ends, candidate.Ends)
	}
	return candidate, nil
}

// groupURL returns the URL in a code, if it can be a group's.
func groupURL(view *catalog.View, code qr.Result) (string, error) {
	if code.Kind != qr.URL {
		return "", refusal(NoGroup, "the code contains no URL, so it cannot be a group's code")
	}
	destination, err := link.ParseDestination(code.Address, view.DestinationPolicy())
	switch {
	case err != nil && isDestinationElsewhere(code.Address):
		return "", refusal(OwnDomain,
			"the code points to this service, like the one on the poster; choose the group's code")
	case err != nil:
		return "", refusal(NotPossible, "the code cannot belong to a group: "+err.Error())
	case view.IsBlocked(destination.URL):
		return "", refusal(Blocked, "the code points to an address on a block list; choose another group's code")
	}
	return destination.URL, nil
}

// isDestinationElsewhere reports whether a service with other domains could link to a URL.
func isDestinationElsewhere(url string) bool {
	_, err := link.ParseDestination(url, link.DestinationPolicy{})
	return err == nil
}
