package api_test

import (
	"bytes"
	"image"
	"image/draw"
	"image/png"
	"strings"
	"testing"

	"suodi/control/lib/qr"
)

// codes returns a picture with the codes of texts side by side.
func codes(t *testing.T, texts ...string) string {
	t.Helper()
	const side = 300
	m := image.NewGray(image.Rect(0, 0, side*max(1, len(texts)), side))
	draw.Draw(m, m.Rect, image.White, image.Point{}, draw.Src)
	for i, text := range texts {
		code, err := qr.Encode(text, qr.Options{Size: side})
		if err != nil {
			t.Fatal(err)
		}
		draw.Draw(m, image.Rect(i*side, 0, (i+1)*side, side), code.Image(), image.Point{}, draw.Src)
	}
	var b bytes.Buffer
	if err := png.Encode(&b, m); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// A signed link can replace the code of one group of a live code, and nothing else, and can undo
// that.
func TestLiveCodes(t *testing.T) {
	t.Parallel()
	n := open(t)
	const wechat = "https://weixin.qq.com/g/"
	n.do("POST", "/v1/live-codes", `{"slug":"f","title":"Members","slots":[{"name":"g 1","url":"`+wechat+`1","size":200},{"name":"g 2","size":200}],"fallback":{"url":"https://example.org/full"}}`).
		want(201).is("https://go.example.com/f", "short_url").is("1", "slots", 0, "id").is("open", "slots", 0, "state").is("waiting", "slots", 1, "state").is("true", "slots", 1, "due")
	n.do("GET", "/v1/links/go.example.com/f", "").want(200).is("live", "kind").is("https://example.org/full", "url")
	n.do("GET", "/v1/live-codes", "").want(200).is("f", "live_codes", 0, "slug")
	// Without an address for when no group is open, visitors are told so.
	n.do("POST", "/v1/live-codes", `{"slug":"alone","slots":[{"name":"g"}],"fallback":{"url":""}}`).want(201)
	n.do("PATCH", "/v1/links/go.example.com/alone", `{"title":"Alone"}`).want(200).is("https://go.example.com/", "url")
	n.do("POST", "/v1/links", `{"url":"https://go.example.com/"}`).problem(422, "own domains")
	n.do("DELETE", "/v1/links/go.example.com/alone", "").want(204)
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"plain"}`).want(201)
	n.do("GET", "/v1/live-codes/go.example.com/plain", "").problem(404, "an ordinary link")
	n.do("GET", "/v1/live-codes/go.example.com/f/slots/9", "").problem(404, "group 9")

	const path = "/v1/live-codes/go.example.com/f/slots/2"
	token, _ := n.do("POST", path+"/link", "").want(200).get("token").(string)
	signed := []string{"Authorization", "Bearer " + token}
	n.do("GET", path, "", signed...).want(200).is("g 2", "slot", "name")
	n.do("GET", "/v1/live-codes/go.example.com/f/slots/1", "", signed...).problem(403, "another group")
	n.do("GET", "/v1/links", "", signed...).problem(403, "can only be used to replace")
	n.do("PATCH", "/v1/links/go.example.com/f", `{"title":"x"}`, signed...).problem(403, "can only be used to replace")
	n.do("GET", path, "", "Authorization", "Bearer "+token[:len(token)-2]).problem(401, "expired")

	picture := append([]string{"Content-Type", "image/png"}, signed...)
	for what, test := range map[string]struct{ query, body, want string }{
		"no code":          {"", codes(t), "no-code"},
		"two codes":        {"", codes(t, wechat+"2", wechat+"3"), "several-codes"},
		"our own domain":   {"", codes(t, "https://go.example.com/f"), "own-domain"},
		"another's code":   {"", codes(t, wechat+"1"), "other-group"},
		"a text":           {"", codes(t, "hello"), "no-group"},
		"an old picture":   {"?made=1700000000", codes(t, wechat+"2"), "ended"},
		"no picture":       {"", "GIF89b", "no-picture"},
		"too large a file": {"", codes(t, wechat+"2") + strings.Repeat("x", 5<<20), "too-large"},
	} {
		if got := n.do("POST", path+"/read"+test.query, test.body, picture...).problem(422); !strings.Contains(string(got.body), test.want) {
			t.Errorf("%s: %s", what, got.body)
		}
	}
	n.do("POST", path+"/read", codes(t, wechat+"2")+strings.Repeat("x", 5<<20), append([]string{"Accept-Language", "zh-CN"}, picture...)...).problem(422, "图片太大")
	n.do("POST", path+"/read", codes(t, wechat+"2"), picture...).want(200).is(wechat+"2", "url").is("true", "wechat").is(nil, "used_by")

	// The code of another live code's group may be meant, but is likely to be a mistake.
	n.do("POST", "/v1/live-codes", `{"slug":"west","title":"West","slots":[{"name":"one","url":"`+wechat+`west"}]}`).want(201)
	n.do("POST", path+"/read", codes(t, wechat+"west"), picture...).want(200).is("", "used_by")
	n.do("POST", path+"/read", codes(t, wechat+"west"), "Content-Type", "image/png").want(200).is("West one", "used_by")
	n.do("PUT", "/v1/spaces/east", `{}`).want(200)
	n.do("PATCH", "/v1/links/go.example.com/f", `{"space":"east"}`).want(200)
	n.invite("Lin", `"role":"member","space":"east"`).do("POST", path+"/read", codes(t, wechat+"west"), "Content-Type", "image/png").want(200).is("", "used_by")

	n.do("PUT", path+"/code", `{"codes":[{"url":"`+wechat+`2","ends":"2020-01-01T00:00:00Z"}]}`, signed...).problem(422, "ends")
	n.do("PUT", path+"/code", `{"codes":[{"url":"`+wechat+`2"}],"members":200}`, signed...).problem(422, "members")
	put := n.do("PUT", path+"/code", `{"codes":[{"url":"`+wechat+`2"},{"url":"`+wechat+`3"}],"members":86}`, signed...).want(200).
		is(wechat+"2", "slot", "url").is("114", "slot", "left").is("86", "slot", "members").is("open", "slot", "state").
		is("false", "slot", "current").is("true", "open") // because the group before it has places left
	ends := put.get("slot", "ends")
	n.do("GET", "/v1/live-codes/go.example.com/f", "").want(200).is("g 3", "slots", 2, "name").is("200", "slots", 2, "left")
	n.do("GET", "/v1/links/go.example.com/f/history", "").want(200).is("signed-link-2", "versions", 0, "by")
	n.do("POST", path+"/read", codes(t, wechat+"2"), picture...).want(200).is("true", "same").is(ends, "ends") // saving the picture again does not extend the code

	n.do("PATCH", path, `{"paused":true}`, signed...).problem(403, "can only be used to replace")
	defer func() { // renewing revokes all signed links, which the audit log records
		n.do("POST", "/v1/live-links/renew", "").want(204)
		n.do("GET", path, "", signed...).problem(401, "expired")
		n.do("GET", "/v1/audit?limit=1", "").want(200).is("all that were sent have ended", "records", 0, "entities", 0, "summary")
	}()
	n.do("POST", path+"/undo", "", append([]string{"If-Match", put.etag()}, signed...)...).want(200).is("waiting", "slot", "state")
	n.do("POST", path+"/undo", "", append([]string{"If-Match", "*"}, signed...)...).problem(422, "ETag")
	renamed := n.do("PATCH", "/v1/links/go.example.com/f", `{"title":"Everybody"}`).want(200)
	n.do("POST", path+"/undo", "", append([]string{"If-Match", renamed.etag()}, signed...)...).problem(409, "somebody else")

	// Replacing the code of a full group requires the number of members, or that it is another group.
	const full = "/v1/live-codes/go.example.com/f/slots/1"
	n.do("PATCH", full, `{"members":200}`).want(200).is("full", "slot", "state").is("0", "slot", "left").is("true", "slot", "few").is("false", "slot", "current")
	n.do("PUT", full+"/code", `{"codes":[{"url":"`+wechat+`4"}]}`).problem(422, "members")
	n.do("PUT", full+"/code", `{"codes":[{"url":"`+wechat+`4"},{"url":"`+wechat+`5"},{"url":"`+wechat+`7"}],"another":true}`).want(200).is("open", "slot", "state").is("200", "slot", "left").is("true", "slot", "current")
	n.do("GET", "/v1/live-codes/go.example.com/f", "").want(200).is("200", "slots", 1, "left")
	n.do("PATCH", full, `{"size":0,"members":350}`).want(200).is("open", "slot", "state")
	n.do("PUT", full+"/code", `{"codes":[{"url":"`+wechat+`6"}],"members":351}`).want(200).is("open", "slot", "state")
	n.do("DELETE", "/v1/live-codes/go.example.com/f/slots/3", "").problem(404, "group 3") // ids are not reused
	n.do("DELETE", "/v1/live-codes/go.example.com/f/slots/4", "").want(200).is("2", "slots", 1, "id")

	// A change that omits ids and counts does not reset them.
	since := n.do("GET", full, "").want(200).get("slot", "since")
	n.do("PATCH", "/v1/links/go.example.com/f", `{"live":{"slots":[{"name":"new"},{"name":"g 1","size":150}]}}`).want(200).
		is("1", "live", "slots", 1, "id").is(since.(string), "live", "slots", 1, "since")
	n.do("PATCH", "/v1/links/go.example.com/f", `{"live":null}`).want(200).is("redirect", "kind")
}

// Several codes are assigned to the groups that wait for one, and then to new ones like the first.
func TestSeveralCodes(t *testing.T) {
	t.Parallel()
	n := open(t)
	const code = "https://weixin.qq.com/g/"
	n.do("POST", "/v1/live-codes", `{"slug":"a","slots":[{"name":"one"},{"name":"north","topic":"North"},{"name":"later","paused":true},{"name":"two"},{"name":"has one","url":"`+code+`0"}],`+liveURL+`}`).want(201)
	n.do("PUT", "/v1/live-codes/go.example.com/a/slots/1/code", `{"codes":[{"url":"`+code+`1"},{"url":"`+code+`2"},{"url":"`+code+`3"}]}`).want(200)
	got := n.do("GET", "/v1/live-codes/go.example.com/a", "").want(200)
	for i, want := range [][2]string{{"one", code + "1"}, {"north", ""}, {"later", ""}, {"two", code + "2"}, {"one 2", code + "3"}, {"has one", code + "0"}} {
		if got.is(want[0], "slots", i, "name"); want[1] != "" {
			got.is(want[1], "slots", i, "url")
		}
	}
	n.do("POST", "/v1/live-codes", `{"slug":"b","slots":[{"name":"Anna","daily":30}],`+liveURL+`}`).want(201)
	n.do("PUT", "/v1/live-codes/go.example.com/b/slots/1/code", `{"codes":[{"url":"https://u.wechat.com/anna"},{"url":"https://u.wechat.com/ben"}]}`).want(200)
	n.do("GET", "/v1/live-codes/go.example.com/b", "").want(200).is("30", "slots", 1, "daily")
}

// Requests for a missing group fail with 404, with an idempotency key as well.
func TestMissingGroup(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"a","slots":[{"name":"a"}],`+liveURL+`}`).want(201)
	for range 2 {
		n.do("DELETE", "/v1/live-codes/go.example.com/a/slots/9", "", "Idempotency-Key", "k").problem(404, "group 9")
		n.do("DELETE", "/v1/live-codes/go.example.com/b/slots/9", "", "Idempotency-Key", "l").problem(404)
	}
}
