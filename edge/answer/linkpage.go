package answer

import (
	"cmp"
	"strconv"

	"suodi/control/protocol/link"
	"suodi/edge/click"
	"suodi/edge/page"
	"suodi/wasm/abi"
)

const (
	// buttonKey is the query key of a page's buttons: ?_b=2 redirects to the address of the button with the id 2.
	buttonKey = "_b"
	// maxKeptQuery is the most bytes of a visit's query that the links on a page repeat, so that their clicks have its
	// source.
	maxKeptQuery = 150
)

// showLinkPage answers visits to a page of links, with the page or a redirect to the address of a button. While no
// button is shown, the visit proceeds to the link's destination, where older edges lead everybody.
func (v *visit) showLinkPage() flow {
	content, isLinkPage := v.record.Page()
	if !isLinkPage || v.verdict.Action == abi.Route {
		return proceed
	}
	pressed, keptQuery := readButtonQuery(v.query)
	var shown []page.Choice
	for button := content.Buttons; button.Next(); {
		switch {
		case !button.IsShown(v.now().Unix()):
		case uint32(button.ID) == pressed:
			return v.followButton(&button)
		default:
			shown = append(shown, page.Choice{
				Text:    string(button.Title),
				Query:   buttonQuery(int(button.ID)) + string(keptQuery),
				Picture: string(button.Picture),
			})
		}
	}
	if len(shown) == 0 {
		return proceed
	}
	data := page.Data{
		Lang:    v.language(),
		Title:   cmp.Or(string(content.Title), string(v.domain.name)),
		Text:    string(content.Text),
		Choices: page.NewLinks(shown, v.domain.brand),
	}
	v.setCard(&data)
	if v.preview {
		return v.show(page.Links, outcomePreviewed, &data)
	}
	return v.show(page.Links, outcomeLinkPage, &data)
}

// readButtonQuery returns the id of the button that was pressed, or 0, and the parameters that clicks read.
func readButtonQuery(query []byte) (pressed uint32, kept []byte) {
	for p := parametersOf(query); p.next(); {
		if string(p.name()) == buttonKey {
			pressed = parseID(p.value())
		} else if click.Reads(p.name()) {
			kept = keepParameter(kept, p.pair)
		}
	}
	return pressed, kept
}

// keepParameter appends an ampersand and a parameter to those that a page's links repeat, if there is room.
func keepParameter(kept, pair []byte) []byte {
	if len(kept)+len("&")+len(pair) > maxKeptQuery {
		return kept
	}
	kept = append(kept, '&')
	return append(kept, pair...)
}

func buttonQuery(id int) string { return "?" + buttonKey + "=" + strconv.Itoa(id) }

// followButton leads to a button's address, or shows it to a preview.
func (v *visit) followButton(button *link.ButtonReader) flow {
	v.routeNumber = click.RouteByButton
	v.targetNumber = int(button.ID)
	added := forwarding{utm: v.withClickID(v.record.UTM())}
	v.buffers.target = added.appendTarget(v.buffers.target[:0], v.fillSource(button.URL))
	v.target = v.buffers.target
	if !v.preview {
		return v.redirectToFallback(v.target, outcomeRedirected)
	}
	if v.checkTarget() == stop {
		return stop
	}
	return v.showPreview()
}
