package link

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
)

// Setting says who may set a field.
type Setting int

// The settings of fields.
const (
	SetNever    Setting = iota // only the control plane
	SetOnCreate                // the request that creates the link; it cannot be changed later
	SetAlways                  // requests that create or change the link
)

// Need says how important a field is when it would be lost: because a table cell cannot be
// parsed, or another service has no such field.
type Need int

// The needs. New fields are essential unless their rows say otherwise.
const (
	Essential Need = iota // without it visitors would be sent elsewhere, or where they must not go: the link is left out
	Optional              // the link still leads to its destination: exports drop the field, and report it
	Remark                // visitors notice nothing: imports drop it as well, and report it
)

// Field is the definition of one of a link's fields. The field of struct Link holds its
// type, JSON name and documentation; its row in Fields holds the rest.
//
// To add a field:
//
//  1. add a line at the end of Link, and a row here. Fields other than plain text need a rule in
//     normalize.go. The row's Version is the next cluster version, or the newest as long as it
//     was not released: see LatestVersion in control/state;
//  2. add a line to the message Link in control/state/statepb/state.proto, and run
//     `make generate`;
//  3. store, load and compare it in control/state/linkfields.go;
//  4. only if edges need it, add it to RecordFields in recordfields.go, and a section to the record in
//     record.go;
//  5. unless it is plain text, give it an option in control/cli/links/fields.go, and its type, if no
//     field has that yet, a line in control/api/optional.go;
//  6. translate its messages in control/api/chinese/phrases.tsv, and document it in
//     control/manual/links.md.
//
// The API, bulk edits, templates, imports and exports, the command line, history, the console
// and the check of the cluster version read this table. Fields other than plain text must be added
// to the console's link form, in control/console/web/src/pages/links/link.
type Field struct {
	Name string // in JSON and in tables
	Set  Setting
	Need Need

	// English and Chinese are the field's labels in the console; the Chinese one is also
	// used in error messages of the API.
	English, Chinese string

	// Own says that a template cannot set the field: it must differ between
	// links.
	Own bool

	// Required says that no link can be created without the field. Request documents the
	// field for requests, where that differs from responses. MaxItems bounds a list; 0:
	// Normalize has the bound.
	Required bool
	Request  string
	MaxItems int

	// Version is the cluster version from which on links may have the field; 0: any.
	Version uint32
	// Edges says that a link's record for edges depends on the field.
	Edges bool

	// Max is the length in characters of free text, which Normalize cleans and checks; 0:
	// Normalize has its own rule. Lines allows line breaks.
	Max   int
	Lines bool

	// Import says that a table to import may have a column for the field, named Name or one
	// of Columns: what other services call it, in lower case, without spaces, hyphens and
	// underscores. Export says that exported tables have a column for it.
	Import, Export bool
	Columns        []string

	// Flag is the command-line option for a text field, and Usage its help; fields of other
	// types have their own code there. Label is the name of a text field in the command
	// line's output; empty: it has its own code for that.
	Flag, Usage, Label string

	index int // in Link
}

// Fields are the fields of links in the order of Link.
var Fields = withIndexes([]Field{
	{Name: "id"},
	{Name: "domain", Set: SetOnCreate, English: "Domain", Chinese: "域名", Request: "One of the registered domains; default: the default domain, or the token's domain if the token is limited to one.", Import: true, Export: true, Columns: []string{"host", "shortdomain", "域名", "kurzdomain", "網域"}},
	{Name: "slug", Set: SetOnCreate, English: "Custom ending", Chinese: "短链后缀", Own: true, Request: "Path of the link: 1 to 128 bytes of UTF-8; default: a free one is chosen. A slug that ends in /* matches every path below it. An old address of a site may have up to 2,000 bytes, percent-encoding, a slash at its end and a query, such as p.php?id=5.", Import: true, Export: true, Columns: []string{
		"shortcode", "shortname", "ending", "keyword", "slashtag", "backhalf", "custombackhalf", "alias", "code", "key", "path", "source", "address", "from", "fromurl", "old", "sourceurl", "oldurl", "redirectfrom", "origin", "短码", "短名", "后缀", "短链后缀",
		"kürzel", "kuerzel", "kurzcode", "kurzname", "endung", "pfad", "quelle", "quellurl", "von", "alteurl", "alteadresse", "短碼",
	}},
	{Name: "url", Set: SetAlways, English: "Leads to", Chinese: "目标网址", Own: true, Required: true, Request: "Destination: an http or https address, a path on the link's domain such as /new, or an app address whose scheme is enabled; at most 8,192 bytes. If the slug ends in /*, %s in its path, query or fragment is replaced by what follows the slug. {source} in its query is replaced by the place where the visitor found the link.", Edges: true, Import: true, Export: true, Columns: []string{
		"longurl", "webaddress", "landingpage", "destination", "destinationurl", "target", "targeturl", "originalurl", "to", "tourl", "newurl", "new", "redirectto", "redirecturl", "ziel",
		"网址", "链接", "落地页", "落地页网址", "长链接", "长网址", "原链接", "原始链接", "目标链接", "目标网址", "跳转链接",
		"zielurl", "zieladresse", "ziellink", "zielseite", "langeurl", "langurl", "langerlink", "originallink", "weiterleitungsziel", "weiterleitungan", "nach", "neueurl", "neueadresse", "webadresse", "網址", "連結", "目標網址", "原始網址",
	}},
	{Name: "kind", Edges: true},
	{Name: "title", Set: SetAlways, Need: Remark, English: "Title", Chinese: "标题", Max: MaxTitle, Import: true, Export: true, Columns: []string{"description", "name", "标题", "名称", "titel", "bezeichnung", "beschreibung", "標題", "名稱"}, Flag: "title", Usage: "`text` to display as the link's title"},
	{Name: "tags", Set: SetAlways, Need: Remark, Edges: true, English: "Tags", Chinese: "标签", Import: true, Export: true, Columns: []string{"tag", "labels", "标签", "schlagwörter", "schlagworte", "schlagwort", "stichwörter", "stichworte", "標籤"}},
	{Name: "campaign", Set: SetAlways, Need: Remark, Edges: true, English: "Campaign", Chinese: "活动", Import: true, Export: true, Columns: []string{"活动", "kampagne", "活動"}, Flag: "campaign", Usage: "`name` of the campaign the link belongs to"},
	{Name: "status", Set: SetAlways, Need: Optional, English: "Redirect", Chinese: "跳转方式", Request: "Status code of the redirect: 301, 302, 307 or 308; default: the domain's (302).", Edges: true, Import: true, Export: true, Columns: []string{"statuscode", "redirecttype", "weiterleitungstyp", "httpstatus", "httpstatuscode"}},
	{Name: "state", Set: SetAlways, English: "State", Chinese: "状态", Edges: true, Import: true, Export: true, Columns: []string{"enabled", "active", "isactive", "isenabled", "zustand", "aktiv", "aktiviert", "istaktiv", "是否启用"}},
	{Name: "ban_reason", Set: SetAlways, Need: Optional, English: "Reason for the block", Chinese: "封禁原因", Edges: true, Flag: "ban-reason", Usage: "`reason` shown to visitors, with --state banned", Label: "banned for"},
	{Name: "not_before", Set: SetAlways, English: "Opens at", Chinese: "开放时间", Request: "When the link opens; null = immediately. RFC 3339, or a form like 2027-05-31, 31.05.2027 18:00 or +3d, in the domain's time zone unless another is specified.", Edges: true, Import: true, Columns: []string{"validsince", "startsat", "startdate", "开始时间", "生效时间", "startdatum", "gültigab", "gueltigab", "gültigvon", "開始時間"}},
	{Name: "not_after", Set: SetAlways, English: "Ends on", Chinese: "有效期", Request: "When the link expires; null = never. RFC 3339, or a form like 2027-05-31, 31.05.2027 18:00 or +3d, in the domain's time zone unless another is specified. A date without a time means the end of that day.", Edges: true, Import: true, Export: true, Columns: []string{
		"validuntil", "expiresat", "expireat", "expiredat", "expirein", "expires", "expiry", "expirydate", "expiration", "expirationdate", "enddate",
		"过期时间", "到期时间", "失效时间", "截止时间", "截止日期", "结束时间", "有效期",
		"ablaufdatum", "ablauf", "ablaufzeit", "läuftabam", "läuftab", "gültigbis", "gueltigbis", "enddatum", "endetam", "verfallsdatum", "到期日", "到期日期", "到期時間", "過期時間", "有效期限",
	}},
	{Name: "fallback_url", Set: SetAlways, Need: Optional, English: "Fallback URL", Chinese: "失效后跳转", Edges: true, Import: true, Export: true, Columns: []string{"expiredurl", "thengoto"}, Flag: "fallback", Usage: "`URL` to redirect to once the link has expired, reached its quota or been archived; default: a page that says so"},
	{Name: "allow", Set: SetAlways, English: "Only these apps can open the link", Chinese: "允许访问的平台", Edges: true, Import: true, Export: true, Columns: []string{"onlytheseappsmayopenit"}},
	{Name: "guard", Set: SetAlways, English: "Ask visitors to use a browser", Chinese: "防红平台", Edges: true, Import: true, Export: true, Columns: []string{"asktoopeninabrowser"}},
	{Name: "refused", Set: SetAlways, Need: Optional, English: "For all others", Chinese: "其他人看到", Edges: true, Flag: "refused", Usage: "`response` to visitors outside --allow: page (default), which explains why, 404 or a URL"},
	{Name: "quota", Set: SetAlways, English: "Click limit", Chinese: "访问次数上限", Edges: true, Import: true, Columns: []string{"maxvisits", "visitlimit", "maxclicks", "clicklimit", "clickslimit", "maxklicks", "maximaleklicks", "klicklimit", "maxaufrufe", "maxbesuche", "besuchslimit"}},
	{Name: "has_password", English: "Password", Chinese: "密码"},
	{Name: "routes", Set: SetAlways, English: "Send some visitors elsewhere", Chinese: "分流", MaxItems: MaxRoutes, Edges: true},
	{Name: "split", Set: SetAlways, English: "A/B split", Chinese: "按比例分流", Edges: true},
	{Name: "forward", Set: SetAlways, Need: Optional, English: "Forwarding", Chinese: "参数转发", Edges: true},
	{Name: "utm", Set: SetAlways, Need: Optional, English: "UTM", Chinese: "UTM 参数", Edges: true},
	{Name: "deep_links", Set: SetAlways, Need: Optional, English: "App links", Chinese: "打开应用", Edges: true},
	{Name: "preview", Set: SetAlways, Need: Optional, English: "Preview card", Chinese: "预览卡片", Edges: true},
	{Name: "template", Set: SetOnCreate, Need: Remark, English: "Link template", Chinese: "常用设置", Own: true, Request: "Name of a template, which supplies the fields that are left out here."},
	{Name: "filters", Set: SetAlways, English: "Rules", Chinese: "规则", MaxItems: MaxFilters, Edges: true},
	{Name: "created_at", Need: Remark, Edges: true, Import: true, Export: true, Columns: []string{"created", "datecreated", "timestamp", "date", "创建时间", "createdon", "creationdate", "erstellt", "erstelltam", "erstellungsdatum", "angelegt", "angelegtam", "datum", "建立時間"}},
	{Name: "updated_at", Need: Remark, Import: true, Columns: []string{"updated", "modified", "updatedon", "lastmodified", "geändert", "geändertam", "aktualisiert", "aktualisiertam"}},
	{Name: "created_by", Need: Remark, Import: true},
	{Name: "revision", Edges: true},
	{Name: "imported_clicks", Need: Remark, Import: true, Export: true, Columns: []string{
		"clicks", "totalclicks", "visits", "visitcount", "visitscount", "hits", "点击量", "点击数", "访问量",
		"klicks", "gesamtklicks", "klickzahl", "anzahlklicks", "aufrufe", "besuche", "zugriffe", "點擊數",
	}},
	{
		Name: "note", Set: SetAlways, Need: Remark, English: "Note for colleagues", Chinese: "给同事的备注", Version: 4, Max: 2000, Lines: true, Import: true, Export: true, Columns: []string{"notes", "comment", "comments", "备注", "notiz", "notizen", "bemerkung", "bemerkungen", "kommentar", "anmerkung", "備註"},
		Flag: "note", Usage: "`text` for those who manage the link; visitors never see it", Label: "note",
	},
	{Name: "aliases", Set: SetAlways, English: "Other endings", Chinese: "别名", Own: true, Version: 5, Import: true, Columns: []string{"otherslugs", "别名"}},
	{
		Name: "space", Set: SetAlways, Need: Remark, English: "Space", Chinese: "空间", Version: 7, Max: 63, Import: true, Export: true, Columns: []string{"空间", "空間"},
		Flag: "space", Usage: "`name` of the space that the link belongs to", Label: "space",
	},
	{Name: "live", Set: SetAlways, English: "Groups", Chinese: "群活码", Version: 6, Edges: true},
	{Name: "week", Set: SetAlways, English: "Weekly schedule", Chinese: "每周排期", Version: 6, Edges: true},
	{
		Name: "external_id", Set: SetAlways, Need: Remark, English: "ID in another system", Chinese: "外部编号", Own: true, Version: 7, Max: MaxExternalID, Import: true, Export: true,
		Columns: []string{"orderid", "ordernumber", "外部编号", "订单号", "externeid", "bestellnummer", "外部編號", "訂單編號"},
		Flag:    "external-id", Usage: "`id` of the link in another system, such as an order number; unique in its domain", Label: "external id",
	},
	{
		Name: "click_parameter", Set: SetAlways, Need: Optional, English: "Order tracking", Chinese: "统计订单", Version: 7, Max: maxClickParameter, Edges: true, Import: true, Export: true,
		Flag: "click-parameter", Usage: "`name` of the query parameter that passes the click's id to the destination, for reporting orders", Label: "click id in",
	},
	{Name: "page", Set: SetAlways, English: "Page of links", Chinese: "链接页", Version: 7, Edges: true},
	{
		Name: "if_missing", Set: SetAlways, English: "Only if the page is missing", Chinese: "仅在页面不存在时跳转",
		Version: 8, Edges: true, Import: true,
	},
})

// withIndexes fills in the index in Link of each row's field.
func withIndexes(rows []Field) []Field {
	t := reflect.TypeFor[Link]()
	for i := range rows {
		rows[i].index = slices.IndexFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool { return jsonName(f) == rows[i].Name })
	}
	return rows
}

func jsonName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

var fieldsByName = func() map[string]*Field {
	byName := map[string]*Field{}
	for i := range Fields {
		byName[Fields[i].Name] = &Fields[i]
	}
	return byName
}()

// FieldNamed returns the field with a name, nil when there is none.
func FieldNamed(name string) *Field { return fieldsByName[name] }

// In returns a pointer to the field in a link. It does not allocate.
func (f *Field) In(l *Link) any { return reflect.ValueOf(l).Elem().Field(f.index).Addr().Interface() }

// DropNewer clears the fields that need a later cluster version than the given one, and
// returns those that had a value.
func (l *Link) DropNewer(version uint32) (dropped []*Field) {
	for i := range Fields {
		f := &Fields[i]
		if f.Version <= version {
			continue
		}
		if place := reflect.ValueOf(f.In(l)).Elem(); !place.IsZero() {
			place.SetZero()
			dropped = append(dropped, f)
		}
	}
	return dropped
}

func (f *Field) declaration() reflect.StructField { return reflect.TypeFor[Link]().Field(f.index) }

// GoName returns the field's name in Link.
func (f *Field) GoName() string { return f.declaration().Name }

// Type returns the field's type in Link.
func (f *Field) Type() reflect.Type { return f.declaration().Type }

// Doc returns the field's documentation.
func (f *Field) Doc() string { return f.declaration().Tag.Get("doc") }

// RequestDoc returns the field's documentation for requests that create a link.
func (f *Field) RequestDoc() string { return cmp.Or(f.Request, f.Doc()) }

// freeTexts are the text fields that Normalize cleans according to their rows.
var freeTexts = slices.DeleteFunc(slices.Clone(Fields), func(f Field) bool { return f.Max == 0 })
