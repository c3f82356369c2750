package edge

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"net/netip"
	"net/url"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	counted "suodi/edge/click"
	"suodi/edge/clicks"
	"suodi/edge/rate"
)

// Shops report sales at these paths of a short domain: browsers and ad networks at the first, and the script
// at the second does it for them.
const (
	pathSale       = "/.conversion"
	pathSaleScript = "/.conversion.js"
)

//go:embed sale.js
var saleScript []byte

// answerSale answers the paths for shops.
func (v *visitState) answerSale(path []byte) (answered bool) {
	header := &v.ctx.Response.Header
	switch string(path) {
	case pathSaleScript:
		v.answer = answerReserved
		header.SetContentType("text/javascript; charset=utf-8")
		header.Set("Cache-Control", "public, max-age=3600")
		header.Set("Cross-Origin-Resource-Policy", "cross-origin")
		v.ctx.SetBody(saleScript)
	case pathSale:
		status, wrong := v.takeSale()
		v.sendEmpty(status, answerReserved)
		header.Set("Access-Control-Allow-Origin", "*")
		if status == fasthttp.StatusServiceUnavailable {
			header.Set("Retry-After", retryAfter)
		}
		if wrong != nil {
			header.SetContentType("text/plain; charset=utf-8")
			v.ctx.SetBodyString(wrong.Error() + "\n")
		}
	default:
		return false
	}
	return true
}

// orderLimits bound how many unconfirmed orders a click and an address report: a click's id can be copied, and new ones
// come with each visit. Ad networks report many orders from one address.
type orderLimits struct{ click, address *rate.Limiter }

func newOrderLimits() orderLimits {
	const atOnce, perHour, perSecond, known = 20, 1, 10, 1 << 14
	return orderLimits{rate.NewLimiter(perHour/time.Hour.Seconds(), atOnce, known), rate.NewLimiter(perSecond, 60*perSecond, known)}
}

// check counts an order of a click, whose id is valid: it begins with random bytes. If it refuses the order, wait is when
// the next one may come.
func (l orderLimits) check(id string, from netip.Addr) (wait time.Duration, err error) {
	if wait, ok := l.address.Allow(from, time.Now()); !ok {
		return wait, errors.New("too many orders have been reported from your address; report further ones with POST /v1/conversions")
	}
	random, _ := base64.RawURLEncoding.DecodeString(id) // ids may be written in several ways
	if wait, ok := l.click.AllowKey(binary.LittleEndian.Uint64(random), time.Now()); !ok {
		return wait, errors.New("many orders have already been reported for this click; report more from the shop's own server, with POST /v1/conversions")
	}
	return 0, nil
}

// maxUnconfirmed is the highest value that anybody may report, in any currency.
const maxUnconfirmed = 1e9

// takeSale stores the sale that the query describes. Anybody can send one: it stays unconfirmed until the
// shop's own server reports the same order.
func (v *visitState) takeSale() (status int, wrong error) {
	keys := v.server.keys.Load()
	if keys == nil || v.server.sales == nil {
		return fasthttp.StatusServiceUnavailable, errors.New("this edge is not connected yet; try again")
	}
	query, err := url.ParseQuery(string(v.query))
	report := sales.Report{
		Click: query.Get("click"), Name: query.Get("name"), Currency: query.Get("currency"), Order: query.Get("order"),
		Domain: string(v.domain.name), At: v.server.now(), Zone: func(link.Domain) *time.Location { return v.domain.location },
	}
	if value := query.Get("value"); value != "" && err == nil {
		report.Value, err = strconv.ParseFloat(value, 64)
	}
	if err != nil {
		return fasthttp.StatusBadRequest, errors.New("value must be a number such as 29.90, and the query must be URL-encoded")
	}
	if report.Value > maxUnconfirmed {
		return fasthttp.StatusBadRequest, errors.New("value is more than 1,000,000,000; report such an order from the shop's own server, with POST /v1/conversions")
	}
	if report.Click == "" {
		return fasthttp.StatusBadRequest, errors.New("click is missing; set it to the click id that the destination received")
	}
	sale, problem := report.Check(keys.click, "")
	if problem != nil {
		return fasthttp.StatusBadRequest, problem
	}
	if v.ctx.Request.Header.IsHead() {
		return fasthttp.StatusNoContent, nil
	}
	if wait, err := v.server.orders.check(report.Click, v.client()); err != nil {
		v.setRetryAfter(wait)
		return fasthttp.StatusTooManyRequests, err
	}
	if err := v.server.sales.Add(sale); err != nil {
		v.server.config.Logger.Warn("cannot store a sale", "error", err)
		return fasthttp.StatusServiceUnavailable, errors.New("this edge cannot store sales right now; try again later")
	}
	return fasthttp.StatusNoContent, nil
}

// withClickID completes a link's UTM parameters, the last of which may be an empty one for the click's id. Explained
// and previewed visits are not clicks, and get no id.
func (v *visitState) withClickID(utm []byte) []byte {
	at := bytes.LastIndexByte(utm, '&') + 1
	if !bytes.HasSuffix(utm, []byte{'='}) || bytes.HasPrefix(utm[at:], []byte("utm_")) {
		return utm
	}
	if keys := v.server.keys.Load(); keys != nil && v.trace == nil && !v.preview {
		click := v.describeClick(counted.Redirected, v.record.Status(), v.key)
		if id, err := clicks.Origin(&click, clickSite{v.server}).Seal(keys.click); err == nil {
			return append(bytes.Clone(utm), id...)
		}
	}
	return utm[:max(at-1, 0)]
}
