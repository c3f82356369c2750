package sales

import (
	"crypto/rand"
	"crypto/sha256"
	"math"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// Report is what a shop reports.
type Report struct {
	Click, Customer string // at most one is needed
	Name            string // what was done: order, sign-up …
	Value           float64
	Currency        string // ISO 4217; empty: none is known
	Order           string // counts once; empty: every report counts
	Refunded        float64
	Domain          string                           // of the click; empty: any
	At              time.Time                        // when it was sold
	Latest          time.Time                        // if only the day of At is known: when it was sold at the latest; else zero
	Zone            func(link.Domain) *time.Location // of each domain's days; nil: UTC
	Confirmed       bool                             // by the shop's own server or table, not by a browser
}

const (
	// Scale is how many of the units in which values are stored make one of a currency.
	Scale = 1000
	// maxValue and maxText bound what a report contains.
	maxValue, maxText = 1e12, 200
	// maxEnding is how many characters of an order's number partners see.
	maxEnding = 4
	// idSize is how many bytes a sale's id has: among 20 million, the risk that two have the same is below one in a billion.
	idSize = 10
	// maxAge is how long after a click a sale counts for its link.
	maxAge = 365 * 24 * time.Hour
)

// Check returns the sale as it is stored. Clicks is the fleet's key for feed.PurposeClick; standard is the
// domain of sales without a click.
func (r Report) Check(clickKey []byte, standard string) (*feedpb.Sale, *link.FieldError) {
	sale := &feedpb.Sale{At: r.At.Unix(), Domain: r.Domain, Confirmed: r.Confirmed}
	if sale.GetDomain() == "" {
		sale.Domain = standard
	}
	for field, text := range map[string]string{"name": r.Name, "order": r.Order, "customer": r.Customer} {
		if _, wrong := link.CleanText(field, text, maxText); wrong != nil {
			return nil, wrong
		}
	}
	if rounded.MatchString(r.Order) {
		return nil, link.Refuse("order", r.Order, "was rounded by a spreadsheet", "use the table as your shop exported it")
	}
	for field, value := range map[string]float64{"value": r.Value, "refunded": r.Refunded} {
		if math.IsNaN(value) || value < 0 || value > maxValue {
			return nil, link.Refuse(field, "", "is not an amount", "use 0 or more, such as 29.90; use refunded for refunds")
		}
	}
	if r.Currency != "" {
		code, known := ParseCurrency(r.Currency)
		if !known {
			return nil, link.Refuse("currency", r.Currency, "is not a currency", "use a three-letter code, such as EUR")
		}
		sale.Currency = code
	}
	sale.Name, sale.Value, sale.Refunded = r.Name, int64(math.Round(r.Value*Scale)), int64(math.Round(r.Refunded*Scale))
	clicked := int64(0)
	if r.Click != "" {
		opened, err := clicks.OpenOrigin(clickKey, r.Click)
		if err != nil {
			return nil, link.Refuse("click", "", "is not the id of a click", "the destination gets it in the parameter named by the link's click_parameter")
		}
		origin, err := clicks.ParseOrigin(opened)
		if err != nil || r.Domain != "" && string(origin.Link.Domain) != r.Domain {
			return nil, link.Refuse("click", "", "is a click on another domain", "report it there")
		}
		sale.Domain, sale.Click, clicked = string(origin.Link.Domain), opened, origin.At
	}
	zone := time.UTC
	if r.Zone != nil {
		zone = r.Zone(link.Domain(sale.GetDomain()))
	}
	if !r.Latest.IsZero() { // clicks of that day came before it
		year, month, day := r.At.Date()
		sale.Dated = true
		sale.At = min(time.Date(year, month, day+1, 0, 0, 0, 0, zone).Unix()-1, r.Latest.Unix())
	}
	if sale.At = max(sale.GetAt(), clicked); sale.GetAt()-clicked > int64(maxAge/time.Second) {
		sale.Click = nil
	}
	day, _ := clicks.DayOf(time.Unix(sale.GetAt(), 0).In(zone))
	sale.Day = uint32(day)
	if wrong := CheckCustomer("customer", r.Customer); wrong != nil {
		return nil, wrong
	}
	sale.Customer = []byte(r.Customer)
	if r.Order != "" {
		sale.Id = short(sale.GetDomain(), "order", r.Order)
		number := []rune(r.Order)
		sale.Ending = string(number[max(0, len(number)-maxEnding):])
	} else {
		sale.Id = make([]byte, idSize)
		_, _ = rand.Read(sale.GetId()) // never returns an error
	}
	return sale, nil
}

// short returns a hash of texts.
func short(texts ...string) []byte {
	h := sha256.New()
	for _, text := range texts {
		_, _ = h.Write(append([]byte(text), 0))
	}
	return h.Sum(nil)[:idSize]
}
