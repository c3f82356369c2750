package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	netmail "net/mail"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/lib/dial"
	"suodi/control/lib/mail"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// forgottenLife is how long a link for a forgotten password is valid.
	forgottenLife = time.Hour
	// forgottenEvery is how long somebody has to wait for another: strangers can ask for it, too.
	forgottenEvery = 10 * time.Minute
	// maxLetters is how many messages may wait to be sent.
	maxLetters = 100
)

// MailFields say how mail is sent.
type MailFields struct {
	Host     string `json:"host" maxLength:"253" doc:"Name of the SMTP server; empty: no mail is sent."`
	Port     uint32 `json:"port,omitempty" maximum:"65535" doc:"Default: 587 with starttls, 465 with tls, 25 without encryption."`
	Security string `json:"security,omitempty" enum:"starttls,tls,none" doc:"How the connection is encrypted; default: starttls."`
	User     string `json:"user,omitempty" maxLength:"320" doc:"User name for the server; empty: the server requires no password."`
	From     string `json:"from,omitempty" maxLength:"320" doc:"Sender, such as Suodi <links@example.com>."`
}

type mailBody struct {
	MailFields
	HasPassword bool          `json:"has_password"`
	Revision    link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
}

type putMailInput struct {
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the settings' current ETag."`
	Body    struct {
		MailFields
		Password *string `json:"password,omitempty" maxLength:"1000" doc:"If left out, the current one is kept; empty: none."`
	}
	RawBody []byte
}

type testMailInput struct {
	Body struct {
		To string `json:"to" maxLength:"254" doc:"E-mail address to send the message to."`
	}
}

type forgottenInput struct {
	Body struct {
		User string `json:"user" minLength:"1" maxLength:"800" doc:"Name or e-mail address."`
	}
}

func (s *Service) registerMail(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"get-mail", "GET /v1/mail", "mail",
		"Show how mail is sent",
	), s.getMail)
	endpoint.Register(to, endpoint.Operation(
		"put-mail", "PUT /v1/mail", "mail",
		"Set the server that mail is sent through",
	), s.putMail)
	test := endpoint.Operation(
		"test-mail", "POST /v1/mail/test", "mail",
		"Send a message to test the settings",
	)
	test.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, test, func(ctx context.Context, in *testMailInput) (*struct{}, error) {
		chinese := endpoint.CallerOf(ctx).ReadsChinese()
		return nil, s.SendMail(ctx, in.Body.To, pick(chinese, "Suodi can send mail", "缩地可以发邮件了"), pick(chinese, "If you can read this message, the mail settings work.", "收到这封邮件，说明设置正确。"))
	})
	forgotten := endpoint.Operation(
		"forget-password", "POST /v1/sessions/forgotten", "sessions",
		"Send a password-reset link",
	)
	forgotten.Description = "The link works only once, and expires after an hour. The response is the same whether or not the user exists."
	forgotten.DefaultStatus = http.StatusAccepted
	endpoint.Register(to, forgotten, s.forgotPassword)
}

func (s *Service) getMail(ctx context.Context, _ *struct{}) (out *endpoint.Output[mailBody], err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		m, at, err := state.Mail(r)
		out = endpoint.Answer(endpoint.Found(at), mailBody{MailFields{m.GetHost(), m.GetPort(), m.GetSecurity(), m.GetUser(), m.GetFrom()}, len(m.GetPassword()) > 0, at})
		return err
	})
	return out, err
}

func (s *Service) putMail(ctx context.Context, in *putMailInput) (*endpoint.Output[mailBody], error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	f := &in.Body
	f.Security = cmp.Or(f.Security, mail.StartTLS)
	f.Port = cmp.Or(f.Port, map[string]uint32{mail.StartTLS: 587, mail.TLS: 465, mail.None: 25}[f.Security])
	if f.Host != "" {
		if strings.ContainsAny(f.Host, ":/@ ") {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "host", f.Host, "is not a server name like smtp.example.com")
		}
		if _, err := netmail.ParseAddress(f.From); err != nil {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "from", f.From, "is not an address like Suodi <links@example.com>")
		}
	}
	old, err := s.getMail(ctx, nil)
	if err != nil {
		return nil, err
	}
	if f.Password == nil && old.Body.HasPassword && f.Host != "" && (f.Host != old.Body.Host || f.Security != old.Body.Security) {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "password", "", "was saved for the previous address; enter the one for the new address")
	}
	m := &statepb.Mail{Name: state.MailName, Host: f.Host, Port: f.Port, Security: f.Security, User: f.User, From: f.From}
	if f.Password != nil {
		if m.Password, err = s.seal(ctx, state.MailName, *f.Password); err != nil {
			return nil, err
		}
	}
	_, w, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/mail", in.IfMatch, string(in.RawBody)), &statepb.Operation{
		Operation: &statepb.Operation_PutMail{PutMail: &statepb.PutMail{Mail: m, Expected: expected, KeepPassword: f.Password == nil}},
	})
	if err != nil {
		return nil, err
	}
	out, err := s.getMail(ctx, nil)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(w, out.Body), nil
}

// mailServer returns the server that mail is sent through, or a problem when there is none.
func (s *Service) mailServer(ctx context.Context) (m *statepb.Mail, err error) {
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		m, _, err = state.Mail(r)
		return err
	})
	if err == nil && m.GetHost() == "" {
		err = endpoint.Problem(http.StatusConflict, "no mail server is configured; an owner can add one in the settings")
	}
	return m, err
}

// SendMail sends somebody a message.
func (s *Service) SendMail(ctx context.Context, to, subject, text string) error {
	m, err := s.mailServer(ctx)
	if err != nil {
		return err
	}
	password, err := s.unseal(ctx, state.MailName, m.GetPassword())
	if err != nil {
		return err
	}
	server := &mail.Server{Host: m.GetHost(), Port: int(m.GetPort()), Security: m.GetSecurity(), User: m.GetUser(), Password: password, From: m.GetFrom(), Dial: s.services.DialContext}
	err = server.Send(ctx, mail.Message{To: to, Subject: subject, Text: text})
	switch {
	case errors.Is(err, dial.ErrForbidden):
		return endpoint.Problem(http.StatusBadGateway, "the mail server is not on the public internet; start the nodes with --private-services yes to allow it")
	case err != nil:
		s.Log(ctx).Warn("mail was not sent", "error", err)
		return endpoint.Problem(http.StatusBadGateway, fmt.Sprintf("the mail server did not accept the message: %v", err))
	}
	return nil
}

func pick(chinese bool, english, other string) string {
	if chinese {
		return other
	}
	return english
}

// mailInvitation sends an invitation to the address that it is for.
func (s *Service) mailInvitation(ctx context.Context, i *statepb.Invitation, url string) error {
	c := endpoint.CallerOf(ctx)
	name := cmp.Or(c.User().GetName(), "Suodi")
	return s.SendMail(ctx, i.GetAddress(),
		fmt.Sprintf(pick(c.ReadsChinese(), "%s has invited you to create short links", "%s 邀请您一起做短链"), mail.Name(name)),
		fmt.Sprintf(pick(c.ReadsChinese(), "%s has invited you to create short links together.\n\nOpen this link to sign in. It works only once, and expires within a week:\n\n%s\n\nIf you do not know who that is, ignore this message.\n",
			"%s 邀请您一起做短链。\n\n打开这个链接即可登录，只能用一次，一周内有效：\n\n%s\n\n如果不认识对方，请忽略这封邮件。\n"), mail.Name(name), url))
}

func (s *Service) forgotPassword(ctx context.Context, in *forgottenInput) (*struct{}, error) {
	if err := s.onlyProvided(ctx); err != nil {
		return nil, err
	}
	if _, err := s.mailServer(ctx); err != nil {
		return nil, err
	}
	c := endpoint.CallerOf(ctx)
	if err := s.LimitGuest(c); err != nil {
		return nil, err // nobody fills the queue for all others
	}
	asked := s.Now()
	// Whether there is such a user must not be told by the answer, nor by how long it takes.
	select {
	case s.letters <- func(ctx context.Context) error {
		return s.mailForgotten(endpoint.WithCaller(ctx, c), in.Body.User, asked)
	}:
		return nil, nil
	default:
		return nil, signin.ErrBusy
	}
}

// mailForgotten sends a user who has an address a link to choose a new password.
func (s *Service) mailForgotten(ctx context.Context, name string, asked time.Time) error {
	c, now := endpoint.CallerOf(ctx), time.Now()
	var u *state.User
	var recent bool
	if err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		if u, err = state.FindUser(r, name); err != nil || u == nil {
			return err
		}
		all, err := state.Invitations(r)
		recent = slices.ContainsFunc(all, func(i *statepb.Invitation) bool {
			return i.GetUser() == u.GetId() && i.GetAddress() != "" && now.Sub(time.Unix(0, i.GetCreatedAt())) < forgottenEvery
		})
		return err
	}); err != nil || u == nil || u.GetLeftAt() != 0 || u.GetAddress() == "" || recent {
		return err
	}
	if u.GetUpdatedBy() == u.GetId() && u.GetUpdatedAt() > asked.UnixNano() {
		return nil // they got in while the request waited, for example with the link of an earlier one
	}
	code := auth.NewToken()
	i := &statepb.Invitation{Hash: auth.Hash(code), User: u.GetId(), Name: u.GetName(), Address: u.GetAddress(), ExpiresAt: now.Add(forgottenLife).UnixNano()}
	i.Id = auth.ID(i.GetHash())
	c = c.Named(u.GetId())
	if err := s.proposeSessions(endpoint.WithCaller(ctx, c), &statepb.Operation{Operation: &statepb.Operation_PutInvitation{PutInvitation: &statepb.PutInvitation{Invitation: i}}}); err != nil {
		return err
	}
	// A change that came just before the link was stored has not ended it, so the link is not sent.
	stored, err := s.findUser(ctx, u.GetId())
	if err != nil || stored.GetAddress() != u.GetAddress() {
		return err
	}
	inChinese := u.GetLanguage() == "zh" || u.GetLanguage() == "" && c.ReadsChinese()
	return s.SendMail(ctx, u.GetAddress(), pick(inChinese, "Choose a new password", "设一个新密码"),
		fmt.Sprintf(pick(inChinese, "Somebody, most likely you, has asked to reset the password for %s.\n\nOpen this link to choose a new one. It works only once, and expires within an hour:\n\n%s\n\nIf it was not you, ignore this message. Your password will not change.\n",
			"有人（多半是您自己）忘了 %s 的密码。\n\n打开这个链接设一个新密码，只能用一次，一小时内有效：\n\n%s\n\n如果不是您本人，不用理会，原来的密码不变。\n"), mail.Name(u.GetName()), s.ConsoleURL+"/join#"+code))
}

// SendLetters sends what waits until ctx ends.
func (s *Service) SendLetters(ctx context.Context) {
	for {
		select {
		case send := <-s.letters:
			if err := send(ctx); err != nil && ctx.Err() == nil {
				s.Logger.Warn("cannot send password-reset link", "error", err)
			}
		case <-ctx.Done():
			return
		}
	}
}
