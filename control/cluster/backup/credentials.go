package backup

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"gopkg.in/ini.v1"
)

// exchangeTimeout is how long a token service may take. Every request to the store waits for it.
const exchangeTimeout = 30 * time.Second

var errNoCredentials = errors.New("an object store needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment, " +
	"or AWS_WEB_IDENTITY_TOKEN_FILE, or AWS_SHARED_CREDENTIALS_FILE")

// findCredentials returns the first credentials that the environment names: keys, a web identity, or a file. Unlike
// Amazon's own clients it never tries an address or a file that nobody has named, such as a machine's metadata service.
func findCredentials(getenv func(string) string, transport http.RoundTripper) (*credentials.Credentials, error) {
	id, secret := getenv("AWS_ACCESS_KEY_ID"), getenv("AWS_SECRET_ACCESS_KEY")
	tokenFile, keyFile := getenv("AWS_WEB_IDENTITY_TOKEN_FILE"), getenv("AWS_SHARED_CREDENTIALS_FILE")
	switch {
	case id != "" && secret != "":
		return credentials.NewStaticV4(id, secret, getenv("AWS_SESSION_TOKEN")), nil
	case id != "" || secret != "":
		return nil, errors.New("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither")
	case tokenFile != "":
		return webIdentity(tokenFile, getenv, transport)
	case keyFile != "":
		return credentials.New(credentialsFile{keyFile, cmp.Or(getenv("AWS_PROFILE"), "default")}), nil
	}
	return nil, errNoCredentials
}

// webIdentity returns credentials that a token service gives for the token in a file, and renews before they expire.
func webIdentity(
	tokenFile string, getenv func(string) string, transport http.RoundTripper,
) (*credentials.Credentials, error) {
	service, err := url.Parse(getenv("AWS_ENDPOINT_URL_STS"))
	if err != nil || service.Host == "" || service.Scheme != "https" && service.Scheme != "http" {
		return nil, errors.New("AWS_WEB_IDENTITY_TOKEN_FILE needs the address of the token service in " +
			"AWS_ENDPOINT_URL_STS, such as https://sts.eu-central-1.amazonaws.com")
	}
	return credentials.New(&credentials.STSWebIdentity{
		STSEndpoint: service.String(),
		RoleARN:     getenv("AWS_ROLE_ARN"),
		Client: &http.Client{
			Transport: transport,
			Timeout:   exchangeTimeout,
			// The token goes to the address that was named, and nowhere else.
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
		GetWebIDTokenExpiry: func() (*credentials.WebIdentityToken, error) {
			token, err := os.ReadFile(tokenFile) // Kubernetes replaces it every few hours.
			if err != nil {
				return nil, fmt.Errorf("read AWS_WEB_IDENTITY_TOKEN_FILE: %w", err)
			}
			return &credentials.WebIdentityToken{Token: strings.TrimSpace(string(token))}, nil
		},
	}), nil
}

// credentialsFile is a profile in a file like ~/.aws/credentials, which another program may replace at any time. Only
// its keys are read: the client's own reader would keep them for ever, and run programs that the file names.
type credentialsFile struct{ path, profile string }

// IsExpired has the file read for each request, since it does not say when its keys expire.
func (credentialsFile) IsExpired() bool { return true }

// RetrieveWithCredContext is Retrieve.
func (f credentialsFile) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	return f.Retrieve()
}

// Retrieve returns the keys that the file has now.
func (f credentialsFile) Retrieve() (credentials.Value, error) {
	text, err := os.ReadFile(f.path)
	if err != nil {
		return credentials.Value{}, fmt.Errorf("read AWS_SHARED_CREDENTIALS_FILE: %w", err)
	}
	incomplete := fmt.Errorf("%s must have a line [%s], and below it aws_access_key_id = … and aws_secret_access_key = …",
		f.path, f.profile)
	file, err := ini.LoadSources(ini.LoadOptions{SpaceBeforeInlineComment: true}, text)
	if err != nil {
		return credentials.Value{}, incomplete // The parser's error quotes a line, which may be a secret.
	}
	profile := file.Section(f.profile)
	keys := credentials.Value{
		AccessKeyID:     profile.Key("aws_access_key_id").Value(),
		SecretAccessKey: profile.Key("aws_secret_access_key").Value(),
		SessionToken:    profile.Key("aws_session_token").Value(),
		SignerType:      credentials.SignatureV4,
	}
	if keys.AccessKeyID == "" || keys.SecretAccessKey == "" {
		return credentials.Value{}, incomplete
	}
	return keys, nil
}
