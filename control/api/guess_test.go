package api_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Guessing the password of an account slows down from wherever it is tried, but its owner gets in at once, also at
// a new address, and others do not notice.
func TestGuessedPasswords(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		const right = `"password":"correct horse battery"}`
		anna := n.invite("Anna", `"role":"editor"`)
		n.invite("Li", `"role":"editor"`)
		n.do("PUT", "/v1/users/new@example.com", `{"name":"New","roles":[{"role":"viewer"}]}`).want(200) // never signed in here
		for _, name := range []string{"anna", "new"} {
			n.admin.Guess(n.do("GET", "/v1/users/"+name, "").want(200).get("id").(string))
		}
		n.as("").do("POST", "/v1/sessions", `{"user":"new",`+right).problem(401, "wrong")
		a := n.as("").do("POST", "/v1/sessions", `{"user":"new",`+right).problem(429, "too many wrong passwords")
		if a.header.Get("Retry-After") == "" {
			t.Error("the answer does not say when to try again")
		}
		n.as("").do("POST", "/v1/sessions", `{"user":"anna",`+right).want(201)
		n.as("").do("POST", "/v1/sessions", `{"user":"li",`+right).want(201)
		anna.do("GET", "/v1/me", "").want(200)
	})
}

// Wrong passwords for a name from one address come down to one a minute, even if they arrive slowly.
func TestGuessedPasswordRate(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		guess := func(i int) *answer {
			return n.as("").do("POST", "/v1/sessions", fmt.Sprintf(`{"user":"zoe","password":"tulip-%d"}`, i))
		}
		for i := range 20 {
			guess(i).want(401)
			time.Sleep(time.Second)
		}
		guess(20).problem(429, "too many wrong passwords")
		time.Sleep(time.Minute)
		guess(21).want(401)
		guess(22).want(429)
	})
}

// An address that has guessed too often learns nothing more about a page, not even once the node knows the right
// password. It still opens other pages.
func TestGuessedPagePassword(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		share := func() (read func(password string) *answer) {
			made := n.do("POST", "/v1/shares", `{"tag":"spring","password":"tulip-40"}`).want(201)
			_, key, _ := strings.Cut(fmt.Sprint(made.get("url")), "#")
			return func(password string) *answer {
				return n.as("").do("POST", "/v1/shares/read", `{"key":"`+key+`","password":"`+password+`"}`)
			}
		}
		guessed, other := share(), share()
		for range 12 { // Right passwords are not counted.
			guessed("tulip-40").want(200)
		}
		for i := range 10 {
			guessed(fmt.Sprint("tulip-", i)).want(401)
		}
		guessed("tulip-39").problem(429, "too many passwords")
		guessed("tulip-40").problem(429, "too many passwords")
		other("tulip-40").want(200)
		time.Sleep(6*time.Minute + time.Second)
		guessed("tulip-40").want(200)
	})
}
