package e2e_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"suodi/control/lib/await"
)

// importKilled sends only the beginning of an import and kills the control plane.
func (c *cluster) importKilled(id, begin string) {
	c.t.Helper()
	more, file := io.Pipe()
	request, err := http.NewRequestWithContext(c.t.Context(), http.MethodPost, c.api+"/v1/imports?id="+id, more)
	must(c.t, err)
	request.Header.Set("Authorization", "Bearer "+token)
	ended := make(chan error, 1)
	go func() {
		response, err := client.Do(request)
		if err == nil {
			err = response.Body.Close()
		}
		ended <- err
	}()
	_, err = io.WriteString(file, begin)
	must(c.t, err)
	await.Until(c.t, "some links are created", func() bool {
		var job struct{ Created int }
		return c.call(http.MethodGet, "/v1/imports/"+id, nil, &job).status == http.StatusOK && job.Created > 0
	})
	c.control.kill()
	must(c.t, file.Close())
	if <-ended == nil {
		c.t.Error("half of an import was answered")
	}
	c.startControl()
}

// TestClusterEditKilled kills the control plane during an import and during a bulk edit: both are listed
// as stopped, repeating them completes them, and the whole edit can be undone.
func TestClusterEditKilled(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	const links = 600
	long := strings.Repeat("x", 7<<10) // so long that a log entry has about 35 of them
	var file strings.Builder
	for i := range links {
		fmt.Fprintf(&file, "{\"slug\":\"e%d\",\"url\":\"https://www.example.org/%d/%s\"}\n", i, i, long)
	}
	c.importKilled("import-that-is-cut-short", file.String()[:file.Len()/2])
	var begun, whole struct {
		Status, Reason     string
		Created, Unchanged int
	}
	c.want(http.StatusOK, c.call(http.MethodGet, "/v1/imports/import-that-is-cut-short", nil, &begun))
	c.want(http.StatusOK, c.call(http.MethodPost, "/v1/imports", source{"application/x-ndjson", file.String()}, &whole))
	if begun.Status != "stopped" || !strings.Contains(begun.Reason, "interrupted") || whole.Unchanged < begun.Created || whole.Created+whole.Unchanged != links {
		t.Errorf("an import whose node was killed is listed as %+v, the repeated one as %+v", begun, whole)
	}
	type edit struct {
		ID, Status, Reason string
		Changed, Unchanged int
	}
	const id = "edit-that-is-cut-short"
	pause := fields{"all": true, "set": fields{"state": "paused"}}
	c.control.kill()
	c.startControl("SUODI_FAILPOINTS=append log=kill@12") // a few entries precede the edit's 17
	if r := c.call(http.MethodPost, "/v1/edits?id="+id, pause, nil); r.err == nil {
		t.Fatalf("the edit was done before the control plane was killed: %s", r.body)
	}
	c.control.exit()
	c.startControl()
	var cut, rest, back edit
	c.want(http.StatusOK, c.call(http.MethodGet, "/v1/edits/"+id, nil, &cut))
	if cut.Status != "stopped" || !strings.Contains(cut.Reason, "interrupted") || cut.Changed == 0 || cut.Changed == links {
		t.Errorf("an edit whose node was killed is listed as %+v", cut)
	}
	c.want(http.StatusOK, c.call(http.MethodPost, "/v1/edits", pause, &rest))
	if rest.Status != "done" || rest.Changed+cut.Changed != links || rest.Unchanged != cut.Changed {
		t.Errorf("the first edit is %+v, the repeated one %+v", cut, rest)
	}
	for _, job := range []edit{rest, cut} {
		c.want(http.StatusOK, c.call(http.MethodPost, "/v1/edits/"+job.ID+"/undo", nil, &back))
		if back.Changed != job.Changed {
			t.Errorf("undoing %+v gave %+v", job, back)
		}
	}
}
