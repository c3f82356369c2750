// Package clickhouse copies clicks one by one to a ClickHouse server, over plain HTTP, for those who want to keep or to
// join more of them than a cluster of Suodi does. It must not know how clicks are collected.
//
// The table says how far it is: each click has the key of its block in the state, and its number there. So any node goes
// on where another one stopped, and clicks that arrive twice replace each other. They wait in the state for three days.
// If the state was restored and lacks the table's last blocks, their clicks are deleted as far as edges send them again.
package clickhouse

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	table = "suodi_clicks"
	// waitForInsert is the setting that makes a server answer an insert only when it is stored.
	waitForInsert = "wait_for_async_insert"
	// every is how often new clicks are sent, and maxBatch how many bytes of them at once.
	every, maxBatch = 2 * time.Second, 4 << 20
	// keptByEdges is for how long edges keep clicks to send them again after a restore.
	keptByEdges = 48 * time.Hour
)

// Copier copies clicks while its node leads. All fields are required.
type Copier struct {
	URL       string // of the server's HTTP interface, with user, password and ?database= if needed
	Client    *http.Client
	Leads     func() bool
	ReadLocal func(ctx context.Context, read func(raftstore.Reader) error) error
	Zones     func(raftstore.Reader) (func(link.Domain) *time.Location, error)
	Logger    *slog.Logger

	days map[clicks.Day]*day // nil: it is not known what the table has
	// mayDefer says that the server can answer an insert before it has stored it, unless it is told to wait.
	mayDefer bool
}

// day is what is known of a day's blocks.
type day struct {
	sent  string // key of the last one in the table, in hexadecimal
	read  []byte // key of the last one that was read
	texts clicks.RowTexts
}

// Run copies clicks until ctx ends.
func (c *Copier) Run(ctx context.Context) {
	failed := false
	repeat.NowAndEvery(ctx, every, func() {
		err := c.copyNew(ctx)
		if err != nil && !failed && ctx.Err() == nil {
			c.Logger.Warn("cannot copy clicks to ClickHouse, retrying", "error", err)
		}
		failed = err != nil
	})
}

func (c *Copier) copyNew(ctx context.Context) error {
	if !c.Leads() {
		c.days = nil
		return nil
	}
	if c.days == nil {
		if err := c.begin(ctx); err != nil {
			return err
		}
	}
	for {
		rows, err := c.next(ctx)
		if err != nil || len(rows) == 0 {
			return err
		}
		if _, err := c.do(ctx, "INSERT INTO "+table+" FORMAT TabSeparated", rows); err != nil {
			c.days = nil // some may have arrived
			return err
		}
	}
}

// begin creates the table, and asks what it has.
func (c *Copier) begin(ctx context.Context) error {
	// Servers before 21.11 do not know the setting, and refuse statements that come with it.
	c.mayDefer = false
	known, err := c.do(ctx, "SELECT name FROM system.settings WHERE name = '"+waitForInsert+"'", nil)
	if err != nil {
		return err
	}
	c.mayDefer = len(known) > 0
	columns := "day Date, at DateTime, domain String"
	for d := range clicks.Dimensions {
		columns += ", `" + d.String() + "` String"
	}
	create := "CREATE TABLE IF NOT EXISTS " + table + " (" + columns + ", block String, number UInt32) ENGINE = ReplacingMergeTree PARTITION BY toYYYYMM(day) ORDER BY (domain, slug, at, block, number)"
	if _, err := c.do(ctx, create, nil); err != nil {
		return err
	}
	answer, err := c.do(ctx, "SELECT day, max(block) FROM "+table+" WHERE day > today() - 7 GROUP BY day FORMAT TabSeparated", nil)
	if err != nil {
		return err
	}
	days := map[clicks.Day]*day{}
	for line := range strings.Lines(string(answer)) {
		date, block, _ := strings.Cut(strings.TrimSpace(line), "\t")
		at, err := time.Parse(time.DateOnly, date)
		if err != nil {
			return fmt.Errorf("read the latest days in ClickHouse: %w", err)
		}
		of, _ := clicks.DayOf(at)
		days[of] = &day{sent: block}
	}
	c.days = days
	return nil
}

var errFull = errors.New("enough clicks for one request")

// next returns the next clicks of one day; none: all were read.
func (c *Copier) next(ctx context.Context) (rows []byte, err error) {
	again := "" // selects clicks that edges send again
	err = c.ReadLocal(ctx, func(r raftstore.Reader) error {
		zones, err := c.Zones(r)
		if err != nil {
			return err
		}
		var at clicks.Day
		return state.ClickRows(r, func(of clicks.Day) []byte {
			if c.days[of] == nil {
				return nil
			}
			return c.days[of].read
		}, func(of clicks.Day, key []byte, spool clicks.Spool, block []byte) error {
			if len(rows) > 0 && (of != at || len(rows) > maxBatch) { // of one day: a request adds all of them, or none
				return errFull
			}
			at = of
			d := c.days[of]
			if d == nil {
				d = &day{}
				c.days[of] = d
				delete(c.days, of-7)
			}
			name, number := hex.EncodeToString(key), 0
			var yield func(*clicks.Row)
			if name > d.sent {
				if last := hex.EncodeToString(d.read); last != d.sent {
					again = sentAgain(of, last, d.sent)
					d.sent = last
					return errFull
				}
				d.sent = name
				yield = func(row *clicks.Row) {
					rows = d.append(rows, of, row, zones)
					rows = append(append(append(rows, name...), '\t'), strconv.Itoa(number)+"\n"...)
					number++
				}
			}
			if err := d.texts.Read(spool, block, yield); err != nil {
				c.Logger.Warn("cannot copy some clicks to ClickHouse", "day", of.String(), "spool", spool.String(), "error", err)
			}
			d.read = append(d.read[:0], key...)
			return nil
		})
	})
	if errors.Is(err, errFull) {
		err = nil
	}
	if again != "" && err == nil {
		if _, err = c.do(ctx, "ALTER TABLE "+table+" DELETE WHERE "+again, nil); err == nil {
			return c.next(ctx)
		}
		c.days = nil
	}
	return rows, err
}

// sentAgain returns the condition for the clicks of some blocks that edges still have. It names a time, because
// replicated tables refuse now() in a deletion.
func sentAgain(of clicks.Day, after, upTo string) string {
	since := time.Now().Add(-keptByEdges).Unix()
	return fmt.Sprintf("day = '%s' AND block > '%s' AND block <= '%s' AND at > toDateTime(%d)", of, after, upTo, since)
}

var escape = strings.NewReplacer("\\", "\\\\", "\t", "\\t", "\n", "\\n")

// append appends the properties of a click, each with a tab behind it.
func (d *day) append(rows []byte, of clicks.Day, row *clicks.Row, zones func(link.Domain) *time.Location) []byte {
	domain, slug, _ := strings.Cut(d.texts.Names(clicks.LinkTable)[row.Texts[clicks.LinkTable]], "\x00")
	values := [clicks.Dimensions]string{}
	for table := clicks.ClientTable; table < clicks.RowTables; table++ {
		clicks.RowValues(table, d.texts.Names(table)[row.Texts[table]], func(by clicks.Dimension, value string) { values[by] = value })
	}
	values[clicks.Slug] = slug
	at := of.Begin(zones(link.Domain(domain))).Add(time.Duration(row.Minute) * time.Minute)
	rows = fmt.Appendf(rows, "%s\t%d\t%s\t", of, at.Unix(), domain)
	for _, value := range values {
		rows = append(append(rows, escape.Replace(value)...), '\t')
	}
	return rows
}

// do sends a statement, with data for it.
func (c *Copier) do(ctx context.Context, statement string, data []byte) ([]byte, error) {
	to, err := url.Parse(c.URL)
	if err != nil {
		return nil, err
	}
	query := to.Query()
	query.Set("query", statement)
	query.Set("wait_end_of_query", "1") // Otherwise an error may follow the status 200.
	if c.mayDefer {
		query.Set(waitForInsert, "1")
	}
	to.RawQuery = query.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, to.String(), bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	response, err := c.Client.Do(request)
	if wrong := (*url.Error)(nil); errors.As(err, &wrong) {
		err = wrong.Err // the address has the whole statement
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	answer, err := io.ReadAll(io.LimitReader(response.Body, 1<<20))
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("status %d: %.300s", response.StatusCode, answer)
	}
	return answer, err
}
