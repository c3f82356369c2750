package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	netmail "net/mail"
	"strings"
	"sync"
	"time"

	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/lib/dial"
	"suodi/control/lib/mail"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// maxLetters is how many messages may wait to be sent.
	maxLetters = 100
	// maxMailConnections is how many of them are sent at once.
	maxMailConnections = 10
)

// ErrMailUnconfirmed is the problem for mail.ErrUnconfirmed.
var ErrMailUnconfirmed = endpoint.Problem(http.StatusBadGateway,
	"the mail server has received the whole message, but has not confirmed it; it has probably arrived")

// resetRequest says that somebody has asked for a password-reset link.
type resetRequest struct {
	caller endpoint.Caller
	user   string // a name or an address, as it was entered
	at     time.Time
}

// MailFields say how mail is sent.
type MailFields struct {
	Host     string `json:"host" maxLength:"253" doc:"Name of the SMTP server; empty: no mail is sent."`
	Port     uint32 `json:"port,omitempty" maximum:"65535" doc:"Default: 587 with starttls, 465 with tls, 25 without encryption."`
	Security string `json:"security,omitempty" enum:"starttls,tls,none" doc:"How the connection is encrypted; default: tls with port 465, otherwise starttls."`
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
		return nil, s.SendMail(ctx, account.TrialLetter(in.Body.To, endpoint.CallerOf(ctx).ReadsChinese()))
	})
	forgotten := endpoint.Operation(
		"forget-password", "POST /v1/sessions/forgotten", "sessions",
		"Send a password-reset link",
	)
	forgotten.Description = "The link works only once, and expires after an hour. The response is the same whether or not the user exists."
	forgotten.DefaultStatus = http.StatusAccepted
	endpoint.Register(to, forgotten, s.forgotPassword)
}

func (s *Service) getMail(ctx context.Context, _ *struct{}) (*endpoint.Output[mailBody], error) {
	body, err := endpoint.Latest(ctx, s.Core, showMail)
	return endpoint.Answer(endpoint.Found(body.Revision), body), err
}

func showMail(r raftstore.Reader) (mailBody, error) {
	settings, revision, err := state.Mail(r)
	fields := MailFields{
		Host:     settings.GetHost(),
		Port:     settings.GetPort(),
		Security: settings.GetSecurity(),
		User:     settings.GetUser(),
		From:     settings.GetFrom(),
	}
	return mailBody{MailFields: fields, HasPassword: len(settings.GetPassword()) > 0, Revision: revision}, err
}

// settings returns the fields as they are stored, with their defaults and without a password.
func (f MailFields) settings() (*statepb.Mail, error) {
	if f.Host != "" {
		if strings.ContainsAny(f.Host, ":/@ ") {
			return nil, endpoint.InvalidField("host", f.Host, "is not a server name like smtp.example.com")
		}
		if _, err := netmail.ParseAddress(f.From); err != nil {
			return nil, endpoint.InvalidField("from", f.From, "is not an address like Suodi <links@example.com>")
		}
	}
	security := cmp.Or(f.Security, mail.UsualSecurity(int(f.Port)))
	port := cmp.Or(f.Port, uint32(mail.UsualPort(security)))
	return &statepb.Mail{
		Name: state.MailName, Host: f.Host, Port: port, Security: security, User: f.User, From: f.From,
	}, nil
}

func (s *Service) putMail(ctx context.Context, in *putMailInput) (*endpoint.Output[mailBody], error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	settings, err := in.Body.settings()
	if err != nil {
		return nil, err
	}
	keepsPassword := in.Body.Password == nil
	if keepsPassword {
		err = s.checkKeptPassword(ctx, settings)
	} else {
		settings.Password, err = s.seal(ctx, state.MailName, *in.Body.Password)
	}
	if err != nil {
		return nil, err
	}
	put := &statepb.PutMail{Mail: settings, Expected: expected, KeepPassword: keepsPassword}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/mail", in.IfMatch, string(in.RawBody))
	_, result, err := s.Change(ctx, request, &statepb.Operation{Operation: &statepb.Operation_PutMail{PutMail: put}})
	if err != nil {
		return nil, err
	}
	body, err := endpoint.Latest(ctx, s.Core, showMail)
	return endpoint.Answer(result, body), err
}

// checkKeptPassword refuses to send a stored password to another server, or without the encryption that it had.
func (s *Service) checkKeptPassword(ctx context.Context, settings *statepb.Mail) error {
	old, err := endpoint.Latest(ctx, s.Core, showMail)
	losesEncryption := settings.GetSecurity() == mail.None && old.Security != mail.None
	isSameServer := settings.GetHost() == old.Host && !losesEncryption
	if err != nil || !old.HasPassword || settings.GetHost() == "" || isSameServer {
		return err
	}
	if settings.GetHost() == old.Host {
		return endpoint.InvalidField("password", "",
			"was saved for an encrypted connection; enter it again, or remove the user name")
	}
	return endpoint.InvalidField("password", "", "was saved for the previous address; enter the one for the new address")
}

// mailSettings returns how mail is sent, or a problem when it is not.
func mailSettings(r raftstore.Reader) (*statepb.Mail, error) {
	settings, _, err := state.Mail(r)
	if err == nil && settings.GetHost() == "" {
		err = endpoint.Problem(http.StatusConflict, "no mail server is configured; an owner can add one in the settings")
	}
	return settings, err
}

// SendMail sends a message through the operator's server.
func (s *Service) SendMail(ctx context.Context, message mail.Message) error {
	settings, err := endpoint.Local(ctx, s.Core, mailSettings)
	if err != nil {
		return err
	}
	password, err := s.unseal(ctx, state.MailName, settings.GetPassword())
	if err != nil {
		return err
	}
	server := &mail.Server{
		Host:     settings.GetHost(),
		Port:     int(settings.GetPort()),
		Security: settings.GetSecurity(),
		User:     settings.GetUser(),
		Password: password,
		From:     settings.GetFrom(),
		Dial:     s.services.DialContext,
	}
	err = server.Send(ctx, message)
	if err == nil {
		return nil
	}
	s.Log(ctx).Warn("mail was not sent", "error", err)
	return mailProblem(server, err)
}

// mailProblem says what an owner can do about an error of sending.
func mailProblem(server *mail.Server, err error) error {
	isMismatched := (server.Security == mail.TLS) != (mail.UsualSecurity(server.Port) == mail.TLS)
	switch {
	case errors.Is(err, dial.ErrForbidden):
		return endpoint.Problem(http.StatusBadGateway,
			"the mail server is not on the public internet; start the nodes with --private-services yes to allow it")
	case errors.Is(err, mail.ErrUnconfirmed):
		return ErrMailUnconfirmed
	case errors.Is(err, mail.ErrPlainPassword):
		return endpoint.Problem(http.StatusBadGateway,
			"the password is not sent to the mail server without encryption; choose STARTTLS or TLS, or remove the user name")
	case errors.Is(err, mail.ErrSilent) && isMismatched:
		return endpoint.Problem(http.StatusBadGateway,
			"the mail server does not respond; port 465 usually needs TLS, and other ports STARTTLS")
	case errors.Is(err, mail.ErrSilent):
		return endpoint.Problem(http.StatusBadGateway, "the mail server does not respond; check its name and port")
	}
	return endpoint.Problem(http.StatusBadGateway, fmt.Sprintf("the mail server did not accept the message: %v", err))
}

func (s *Service) forgotPassword(ctx context.Context, in *forgottenInput) (*struct{}, error) {
	if err := s.checkOwnSignIn(ctx); err != nil {
		return nil, err
	}
	if _, err := endpoint.Local(ctx, s.Core, mailSettings); err != nil {
		return nil, err
	}
	// Nobody may fill the queue for all others.
	caller := endpoint.CallerOf(ctx)
	if err := s.LimitGuest(caller); err != nil {
		return nil, err
	}
	// Whether there is such a user must not be told by the answer, nor by how long it takes.
	select {
	case s.letters <- resetRequest{caller: caller, user: in.Body.User, at: s.Now()}:
		return nil, nil
	default:
		return nil, signin.ErrBusy
	}
}

// writeResetLetter stores a link to choose a new password, and returns the message with it. That is nil if nobody is
// to get one.
func (s *Service) writeResetLetter(ctx context.Context, request resetRequest) (*mail.Message, error) {
	ctx = endpoint.WithCaller(ctx, request.caller)
	now := s.Now()
	user, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*state.User, error) {
		return account.ResetRecipient(r, request.user, request.at, now)
	})
	if err != nil || user == nil {
		return nil, err
	}
	invitation, code := account.NewResetLink(user, now)
	caller := request.caller.Named(user.GetId())
	if err := s.proposeOwn(endpoint.WithCaller(ctx, caller), putInvitationOperation(invitation)); err != nil {
		return nil, err
	}
	// A change of address that came just before the link was stored has not ended it, so the link is not sent.
	latest, err := s.findUser(ctx, user.GetId())
	if err != nil || latest.GetAddress() != user.GetAddress() {
		return nil, err
	}
	inChinese := user.GetLanguage() == "zh" || user.GetLanguage() == "" && caller.ReadsChinese()
	return new(account.ResetLetter(user.GetAddress(), user.GetName(), joinURL(s.ConsoleURL, code), inChinese)), nil
}

// SendLetters sends what waits until ctx ends. Letters are written one after another, so that nobody gets two links,
// and are sent side by side, so that one which a server is slow to take holds up no other.
func (s *Service) SendLetters(ctx context.Context) {
	report := func(err error) {
		if err != nil && ctx.Err() == nil {
			s.Logger.Warn("cannot send password-reset link", "error", err)
		}
	}
	var sending sync.WaitGroup
	defer sending.Wait()
	connections := make(chan struct{}, maxMailConnections)
	for {
		select {
		case request := <-s.letters:
			letter, err := s.writeResetLetter(ctx, request)
			report(err)
			if letter == nil {
				continue
			}
			connections <- struct{}{} // Each sender ends with ctx, or after its timeout.
			sending.Go(func() {
				defer func() { <-connections }()
				report(s.SendMail(endpoint.WithCaller(ctx, request.caller), *letter))
			})
		case <-ctx.Done():
			return
		}
	}
}
