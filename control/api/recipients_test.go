package api_test

import (
	"fmt"
	"strings"
	"testing"

	"suodi/control/state"
	"suodi/raftstore"
)

// A campaign's report goes to its own recipients and to the webhooks that get all reports, and to nobody else.
func TestRecipients(t *testing.T) {
	t.Parallel()
	n := openAgency(t)
	for name, fields := range map[string]string{
		"all": `"events":["campaign.report"]`, "chat": `"events":["none"]`, "other": `"events":["none"]`,
		"elsewhere": `"domain":"b.example"`,
	} {
		n.do("PUT", "/v1/webhooks/"+name, `{"url":"https://hooks.example.com/","paused":true,`+fields+`}`).want(200)
	}
	const path = "/v1/campaigns/spring/recipients"
	n.editor.do("PUT", "/v1/campaigns/spring", `{"tag":"spring"}`).want(200)
	n.do("PUT", "/v1/campaigns/secret", `{"space":"b"}`).want(200)
	n.editor.do("GET", "/v1/campaigns/secret/recipients", "").problem(404, "no campaign")
	n.editor.do("PUT", "/v1/campaigns/secret/recipients", `{}`).problem(404, "no campaign")
	n.editor.do("PUT", path, `{"mail":["boss@example.com"]}`).problem(409, "no mail server")
	n.do("PUT", "/v1/mail", `{"host":"smtp.example.com","from":"links@example.com"}`).want(200)
	n.editor.do("PUT", path, `{"mail":["boss"]}`).problem(422, "not an e-mail address")
	n.editor.do("PUT", path, `{"webhooks":["elsewhere"]}`).problem(422, "can choose")
	n.editor.do("PUT", path, `{"mail":["boss@example.com","boss@example.com"],"webhooks":["chat"]}`).want(200)

	n.editor.do("PUT", "/v1/campaigns/spring", `{"tag":"spring","title":"Spring"}`).want(200)
	n.editor.do("GET", path, "").want(200).is("boss@example.com", "mail", 0).
		is(true, "choices", 0, "always").is("[chat]", "webhooks")
	n.editor.do("POST", "/v1/campaigns/spring/report", "").want(202)
	n.editor.do("POST", "/v1/campaigns/spring/report", "").problem(409, "less than a minute ago")
	n.do("POST", "/v1/campaigns/secret/report", "").want(202)
	for name, waiting := range map[string]int{"all": 2, "chat": 1, "other": 0, "elsewhere": 0} {
		n.do("GET", "/v1/webhooks/"+name, "").want(200).is(waiting, "waiting")
	}
	want := "[boss@example.com: Spring]"
	if got := fmt.Sprint(n.waitingReportMail()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	n.do("DELETE", "/v1/webhooks/chat", "").want(204)
	n.do("PUT", "/v1/webhooks/chat", `{"url":"https://hooks.example.com/new","events":["none"]}`).want(200)
	n.editor.do("GET", path, "").want(200).is("chat", "choices", 1, "name").is("[]", "webhooks")
}

// A report that still waits does not go to somebody who was removed, nor for a campaign that was deleted.
func TestWaitingReportsAreWithdrawn(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/mail", `{"host":"smtp.example.com","from":"links@example.com"}`).want(200)
	for name, event := range map[string]string{"all": "campaign.report", "chat": "none"} {
		body := `{"url":"https://hooks.example.com/","paused":true,"events":["` + event + `"]}`
		n.do("PUT", "/v1/webhooks/"+name, body).want(200)
	}
	for _, name := range []string{"spring", "autumn"} {
		path := "/v1/campaigns/" + name
		n.do("PUT", path, `{"tag":"`+name+`"}`).want(200)
		n.do("PUT", path+"/recipients", `{"mail":["a@example.com","b@example.com"],"webhooks":["chat"]}`).want(200)
		n.do("POST", path+"/report", "").want(202)
	}
	waiting := func(mail string, inChat int) {
		t.Helper()
		if got := fmt.Sprint(n.waitingReportMail()); got != mail {
			t.Errorf("got %s, want %s", got, mail)
		}
		n.do("GET", "/v1/webhooks/chat", "").want(200).is(inChat, "waiting")
		n.do("GET", "/v1/webhooks/all", "").want(200).is(2, "waiting")
	}
	n.do("PUT", "/v1/campaigns/spring/recipients", `{"mail":["b@example.com"]}`).want(200)
	waiting("[b@example.com: spring a@example.com: autumn b@example.com: autumn]", 1)
	n.do("DELETE", "/v1/campaigns/autumn", "").want(204)
	waiting("[b@example.com: spring]", 0)
}

// waitingReportMail returns the address and the beginning of each report that waits to be mailed.
func (n *node) waitingReportMail() (letters []string) {
	n.t.Helper()
	err := n.state.ReadLatest(n.t.Context(), func(r raftstore.Reader) error {
		mailbox, err := state.ReportMailbox(r)
		if err != nil {
			return err
		}
		waiting, err := state.WaitingEvents(r, mailbox, 0, 10)
		for _, one := range waiting {
			title, _, _ := strings.Cut(one.Event.GetLinks()[0].GetText(), ",")
			letters = append(letters, one.Event.GetMailTo()+": "+title)
		}
		return err
	})
	if err != nil {
		n.t.Fatal(err)
	}
	return letters
}
