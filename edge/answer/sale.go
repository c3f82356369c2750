package answer

import (
	"cmp"
	_ "embed"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"net/netip"
	"strconv"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/edge/rate"
)

//go:embed sale.js
var saleScript []byte

// maxUnconfirmed is the highest value that anybody may report, in any currency.
const maxUnconfirmed = 1e9

// Those who report a sale are told these reasons why it was not stored.
var (
	errNotConnected  = errors.New("this edge is not connected yet; try again")
	errNotStored     = errors.New("this edge cannot store sales right now; try again later")
	errSaleValue     = errors.New("value must be a number such as 29.90, and the query must be URL-encoded")
	errSaleTooHigh   = errors.New("value is more than 1,000,000,000; report such an order from the shop's own server, with POST /v1/conversions")
	errNoClick       = errors.New("click is missing; set it to the click id that the destination received")
	errAddressOrders = errors.New("too many orders have been reported from your address; report further ones with POST /v1/conversions")
	errClickOrders   = errors.New("many orders have already been reported for this click; report more from the shop's own server, with POST /v1/conversions")
)

// sendSaleScript answers with the script by which a shop's pages report sales.
func (v *visit) sendSaleScript() flow {
	v.send(statusOK, "public, max-age=3600", outcomeReserved)
	v.response.add("Cross-Origin-Resource-Policy", "cross-origin")
	v.response.setBody("text/javascript; charset=utf-8", saleScript)
	return stop
}

// answerSale answers the report of a sale.
func (v *visit) answerSale() flow {
	status, err := v.takeSale()
	v.send(status, cacheNever, outcomeReserved)
	v.response.add("Access-Control-Allow-Origin", "*")
	if status == statusUnavailable {
		v.response.add(fieldRetryAfter, RetryAfter)
	}
	if err != nil {
		v.response.setBody(typeText, []byte(err.Error()+"\n"))
	}
	return stop
}

// takeSale stores the sale that the request describes. Anybody can send one, so it stays unconfirmed until the shop's
// own server reports the same order.
func (v *visit) takeSale() (status int, err error) {
	keys := v.keys()
	if keys == nil {
		return statusUnavailable, errNotConnected
	}
	report, err := v.readSale()
	if err != nil {
		return statusBadRequest, err
	}
	sale, problem := report.Check(keys.Click, "")
	if problem != nil {
		return statusBadRequest, problem
	}
	if v.isHead() {
		return statusNoContent, nil
	}
	wait, err := v.answerer.orders.count(report.Click, v.client())
	if err != nil {
		v.setRetryAfter(wait)
		return statusTooManyRequests, err
	}
	if err := v.config.Sales.Add(sale); err != nil {
		v.config.Logger.Warn("cannot store a sale", "error", err)
		return statusUnavailable, errNotStored
	}
	return statusNoContent, nil
}

// readSale reads the report in the request.
func (v *visit) readSale() (*sales.Report, error) {
	query, err := v.saleFields()
	if err != nil {
		return nil, err
	}
	value, err := strconv.ParseFloat(cmp.Or(query.Get("value"), "0"), 64)
	switch {
	case err != nil:
		return nil, errSaleValue
	case value > maxUnconfirmed:
		return nil, errSaleTooHigh
	case query.Get("click") == "":
		return nil, errNoClick
	}
	location := v.domain.location
	return &sales.Report{
		Click:    query.Get("click"),
		Name:     query.Get("name"),
		Value:    value,
		Currency: query.Get("currency"),
		Order:    query.Get("order"),
		Domain:   string(v.domain.name),
		At:       v.answerer.now(),
		Zone:     func(link.Domain) *time.Location { return location },
	}, nil
}

// orderLimits bound how many unconfirmed orders a click and an address report: a click's id can be copied, and new ones
// come with each visit. Ad networks report many orders from one address.
type orderLimits struct{ perClick, perAddress *rate.Limiter }

func newOrderLimits() orderLimits {
	const (
		clickPerHour     = 1
		clickBurst       = 20
		addressPerSecond = 10
		addressBurst     = 60 * addressPerSecond
		remembered       = 1 << 14
	)
	return orderLimits{
		perClick:   rate.NewLimiter(clickPerHour/time.Hour.Seconds(), clickBurst, remembered),
		perAddress: rate.NewLimiter(addressPerSecond, addressBurst, remembered),
	}
}

// count counts an order of a click. Its id must be valid, and so begins with random bytes. If the order is refused,
// wait is when the next one may come.
func (l orderLimits) count(clickID string, from netip.Addr) (wait time.Duration, err error) {
	wait, allowed := l.perAddress.Allow(from, time.Now())
	if !allowed {
		return wait, errAddressOrders
	}
	random, _ := base64.RawURLEncoding.DecodeString(clickID) // ids may be written in several ways
	wait, allowed = l.perClick.AllowKey(binary.LittleEndian.Uint64(random), time.Now())
	if !allowed {
		return wait, errClickOrders
	}
	return 0, nil
}
