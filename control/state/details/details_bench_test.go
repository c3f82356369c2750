package details_test

import (
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state/details"
)

var million = flag.Int("million", 2, "millions of clicks that BenchmarkDetails asks about, spread over 30 days")

// mix generates clicks like those of many links that are shared in several countries: 100,000 links, of which few are
// popular; 2.6 clicks a visitor; half of them with a referrer, 40 % with a campaign and with a source; 20 % bots.
type mix struct {
	random                            *rand.Rand
	links, clients, places, referrers *rand.Zipf
	writer                            clicks.RowWriter
	values                            [clicks.Dimensions]string
	text                              []byte
	visitors                          uint64
}

func newMix(visitors uint64) *mix {
	random := rand.New(rand.NewPCG(3, 4))
	zipf := func(s, v float64, n uint64) *rand.Zipf { return rand.NewZipf(random, s, v, n-1) }
	return &mix{random: random, links: zipf(1.1, 20, 100_000), clients: zipf(1.3, 4, 400), places: zipf(1.3, 3, 1500), referrers: zipf(1.2, 4, 2000), visitors: visitors}
}

// add adds a click at a minute.
func (m *mix) add(minute int) {
	who := m.random.Uint64N(m.visitors)
	own := rand.New(rand.NewPCG(who, 7)) // a visitor keeps client and place
	client, place := own.ExpFloat64()*25, own.ExpFloat64()*60
	v := &m.values
	v[clicks.OS], v[clicks.Platform] = []string{"ios", "android", "windows", "macos"}[int(client)%4], fmt.Sprint("app", int(client)%15)
	v[clicks.Browser], v[clicks.Device], v[clicks.Bot] = fmt.Sprint("browser", int(client)%9), []string{"mobile", "desktop"}[int(client)%2], ""
	v[clicks.Country], v[clicks.Region], v[clicks.Language] = fmt.Sprint("C", int(place)%60), fmt.Sprint("C", int(place)%60, "-", int(place)%7), fmt.Sprint("l", int(place)%30)
	row := clicks.Row{Minute: uint16(minute), Visitor: uint32(who*2654435761) | 1}
	if who%5 == 0 {
		v[clicks.Bot], row.Visitor = "crawler", 0
	}
	some := func(d clicks.Dimension, share float64, name string) {
		if v[d] = ""; m.random.Float64() < share {
			v[d] = fmt.Sprint(name, m.referrers.Uint64())
		}
	}
	some(clicks.Referrer, .5, "www.site-")
	some(clicks.Campaign, .4, "campaign-")
	some(clicks.Source, .4, "source-")
	v[clicks.Status] = "302"
	m.text = fmt.Appendf(m.text[:0], "go.example.com\x00%06x", m.links.Uint64()*2654435761%(1<<24))
	row.Texts[clicks.LinkTable] = m.writer.Number(clicks.LinkTable, m.text)
	for table := clicks.ClientTable; table < clicks.RowTables; table++ {
		m.text = clicks.AppendRowText(m.text[:0], table, func(d clicks.Dimension) string { return v[d] })
		row.Texts[table] = m.writer.Number(table, m.text)
	}
	m.writer.Add(&row)
}

// copyDays copies the files of day 100 to the following ones: making each of them would take minutes.
func copyDays(b *testing.B, dir string, days clicks.Day) {
	b.Helper()
	names, _ := filepath.Glob(filepath.Join(dir, clicks.Day(100).String()+".*")) // a valid pattern cannot fail
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			b.Fatal(err)
		}
		for day := clicks.Day(101); day < 100+days; day++ {
			binary.LittleEndian.PutUint32(data[16:], uint32(day))
			binary.LittleEndian.PutUint32(data[12:], crc32.Checksum(data[16:], crc32.MakeTable(crc32.Castagnoli)))
			if err := os.WriteFile(strings.Replace(name, clicks.Day(100).String(), day.String(), 1), data, 0o600); err != nil {
				b.Fatal(err)
			}
		}
	}
}

// forget removes a store's files from the page cache, and replaces the store by one that has to read them from disk.
func forget(b *testing.B, s **details.Store) {
	b.Helper()
	dir := (*s).Dir
	*s = nil
	for range 2 {
		runtime.GC() // the system keeps files that are mapped
	}
	names, _ := filepath.Glob(filepath.Join(dir, "*")) // a valid pattern cannot fail
	for _, name := range names {
		if out, err := exec.Command("dd", "of="+name, "oflag=nocache", "conv=notrunc,fdatasync", "count=0").CombinedOutput(); err != nil {
			b.Fatalf("%v: %s", err, out) // this requires GNU dd
		}
	}
	*s = &details.Store{Dir: dir}
	if _, err := (*s).Files(); err != nil {
		b.Fatal(err)
	}
}

// BenchmarkDetails measures questions about a month, the size of a click on disk and on the wire, and the heap.
func BenchmarkDetails(b *testing.B) {
	const days, window = 30, 12 // clicks a second, which a million a day are
	dir, each := b.TempDir(), *million*1_000_000/days
	sent, began, m, key := 0, time.Now(), newMix(uint64(float64(each)/2.6)), 0
	made := &details.Store{Dir: dir}
	if err := errors.Join(made.Update(func(_ func(clicks.Day) []byte, yield func(clicks.Day, []byte, clicks.Spool, []byte) error) error {
		for n := range each {
			m.add(n * 1440 / each)
			if n%window == window-1 || n == each-1 {
				key++
				block := m.writer.AppendBlock(nil)
				sent += len(clicks.RowsHead(100, uint64(n)).Append(nil)) + len(block) + 4
				if err := yield(100, fmt.Appendf(nil, "f%016d", key), clicks.Spool{}, block); err != nil {
					return err
				}
			}
		}
		return nil
	}), made.Keep(104)); err != nil {
		b.Fatal(err)
	}
	copyDays(b, dir, days)
	s := &details.Store{Dir: dir}
	if _, err := s.Files(); err != nil { // it reads them
		b.Fatal(err)
	}
	size := int64(0)
	names, _ := filepath.Glob(filepath.Join(dir, "*")) // a valid pattern cannot fail
	for _, name := range names {
		if info, err := os.Stat(name); err == nil {
			size += info.Size()
		}
	}
	b.Logf("%d clicks: %.1f bytes each on disk, %.1f on the wire, made in %s", days*each, float64(size)/float64(days*each), float64(sent)/float64(each), time.Since(began).Round(time.Second))
	all := []details.Links{{Subject: clicks.Subject{Kind: clicks.OfDomain, Domain: link.Domain("go.example.com")}, From: 100, To: 100 + days}}
	nth := 0
	used := func() (processor time.Duration, fromDisk int64) {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano()), u.Inblock * 512
	}
	for _, q := range []struct {
		name   string
		lists  uint32
		filter details.Filter
	}{
		{"country,by-referrer", 1 << clicks.Referrer, details.Filter{clicks.Country: {"C3"}}},
		{"country-system,by-referrer", 1 << clicks.Referrer, details.Filter{clicks.Country: {"C3"}, clicks.OS: {"ios"}}},
		{"campaign,by-link", 1 << clicks.Slug, details.Filter{clicks.Campaign: {"campaign-2"}}},
		{"referrer-device,by-country", 1 << clicks.Country, details.Filter{clicks.Referrer: {"www.site-1"}, clicks.Device: {"mobile"}}},
		{"system,by-country", 1 << clicks.Country, details.Filter{clicks.OS: {"ios"}}},
		{"page,country", details.AllLists, details.Filter{clicks.Country: {"C3"}}},
		{"page,system", details.AllLists, details.Filter{clicks.OS: {"ios"}}},
		{"page,system,from-disk", details.AllLists, details.Filter{clicks.OS: {"ios"}}},
	} {
		b.Run(q.name, func(b *testing.B) {
			b.ReportAllocs()
			var took []time.Duration
			processor, fromDisk := used()
			for b.Loop() {
				if nth++; strings.HasSuffix(q.name, "from-disk") {
					b.StopTimer()
					forget(b, &s)
					b.StartTimer()
				}
				began := time.Now()
				answer, err := s.Ask(b.Context(), details.Question{Links: all, Filter: q.filter, Lists: q.lists, Times: fmt.Sprint(nth)})
				if err != nil || answer.Total != uint64(days*each) || len(answer.Lists[clicks.Country])+len(answer.Lists[clicks.Referrer])+len(answer.Lists[clicks.Slug]) == 0 {
					b.Error(err, answer)
				}
				took = append(took, time.Since(began))
			}
			slices.Sort(took)
			b.ReportMetric(float64(took[len(took)*95/100].Milliseconds()), "p95-ms")
			processorAfter, fromDiskAfter := used()
			b.ReportMetric(float64((processorAfter-processor).Milliseconds())/float64(b.N), "cpu-ms/op")
			b.ReportMetric(float64(fromDiskAfter-fromDisk)/1e6/float64(b.N), "MB-read/op")
			var memory runtime.MemStats
			runtime.ReadMemStats(&memory)
			b.ReportMetric(float64(memory.HeapSys-memory.HeapReleased)/1e6, "MB-heap")
		})
	}
}
