package message

import (
	"bytes"

	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/click"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// FromClick returns a copy of a click as it is sent.
func FromClick(c *click.Click) *workerpb.Click {
	return &workerpb.Click{
		Time: c.Time, Address: bytes.Clone(c.Address[:]), Country: bytes.Clone(c.Country[:]),
		Status: uint32(c.Status), Outcome: uint32(c.Outcome), Bot: uint32(c.Bot),
		Platform: uint32(c.Platform), Os: uint32(c.OS), Device: uint32(c.Device),
		Route: uint32(c.Route), Share: uint32(c.Share),
		Key: bytes.Clone(c.Key), UserAgent: bytes.Clone(c.UserAgent), Referrer: bytes.Clone(c.Referrer),
		Language: bytes.Clone(c.Language), Query: bytes.Clone(c.Query),
	}
}

// ToClick is the inverse of FromClick, unless no visit can have made the click.
func ToClick(m *workerpb.Click) (c click.Click, isValid bool) {
	c = click.Click{
		Time: m.GetTime(), Status: uint16(m.GetStatus()), Outcome: click.Outcome(m.GetOutcome()),
		Bot: visit.BotReason(m.GetBot()), Platform: uint8(m.GetPlatform()), OS: uint8(m.GetOs()),
		Device: abi.Device(m.GetDevice()), Route: uint8(m.GetRoute()), Share: uint8(m.GetShare()),
		Key: m.GetKey(), UserAgent: m.GetUserAgent(), Referrer: m.GetReferrer(), Language: m.GetLanguage(),
		Query: m.GetQuery(),
	}
	copy(c.Address[:], m.GetAddress())
	if isCountry(m.GetCountry()) {
		c.Country = [2]byte(m.GetCountry())
	}
	return c, c.Outcome <= click.Asked && c.Device <= abi.DeviceDesktop && c.Bot <= visit.ManyLinks
}
