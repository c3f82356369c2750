// Package links is the API of short links: one by one and in batches, their history, trash, QR codes and templates,
// and the links that guests make. Package catalog checks links. Other features build on this one, so it must not know
// them.
package links
