package cluster

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"suodi/control/protocol/clicks"
)

// The values of generated visitors, the most frequent first: an estimate for links that are
// shared in several apps. They are as long as real ones.
var (
	// devices are platform, operating system, browser and type of device.
	devices = [][4]string{
		{"wechat", "android", "wechat", "phone"},
		{"wechat", "ios", "wechat", "phone"},
		{"android", "android", "chrome", "phone"},
		{"ios", "ios", "safari", "phone"},
		{"desktop", "windows", "chrome", "desktop"},
		{"qq", "android", "qq", "phone"},
		{"douyin", "android", "douyin", "phone"},
		{"desktop", "windows", "edge", "desktop"},
		{"alipay", "android", "alipay", "phone"},
		{"android", "harmonyos", "huawei", "phone"},
		{"desktop", "macos", "safari", "desktop"},
		{"qq", "ios", "qq", "phone"},
		{"wechat", "windows", "wechat", "desktop"},
		{"android", "android", "miui", "phone"},
		{"weibo", "ios", "weibo", "phone"},
		{"desktop", "macos", "chrome", "desktop"},
		{"android", "android", "samsung", "tablet"},
		{"dingtalk", "android", "dingtalk", "phone"},
		{"desktop", "windows", "firefox", "desktop"},
		{"ios", "ios", "safari", "tablet"},
		{"desktop", "linux", "firefox", "desktop"},
	}
	// places are countries with their most common language.
	places = [][2]string{
		{"CN", "zh-CN"},
		{"HK", "zh-HK"},
		{"TW", "zh-TW"},
		{"SG", "en-SG"},
		{"US", "en-US"},
		{"MY", "ms"},
		{"JP", "ja"},
		{"AU", "en-AU"},
		{"CA", "en-CA"},
		{"GB", "en-GB"},
		{"KR", "ko"},
		{"TH", "th"},
		{"VN", "vi"},
		{"ID", "id"},
		{"PH", "en-PH"},
		{"DE", "de"},
		{"FR", "fr"},
		{"IT", "it"},
		{"ES", "es"},
		{"NL", "nl"},
		{"RU", "ru"},
		{"IN", "en-IN"},
		{"BR", "pt-BR"},
		{"MX", "es-MX"},
		{"SE", "sv"},
		{"CH", "de-CH"},
		{"PL", "pl"},
		{"TR", "tr"},
		{"AE", "ar"},
		{"NZ", "en-NZ"},
	}
	regions   = strings.Fields("GD ZJ JS SD SC HB HN FJ HA SH BJ HE AH LN SN JX CQ YN GX SX TJ HL JL GZ NM GS HI NX XJ QH XZ")
	languages = strings.Fields("en-US zh-CN en fr zh-TW")
	referrers = numbered("www.site-%d.example", 300)
	sources   = numbered("group-%d", 20)
	reasons   = strings.Fields("name network prefetch speed preview headless")
)

func numbered(format string, n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprintf(format, i))
	}
	return names
}

const (
	// botShare is the percentage of clicks that are made by bots.
	botShare = 20
	// counted is how many clicks of a sum are generated one by one; the others repeat their
	// distribution.
	counted = 2000
	// bodies determines how many different sums are generated: bodies/(n²+1) of n clicks, at least
	// one. Others repeat these. Small sums are so many that compression rarely sees one twice.
	bodies = 1 << 14
)

// sums generates encoded sums of clicks. It is not safe for concurrent use.
type sums struct {
	random *rand.Rand
	known  map[int][][]byte // by number of clicks
}

func newSums(seed uint64) *sums {
	return &sums{random: rand.New(rand.NewPCG(seed, 16)), known: map[int][][]byte{}}
}

// body returns the encoded body of a sum of about n clicks, and their exact number.
func (s *sums) body(n int) (body []byte, has int) {
	step := 1
	for n/step >= 64 { // large sums are rounded, by less than 4 %
		step *= 2
	}
	n = n / step * step
	if all := s.known[n]; len(all) >= max(1, bodies/(n*n+1)) {
		return all[s.random.IntN(len(all))], n
	}
	made := s.make(n)
	s.known[n] = append(s.known[n], made)
	return made, n
}

// one returns a random value, the first ones most often.
func one[V any](s *sums, values []V) V {
	r := s.random.Float64()
	return values[int(r*r*r*float64(len(values)))]
}

func (s *sums) make(n int) []byte {
	var sum clicks.Sum
	sum.Kind = clicks.OfLink
	each := min(n, counted)
	for range each {
		click := clicks.Click{Hour: s.random.IntN(24), Visitor: s.random.Uint32()}
		device, place := one(s, devices), one(s, places)
		for i, dimension := range []clicks.Dimension{clicks.Platform, clicks.OS, clicks.Browser, clicks.Device} {
			click.Values[dimension] = device[i]
		}
		click.Values[clicks.Country], click.Values[clicks.Language], click.Values[clicks.Status] = place[0], place[1], "302"
		if s.random.IntN(5) == 0 {
			click.Values[clicks.Language] = one(s, languages)
		}
		for _, some := range []struct {
			of     clicks.Dimension
			values []string
		}{{clicks.Region, regions}, {clicks.Referrer, referrers}, {clicks.Source, sources}} {
			if s.random.IntN(2) == 0 {
				click.Values[some.of] = one(s, some.values)
			}
		}
		if s.random.IntN(100) < botShare {
			click.Values[clicks.Bot] = one(s, reasons)
		}
		sum.Count(&click)
	}
	if n > each { // the same distribution, scaled up
		more := func(c *clicks.Count) {
			c.People, c.Bots = c.People*uint64(n)/uint64(each), c.Bots*uint64(n)/uint64(each)
		}
		for i := range sum.Hours {
			more(&sum.Hours[i])
		}
		for i := range sum.Lists {
			more(&sum.Lists[i].Other)
			for j := range sum.Lists[i].Values {
				more(&sum.Lists[i].Values[j].Count)
			}
		}
		for range min(n-each, 1<<16) {
			sum.Visitors.Add(s.random.Uint32())
		}
	}
	return sum.Body.Append(nil)
}
