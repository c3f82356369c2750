package answer

import (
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
}

// log writes the visit to the access log if it is in the sample.
func (v *visit) log() {
	every := uint64(v.config.LogEvery)
	if v.counters.visits%every != 0 {
		return
	}
	var room [maxSource]byte
	line := LogLine{
		Time:      v.answerer.now().UTC().Format(time.RFC3339Nano),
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
	if v.routing != nil {
		line.Platform = v.routing.PlatformID(v.slot.Visit.Platform)
	}
	if v.outcome == outcomePassed { // its status is not known yet
		v.response.Passage.line = &line
		return
	}
	v.config.AccessLog.Record(&line)
}

// networkOf truncates an address to the part that logs and samples keep: 24 bits of IPv4, 48 of IPv6.
func networkOf(address netip.Addr) netip.Prefix {
	if address.Is6() {
		return netip.PrefixFrom(address, 48).Masked()
	}
	return netip.PrefixFrom(address, 24).Masked()
}
