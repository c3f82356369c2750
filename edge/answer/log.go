package answer

import (
	"cmp"
	"net/netip"
	"time"
)

// LogLine is a visit in the access log. Changing the names of its fields breaks compatibility.
type LogLine struct {
	Time      string `json:"time"`
	Host      string `json:"host"`
	Method    string `json:"method"`
	Path      string `json:"path"`
	Status    int    `json:"status"`
	Answer    string `json:"answer"`
	Location  string `json:"location,omitempty"`
	Platform  string `json:"platform,omitempty"`
	Network   string `json:"network"` // the visitor's address, truncated by networkOf
	UserAgent string `json:"user_agent"`
	Referrer  string `json:"referrer,omitempty"`
	Source    string `json:"source,omitempty"` // where the link was posted, as a QR code names it
	Sample    uint64 `json:"sample"`           // how many visits the line stands for

	Address  string  `json:"address,omitempty"` // the visitor's whole address, only with Config.LogAddresses
	Protocol string  `json:"protocol"`
	Bytes    int64   `json:"bytes"`   // of the body
	Seconds  float64 `json:"seconds"` // from the request's head to the answer or, if it is an origin's, to its end

	// These are from Account.
	OriginServer  string  `json:"origin_server,omitempty"`
	OriginStatus  int     `json:"origin_status,omitempty"`
	OriginSeconds float64 `json:"origin_seconds,omitempty"`

	// At is Time, for other formats.
	At       time.Time `json:"-"`
	received time.Time // by this machine's clock
}

// log writes the visit to the access log if it is in the sample.
func (v *visit) log() {
	every := uint64(v.config.LogEvery)
	if v.counters.visits%every != 0 {
		return
	}
	var room [maxSource]byte
	now := v.answerer.now().UTC()
	line := LogLine{
		At:        now,
		received:  v.request.Received,
		Protocol:  cmp.Or(v.request.Protocol, "HTTP/1.1"),
		Bytes:     bytesSent(v.request, v.response),
		Time:      now.Format(time.RFC3339Nano),
		Host:      string(v.request.Host),
		Method:    string(v.request.Method),
		Path:      string(v.request.Target),
		Status:    v.response.Status,
		Answer:    v.outcome.String(),
		Location:  string(v.response.Field(fieldLocation)),
		UserAgent: string(v.headers.evidence.UserAgent),
		Referrer:  string(v.headers.referrer),
		Source:    string(placement(room[:], v.query)),
		Sample:    every,
	}
	if v.client().IsValid() {
		line.Network = networkOf(v.client()).String()
	}
	if v.client().IsValid() && v.config.LogAddresses {
		line.Address = v.client().String()
	}
	if v.routing != nil {
		line.Platform = v.routing.PlatformID(v.slot.Visit.Platform)
	}
	if v.outcome == outcomePassed { // its status is not known yet
		v.response.Passage.line = &line
		return
	}
	v.answerer.record(&line)
}

// record writes a line whose request has been answered.
func (a *Answerer) record(line *LogLine) {
	if !line.received.IsZero() {
		line.Seconds = secondsOf(time.Since(line.received))
	}
	a.config.AccessLog.Record(line)
}

func secondsOf(d time.Duration) float64 { return float64(d.Microseconds()) / 1e6 }

// bytesSent returns the size of the body that goes out with one of the edge's own answers.
func bytesSent(request *Request, response *Response) int64 {
	if string(request.Method) == methodHead {
		return 0
	}
	return int64(len(response.Body))
}

// networkOf truncates an address to the part that logs and samples keep: 24 bits of IPv4, 48 of IPv6.
func networkOf(address netip.Addr) netip.Prefix {
	if address.Is6() {
		return netip.PrefixFrom(address, 48).Masked()
	}
	return netip.PrefixFrom(address, 24).Masked()
}
