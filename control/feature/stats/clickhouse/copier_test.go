package clickhouse_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/feature/stats/clickhouse"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// warehouse is a server that understands the copier's statements.
type warehouse struct {
	fails bool   // after it has stored what it got
	last  string // block of the newest click
	rows  map[string]string
	isOld bool // it has no asynchronous inserts
}

func (w *warehouse) RoundTrip(r *http.Request) (*http.Response, error) {
	body, answer, status := []byte{}, "", http.StatusOK
	if r.Body != nil {
		body, _ = io.ReadAll(r.Body)
	}
	settings := r.URL.Query()
	switch statement := settings.Get("query"); {
	case w.isOld && settings.Has("wait_for_async_insert"):
		status, answer = http.StatusNotFound, "Unknown setting"
	case strings.HasPrefix(statement, "SELECT name FROM system.settings"):
		if !w.isOld {
			answer = "wait_for_async_insert\n"
		}
	case len(body) > 0 && !w.isOld && settings.Get("wait_for_async_insert") != "1":
		// The user's profile does not wait, and the insert is lost after the answer.
	case strings.HasPrefix(statement, "CREATE TABLE IF NOT EXISTS suodi_clicks (day Date, at DateTime, domain String, `platform` String"):
	case strings.HasPrefix(statement, "SELECT day, max(block) FROM suodi_clicks"):
		if w.last != "" {
			answer = day.String() + "\t" + w.last + "\n"
		}
	case statement == "INSERT INTO suodi_clicks FORMAT TabSeparated":
		for line := range strings.Lines(string(body)) {
			cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
			w.last = cells[len(cells)-2]
			w.rows[strings.Join(cells[len(cells)-2:], " ")] = strings.Join(cells[:len(cells)-2], " ")
		}
		if w.fails {
			status = http.StatusServiceUnavailable
		}
	case strings.Contains(statement, "now()"):
		status, answer = http.StatusBadRequest, "Replicated tables take only deterministic functions in mutations"
	case strings.HasPrefix(statement, "ALTER TABLE suodi_clicks DELETE WHERE day = '"+day.String()+"' AND block > '") &&
		strings.HasSuffix(statement, fmt.Sprintf("' AND at > toDateTime(%d)", time.Now().Add(-48*time.Hour).Unix())):
		blocks := strings.Split(statement, "'")
		maps.DeleteFunc(w.rows, func(place, _ string) bool {
			block, _, _ := strings.Cut(place, " ")
			return block > blocks[3] && block <= blocks[5]
		})
	default:
		status, answer = http.StatusBadRequest, "Syntax error: "+statement
	}
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(answer))}, nil
}

const day clicks.Day = 20_000

// Every click arrives once, also when the server fails after it has stored some, when another node goes on, and when
// edges send clicks again to a state that was restored.
func TestCopier(t *testing.T) {
	t.Parallel()
	testCopier(t, &warehouse{rows: map[string]string{}})
}

func TestCopierWithOldServer(t *testing.T) {
	t.Parallel()
	testCopier(t, &warehouse{rows: map[string]string{}, isOld: true})
}

func testCopier(t *testing.T, server *warehouse) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		cluster := statetest.New(t)
		writer, spool, at := &clicks.RowWriter{}, clicks.NewSpool(), uint64(0)
		click := func(slug string) {
			texts := [clicks.RowTables]uint32{writer.Number(clicks.LinkTable, []byte(statetest.Domain+"\x00"+slug)), writer.Number(clicks.ClientTable, []byte("wechat\x00ios")), writer.Number(clicks.PlaceTable, []byte("DE"))}
			writer.Add(&clicks.Row{Minute: 61, Visitor: 7, Texts: texts})
			block := writer.AppendBlock(nil)
			cluster.Do(&statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: &statepb.AddClicks{
				Rows:   []*statepb.ClickRows{{Day: uint32(day), Spool: spool[:], Block: block}},
				Spools: []*statepb.ClickProgress{{Spool: spool[:], From: &feedpb.ClickPosition{From: at}, To: &feedpb.ClickPosition{From: at + 1}}},
			}}})
			at++
		}
		run := func() {
			copier := &clickhouse.Copier{
				URL: "http://suodi:secret@warehouse.example:8123/?database=links", Client: &http.Client{Transport: server}, Leads: func() bool { return true }, ReadLocal: cluster.ReadLocal, Logger: slog.New(slog.DiscardHandler),
				Zones: func(raftstore.Reader) (func(link.Domain) *time.Location, error) {
					return func(link.Domain) *time.Location { return time.UTC }, nil
				},
			}
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			copier.Run(ctx)
		}
		click("a")
		click("a\tb")
		server.fails = true
		run()
		server.fails = false
		run()
		click("c")
		run()
		slugs := ""
		for _, row := range server.rows {
			if !strings.HasPrefix(row, "2024-10-04 1728003660 "+statetest.Domain+" wechat ios   DE ") {
				t.Errorf("row %s", row)
			}
			slugs += strings.Fields(row)[7]
		}
		if len(server.rows) != 3 || len(slugs) != len(`aca\tb`) {
			t.Errorf("%d rows of %s", len(server.rows), slugs)
		}
		cluster, writer, at = statetest.New(t), &clicks.RowWriter{}, 0
		for i := range 10 { // revisions only rise
			cluster.AddLink(strconv.Itoa(i), "https://example.org/")
		}
		for _, slug := range []string{"a", "a", "b", "c"} {
			click(slug)
			run()
		}
		if len(server.rows) != 4 {
			t.Errorf("%d rows after a restore", len(server.rows))
		}
	})
}
