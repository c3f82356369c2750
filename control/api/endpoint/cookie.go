package endpoint

import (
	"net"
	"net/http"
	"strings"
	"time"
)

// Cookie describes the cookie that holds a browser's session. Scripts cannot read it, and
// browsers do not send it with requests from other sites.
type Cookie struct {
	Name   string
	secure bool // the browser may send it only over TLS
}

// cookieOf returns the cookie for the host and port of a request. Browsers share cookies between
// the ports of a host, so the name contains the port.
func cookieOf(r *http.Request) Cookie {
	c := Cookie{Name: "suodi_session", secure: r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https"}
	if _, port, err := net.SplitHostPort(r.Host); err == nil {
		c.Name += "_" + port
	}
	return c
}

// With returns the cookie with a value, for as long as life.
func (c Cookie) With(value string, life time.Duration) http.Cookie {
	return http.Cookie{
		Name: c.Name, Value: value, Path: "/", MaxAge: int(life / time.Second),
		HttpOnly: true, SameSite: http.SameSiteStrictMode, Secure: c.secure,
	}
}

// AttemptCookie returns the cookie that ties a provider's answer to the browser that asked for it.
func (c Caller) AttemptCookie() Cookie {
	return Cookie{strings.Replace(c.cookie.Name, "session", "attempt", 1), c.cookie.secure}
}

// NoticeCookie returns the cookie that tells the sign-in page why a provider's user was not let in.
func (c Caller) NoticeCookie() Cookie {
	return Cookie{strings.Replace(c.cookie.Name, "session", "notice", 1), c.cookie.secure}
}
