package page

// Choice is one of the options on a Live or Links page: its text, the query that
// selects it, and on a Links page a data URL of its picture, as links' records have them; empty: none.
type Choice struct{ Text, Query, Picture string }

// Choices is a rendered list of options.
type Choices struct{ html string }

// NewChoices renders options. Texts may contain anything.
func NewChoices(all []Choice) *Choices {
	var b []byte
	for _, c := range all {
		b = append(appendText(append(b, `<a class="button plain" rel="nofollow" href="`...), c.Query), `"><bdi>`...)
		b = append(appendText(b, c.Text), "</bdi></a>\n"...)
	}
	return &Choices{string(b)}
}

// NewLinks renders the buttons of a page of links. One without a picture has its first letter, in the colour of the logo.
func NewLinks(all []Choice, brand *Brand) *Choices {
	fill, on := "#0b6b56", "#fff"
	if brand != nil && brand.fill != "" {
		fill, on = brand.fill, brand.on
	}
	var b []byte
	for _, c := range all {
		b = append(appendText(append(b, `<a class="button to" rel="nofollow" href="`...), c.Query), `">`...)
		if c.Picture != "" {
			b = append(append(append(b, `<img alt="" src="`...), c.Picture...), `">`...)
		} else {
			b = appendLogo(b, fill, on, c.Text)
		}
		b = append(appendText(append(b, "<bdi>"...), c.Text), "</bdi></a>\n"...)
	}
	return &Choices{string(b)}
}

// The parts of NoCode around its two lines.
const (
	noCodeHead = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 264 264" font-family="sans-serif" ` +
		`font-size="16" text-anchor="middle"><rect width="264" height="264" fill="#fff"/><text x="132" y="122">`
	noCodeBreak = `</text><text x="132" y="152">`
	noCodeFoot  = `</text></svg>`
)

// NoCode is the picture, as SVG, that Live has in place of a code if its last group has filled up meanwhile.
var NoCode = [languages]string{
	English: noCodeHead + "This group is full or closed." + noCodeBreak + "Ask the staff to add you." + noCodeFoot,
	Chinese: noCodeHead + "这个群已满或已关闭" + noCodeBreak + "请找店员拉你进群" + noCodeFoot,
}
