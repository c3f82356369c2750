package answer

import (
	"bytes"
	"encoding/base64"

	"suodi/edge/page"
)

// cardQuery is the query of requests for the picture on a link's card, if the link holds the picture itself. They go to
// the link's preview: /spring+?card.
const cardQuery = "card"

// hasCard reports whether the link has a preview card of its own, which chats show.
func (v *visit) hasCard() bool {
	title, _, _ := v.record.Card()
	return title != nil
}

// showCard answers with a page that has the link's card and leads on to the target.
func (v *visit) showCard() flow {
	title, text, picture := v.record.Card()
	pictureURL := v.cardPictureURL(picture)
	return v.show(page.Card, outcomeCard, &page.Data{
		ShortURL: borrowString(v.shortURL(v.request.path())),
		Target:   borrowString(v.target),
		Title:    borrowString(title),
		Text:     borrowString(text),
		Image:    pictureURL,
	})
}

// setCard gives a page the link's card, or else one with the page's own texts.
func (v *visit) setCard(data *page.Data) {
	title, text, picture := v.record.Card()
	if title == nil {
		data.CardTitle, data.CardText = data.Title, data.Text
		return
	}
	data.CardTitle, data.CardText = string(title), string(text)
	data.Image = v.cardPictureURL(picture)
}

// cardPictureURL returns where chats fetch the picture on a card.
func (v *visit) cardPictureURL(picture []byte) string {
	if !bytes.HasPrefix(picture, []byte("data:")) {
		return borrowString(picture)
	}
	return withoutPlus(v.domain.baseURL+string(v.request.path())) + "+?" + cardQuery
}

// answerIfCardPicture answers a preview that asks for the picture on the card. Chats fetch it from servers of their
// own, which filters must not guide anywhere. A link with a password, or one that is hidden from some, has none to
// show.
func (v *visit) answerIfCardPicture() flow {
	_, hidden := v.record.Refused()
	if hidden || v.showsLock() || string(v.query) != cardQuery {
		return proceed
	}
	_, _, dataURL := v.record.Card()
	contentType, encoded, found := bytes.Cut(bytes.TrimPrefix(dataURL, []byte("data:")), []byte(";base64,"))
	if !found {
		return proceed
	}
	picture, err := base64.StdEncoding.AppendDecode(nil, encoded)
	if err != nil {
		return proceed
	}
	v.response.setBody(borrowString(contentType), picture)
	return v.send(statusOK, cacheNever, outcomePreviewed)
}
