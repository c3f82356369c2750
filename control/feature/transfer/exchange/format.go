package exchange

import (
	"slices"
	"strings"
)

// Format is a file format for links.
type Format string

// The formats.
const (
	NDJSON        Format = "ndjson"
	CSV           Format = "csv"
	ShlinkCSV     Format = "shlink-csv"
	ShlinkJSON    Format = "shlink-json"
	YOURLSCSV     Format = "yourls-csv"
	YOURLSSQL     Format = "yourls-sql"
	YOURLSPlugin  Format = "yourls-plugin"
	KuttJSON      Format = "kutt-json"
	BitlyJSON     Format = "bitly-json"
	BitlyCSV      Format = "bitly-csv"
	DubJSON       Format = "dub-json"
	DubCSV        Format = "dub-csv"
	ShortIOJSON   Format = "shortio-json"
	RebrandlyJSON Format = "rebrandly-json"
	CloudflareCSV Format = "cloudflare-csv"
	NginxMap      Format = "nginx-map"
	// XLSX is a workbook with the columns of CSV. One that is read has the format of its table.
	XLSX Format = "xlsx"
	// NginxConf has the redirects of an nginx configuration.
	NginxConf    Format = "nginx"
	ApacheMap    Format = "apache-map"
	NetlifyRules Format = "netlify"
	// NetlifyTOML has the redirects of netlify.toml.
	NetlifyTOML Format = "netlify-toml"
	// FirebaseJSON has the redirects of firebase.json.
	FirebaseJSON Format = "firebase-json"
	// Htaccess has the redirects of an Apache configuration.
	Htaccess Format = "htaccess"
	// Caddyfile has the redirects of a Caddy server.
	Caddyfile Format = "caddyfile"
	// VercelJSON has the redirects of vercel.json.
	VercelJSON Format = "vercel-json"
	// RedirectionCSV is the export of the WordPress plug-in Redirection.
	RedirectionCSV Format = "redirection-csv"
	// URLList has one destination per line and nothing else.
	URLList Format = "urls"
)

var formats = []Format{
	NDJSON, CSV, ShlinkCSV, ShlinkJSON, YOURLSCSV, YOURLSSQL, YOURLSPlugin, KuttJSON, BitlyJSON, BitlyCSV, DubJSON, DubCSV,
	ShortIOJSON, RebrandlyJSON, CloudflareCSV, NginxMap, NginxConf, ApacheMap, NetlifyRules, Htaccess, Caddyfile, VercelJSON, RedirectionCSV, URLList,
	NetlifyTOML, FirebaseJSON,
}

// Formats lists the formats that can be read.
func Formats() []Format { return slices.Clone(formats) }

func formatList() string {
	names := make([]string, len(formats))
	for i, f := range formats {
		names[i] = string(f)
	}
	return strings.Join(names, ", ")
}

func (f Format) isJSON() bool { return strings.HasSuffix(string(f), "json") }

func (f Format) isCSV() bool {
	return strings.HasSuffix(string(f), "csv") || f == YOURLSPlugin
}

// isTable reports whether the format is a table.
func (f Format) isTable() bool { return f.isCSV() || f == URLList }

// hidesArchived reports whether the service keeps redirecting archived links.
func (f Format) hidesArchived() bool {
	return f == DubJSON || f == DubCSV || f == ShortIOJSON || f == BitlyJSON || f == BitlyCSV
}

// knowsColumn reports whether the format uses a column that is not a field of links.
func (f Format) knowsColumn(normal string) bool {
	switch f {
	case CloudflareCSV:
		_, known := cloudflareNames[normal]
		return known
	case RedirectionCSV:
		return normal == "regex" || normal == "type"
	}
	return false
}

// escapesFormulas reports whether formulas are escaped with an apostrophe, as
// only our own format does.
func (f Format) escapesFormulas() bool { return f == CSV }
