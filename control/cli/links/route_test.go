package links

import (
	"reflect"
	"testing"
	"time"

	"suodi/control/protocol/link"
)

func TestParseRoute(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	until := now.Add(72 * time.Hour)
	first, last := time.Date(2030, 12, 1, 0, 0, 0, 0, time.UTC), time.Date(2030, 12, 25, 0, 0, 0, 0, time.UTC)
	for _, test := range []struct {
		text string
		want link.Route
	}{
		{"os=ios -> https://example.org/", link.Route{When: link.When{OS: []string{"ios"}}, To: "https://example.org/"}},
		{"platform=wechat|qq, country=CN,country=HK->https://example.org/?a=b,c", link.Route{
			When: link.When{Platforms: []string{"wechat", "qq"}, Countries: []string{"CN", "HK"}}, To: "https://example.org/?a=b,c",
		}},
		{"device=mobile,language=zh,weekday=sat|sun,hours=09:00-18:00,zone=Asia/Shanghai,until=+72h -> x:y", link.Route{
			When: link.When{
				Devices: []string{"mobile"}, Languages: []string{"zh"}, Weekdays: []string{"sat", "sun"}, Hours: "09:00-18:00",
				Zone: "Asia/Shanghai", Until: &until,
			}, To: "x:y",
		}},
		{"from=2030-12-01,until=2030-12-24 -> x:y", link.Route{When: link.When{From: &first, Until: &last}, To: "x:y"}},
		{"visit=1-100,os=ios -> x:y", link.Route{When: link.When{OS: []string{"ios"}, Visit: "1-100"}, To: "x:y"}},
	} {
		got, _, err := parseRoute(test.text, now)
		if err != nil || !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s\ngot  %+v, %v\nwant %+v", test.text, got, err, test.want)
		}
		if again, _, err := parseRoute(showRoute(got), now); err != nil || !reflect.DeepEqual(again, got) {
			t.Errorf("%s shows as %s, which is %+v, %v", test.text, showRoute(got), again, err)
		}
	}
	for _, bad := range []string{"", "os=ios", "https://example.org/", "os -> x", "os= -> x", "colour=red -> x", "from=soon -> x"} {
		if route, _, err := parseRoute(bad, now); err == nil {
			t.Errorf("%q is parsed as %+v", bad, route)
		}
	}
}

// TestLocalRoutes checks that times of routes are in the time zone of the link's
// domain.
func TestLocalRoutes(t *testing.T) {
	shanghai := time.FixedZone("Asia/Shanghai", 8*60*60)
	for text, want := range map[string]string{
		"until=2030-12-24 -> x:y":              "2030-12-24T16:00:00Z",
		"until=2030-12-24 18:00 CST -> x:y":    "", // of Shanghai, if at all
		"until=24.12.2030 18:00 -> x:y":        "2030-12-24T10:00:00Z",
		"until=2030-12-24T18:00:00+01:00 -> x": "zoned",
	} {
		routes, local, err := parseRoutes([]string{text})
		if err != nil || local != (want != "zoned") {
			t.Errorf("%s: %+v, %t, %v", text, routes, local, err)
		}
		if want == "" || want == "zoned" {
			continue
		}
		placed, read, err := localRoutes{text}.in(shanghai)
		if err != nil || len(read) != 1 || placed.([]link.Route)[0].When.Until.Format(time.RFC3339) != want {
			t.Errorf("%s: %+v, %v, %v", text, placed, read, err)
		}
	}
}

func TestParseShare(t *testing.T) {
	for text, want := range map[string]link.Share{
		"https://example.org/=3":     {URL: "https://example.org/", Weight: 3},
		"https://example.org/?a=3":   {URL: "https://example.org/?a", Weight: 3},
		"https://example.org/?a=b":   {URL: "https://example.org/?a=b", Weight: 1},
		"https://example.org/":       {URL: "https://example.org/", Weight: 1},
		"https://example.org/?a=b=0": {URL: "https://example.org/?a=b", Weight: 0},
	} {
		if got, err := parseShare(text); err != nil || got != want {
			t.Errorf("%s is %+v, %v", text, got, err)
		}
	}
	if share, err := parseShare("https://example.org/=x"); err == nil {
		t.Errorf("an invalid weight is parsed as %+v", share)
	}
}
