package signin

import (
	"net/url"
	"slices"
	"strings"
)

const googleHost = "accounts.google.com"

// publicHosts are those of issuers that are the same for all their customers, and where anybody can get an account.
var publicHosts = []string{
	googleHost, "login.live.com", "appleid.apple.com", "account.apple.com",
	"gitlab.com", "jihulab.com", "github.com", "codeberg.org", "gitea.com", "huggingface.co", "orcid.org",
	"slack.com", "discord.com", "id.twitch.tv", "facebook.com", "linkedin.com", "paypal.com", "dropbox.com",
	"login.salesforce.com", "test.salesforce.com", "auth.atlassian.com", "accounts.zoho.com", "accounts.zoho.eu",
	"api.login.yahoo.com", "auth.login.yahoo.co.jp", "access.line.me", "kauth.kakao.com", "accounts.huawei.com",
}

// Microsoft has an issuer for each tenant. These tenants stand for many companies, or for personal accounts.
var (
	microsoftHosts = []string{
		"login.microsoftonline.com", "login.microsoftonline.us", "login.partner.microsoftonline.cn",
		"login.windows.net", "sts.windows.net",
	}
	publicTenants = []string{"common", "organizations", "consumers", "{tenantid}", "9188040d-6c67-4c5b-b112-36a304b66dad"}
)

// IsPublic reports whether an issuer is known to be shared by the public. Signing in there does not show that
// somebody is a colleague.
func IsPublic(issuer string) bool {
	host, tenant := splitIssuer(issuer)
	if slices.Contains(microsoftHosts, host) {
		return slices.Contains(publicTenants, tenant)
	}
	return slices.Contains(publicHosts, host)
}

// splitIssuer returns an issuer's host without www, and the first part of its path, both in lower case.
func splitIssuer(issuer string) (host, tenant string) {
	at, err := url.Parse(strings.ToLower(issuer))
	if err != nil {
		return "", ""
	}
	tenant, _, _ = strings.Cut(strings.TrimPrefix(at.Path, "/"), "/")
	return strings.TrimPrefix(strings.TrimSuffix(at.Hostname(), "."), "www."), tenant
}

// OwnsAddress reports whether a person's address is certainly theirs. Trusted is the answer if the provider does
// not say.
func (p *Person) OwnsAddress(trusted bool) bool {
	if p.Verified == nil {
		return trusted
	}
	return *p.Verified
}

// OwnsAddressAt is OwnsAddress for an account at an issuer. At a public one, nothing is taken on trust.
func (p *Person) OwnsAddressAt(issuer string, trusted bool) bool {
	return p.OwnsAddress(trusted && !IsPublic(issuer))
}

// MayHaveLostAddress reports whether an issuer's word says only that a person once had their address. Google verifies
// the address of a personal account when it is made, and goes on confirming it after the mailbox has changed hands.
func (p *Person) MayHaveLostAddress(issuer string) bool {
	return p.isPersonalAtGoogle(issuer) && !strings.HasSuffix(strings.ToLower(p.Address), "@gmail.com")
}

func (p *Person) isPersonalAtGoogle(issuer string) bool {
	host, _ := splitIssuer(issuer)
	return host == googleHost && !p.Managed
}

// BelongsToDomain reports whether a person's address shows that they belong to the company that has its domain.
// Google also verifies the addresses of personal accounts, which people keep after they have left a company, so the
// account must be one that a company manages.
func (p *Person) BelongsToDomain(issuer string, trusted bool) bool {
	return !p.isPersonalAtGoogle(issuer) && p.OwnsAddressAt(issuer, trusted)
}
