package edge

import (
	"bytes"
	"strconv"

	"suodi/control/protocol/link"
	counted "suodi/edge/click"
	"suodi/edge/page"
	"suodi/wasm/abi"
)

const (
	// buttonKey is the query key of a page's buttons: ?_b=2 redirects to the address of the button with the id 2.
	buttonKey = "_b"
	// maxKept is the most bytes of a visit's query that the page's buttons repeat, so that their clicks have its source.
	maxKept = 150
)

// showLinkPage answers visits to a page of links, with the page or a redirect to the address of a button. While no button
// is shown, the visit continues to the link's destination, where older edges lead everybody.
func (v *visitState) showLinkPage() bool {
	p, ok := v.record.Page()
	if !ok || v.outcome.Action == abi.Route {
		return true
	}
	var asked uint32
	var kept []byte
	for q := (params{rest: v.query}); q.next(); {
		if string(q.name()) == buttonKey {
			_, id, _ := bytes.Cut(q.param, []byte{'='})
			asked = parseGroup(id)
		} else if counted.Reads(q.name()) && len(kept)+len("&")+len(q.param) <= maxKept {
			kept = append(append(kept, '&'), q.param...)
		}
	}
	var shown []page.Choice
	for b := p.Buttons; b.Next(); {
		switch {
		case !b.IsShown(v.now()):
		case uint32(b.ID) == asked:
			return v.followButton(&b)
		default:
			shown = append(shown, page.Choice{Text: string(b.Title), Query: buttonQuery(int(b.ID)) + string(kept), Picture: string(b.Picture)})
		}
	}
	if len(shown) == 0 {
		return true
	}
	title, answer := p.Title, answerLinks
	if len(title) == 0 {
		title = v.domain.name
	}
	if v.preview {
		answer = answerPreviewed
	}
	data := page.Data{Lang: v.lang(), Title: string(title), Text: string(p.Text), Choices: page.NewLinks(shown, v.domain.brand)}
	v.setCard(&data)
	return v.show(page.Links, answer, data)
}

func buttonQuery(id int) string { return "?" + buttonKey + "=" + strconv.Itoa(id) }

// followButton leads to a button's address, or shows it to a preview.
func (v *visitState) followButton(b *link.ButtonReader) bool {
	v.routeNumber, v.share = counted.RouteByButton, int(b.ID)-1
	with := forwarding{utm: v.withClickID(v.record.UTM())}
	v.built = with.append(v.built[:0], v.fillSource(b.URL))
	v.target = v.built
	if v.preview {
		return !v.isBlocked(v.target) && v.showPreview()
	}
	return v.redirectTo(v.target, answerRedirected)
}
