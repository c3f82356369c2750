package api

import (
	"net/netip"
	"time"
)

// Guess makes an account look as if many people guess its password at the moment, from many addresses.
func (a *API) Guess(account string) {
	now := time.Now()
	for i := range byte(100) {
		a.service.Accounts.Try(account, netip.AddrFrom4([4]byte{198, 51, 100, i}), now)
	}
}
