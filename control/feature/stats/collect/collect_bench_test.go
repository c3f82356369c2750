package collect_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"suodi/control/feature/stats/collect"
	"suodi/control/protocol/clicks"
)

// BenchmarkPrepare builds entries from three edges' batches for the same 400 links, and reports the
// time per sum.
func BenchmarkPrepare(b *testing.B) {
	random := rand.New(rand.NewPCG(1, 2))
	value := func(name string, of int) string { return fmt.Sprintf("%s-%d", name, random.IntN(1+random.IntN(of))) }
	var batches []*clicks.Batch
	for range 3 {
		batch := &clicks.Batch{Spool: clicks.NewSpool(), At: clicks.Position{To: 1000}, Last: true}
		for i := range 400 {
			sum := clicks.Sum{Head: head(i)}
			for range 1 + random.IntN(6)*random.IntN(2) {
				click := clicks.Click{Hour: 7, Visitor: random.Uint32()}
				for _, of := range []clicks.Dimension{
					clicks.Platform, clicks.OS, clicks.Browser, clicks.Device, clicks.Country, clicks.Region, clicks.Language, clicks.Referrer, clicks.Status,
				} {
					click.Values[of] = value(of.String(), 9)
				}
				sum.Count(&click)
			}
			batch.Sums = append(batch.Sums, sum.Append(nil))
		}
		batches = append(batches, batch)
	}
	sums := 0
	for b.Loop() {
		n, err := collect.Prepare(batches)
		if err != nil {
			b.Fatal(err)
		}
		sums += n
	}
	b.ReportMetric(float64(b.Elapsed())/float64(time.Microsecond)/float64(sums), "µs/sum")
}
