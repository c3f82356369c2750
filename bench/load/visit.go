package load

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// resting is the pause of a connection after a failure.
const resting = 10 * time.Millisecond

// requests builds requests and checks answers. It is not safe for concurrent use.
type requests struct {
	config *Config
	random *rand.Rand
	picker *picker
	tails  [][]byte // the request after the path, by agent
	want   []byte   // scratch
}

func newRequests(config *Config, worker int) *requests {
	random := rand.New(rand.NewPCG(config.Seed, uint64(worker)))
	r := &requests{config: config, random: random}
	if config.Replay != nil {
		return r
	}
	r.picker = newPicker(config.Links, random)
	for _, agent := range config.Agents.Names() {
		r.tails = append(r.tails, r.appendTail(nil, config.Host, "User-Agent: "+agent))
	}
	return r
}

var browserHeaders = []string{
	"Accept: text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8",
	"Accept-Encoding: gzip, deflate",
	"Accept-Language: zh-CN,zh;q=0.9,en;q=0.8",
}

// appendTail appends all of a request that follows its target.
func (r *requests) appendTail(dst []byte, host string, own ...string) []byte {
	isReplaced := func(line string) bool {
		return slices.ContainsFunc(r.config.Headers, func(given string) bool {
			return strings.EqualFold(headerName(given), headerName(line))
		})
	}
	lines := slices.DeleteFunc(slices.Concat([]string{"Host: " + host}, own, browserHeaders), isReplaced)
	return fmt.Appendf(dst, " HTTP/1.1\r\n%s\r\n\r\n", strings.Join(append(lines, r.config.Headers...), "\r\n"))
}

func headerName(line string) string {
	name, _, _ := strings.Cut(line, ":")
	return name
}

// isWrongAnswer reports whether a class of failures is of visits that were answered.
func isWrongAnswer(class string) bool {
	return class == failStatus || class == failLocation || strings.HasPrefix(class, failDiffers)
}

// next draws a link and an agent and appends the request to dst.
func (r *requests) next(dst []byte) (link uint64, request []byte) {
	link = r.picker.pick()
	dst = append(dst, "GET "...)
	dst = r.config.Links.appendPath(dst, link)
	return link, append(dst, r.tails[r.config.Agents.pick(r.random)]...)
}

// judge returns the class of failure of an answer's head; "" when it is right.
func (r *requests) judge(a *answer, link uint64) (class string) {
	if r.config.Replay != nil {
		return r.judgeLogged(a, link)
	}
	if !slices.Contains(r.config.Statuses, a.status) {
		return failStatus
	}
	if a.status < 300 || a.status > 399 {
		return ""
	}
	r.want = r.config.Links.appendLocation(r.want[:0], link)
	if len(a.location) == 0 || !bytes.HasPrefix(a.location, r.want) {
		return failLocation
	}
	return ""
}

// wrong describes an answer for which judge returned a class.
func (r *requests) wrong(class string, a *answer, link uint64) string {
	if r.config.Replay != nil {
		return fmt.Sprintf("%q", r.config.Replay.visits[link].target)
	}
	path := r.config.Links.appendPath(nil, link)
	if class == failLocation {
		return fmt.Sprintf("%s redirects to %q, expected %q", path, a.location, r.config.Links.appendLocation(nil, link))
	}
	return fmt.Sprintf("%s returned status %d", path, a.status)
}
