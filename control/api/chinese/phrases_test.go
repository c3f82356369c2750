package chinese_test

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"suodi/control/api/chinese"
	"suodi/control/lib/datetime"
)

// verb matches verbs of package fmt.
var verb = regexp.MustCompile(`%[-+#0-9.]*[a-zA-Z]`)

// phrases returns the error messages in the source of a folder, with {} for values.
func phrases(t *testing.T, folder string) (found []string) {
	t.Helper()
	packages, err := parser.ParseDir(token.NewFileSet(), folder, func(f fs.FileInfo) bool { return !strings.HasSuffix(f.Name(), "_test.go") }, 0) //nolint:staticcheck // one folder at a time is all that is wanted
	if err != nil {
		t.Fatal(err)
	}
	add := func(e ast.Expr) {
		if text, isText := phrase(e); isText {
			found = append(found, verb.ReplaceAllString(text, "{}"))
		}
	}
	for _, p := range packages {
		ast.Inspect(p, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CallExpr:
				if f, ok := n.Fun.(*ast.SelectorExpr); ok && f.Sel.Name == "add" && len(n.Args) == 4 { // to link.Problems
					add(n.Args[2])
					add(n.Args[3])
				}
				if f, ok := n.Fun.(*ast.SelectorExpr); ok && readsFiles(folder) { // users see all errors of reading files
					switch f.Sel.Name {
					case "New", "Errorf":
						add(n.Args[0])
					case "Refuse":
						add(n.Args[len(n.Args)-2])
						add(n.Args[len(n.Args)-1])
					case "lose":
						add(n.Args[len(n.Args)-1])
					}
				}
				if f, ok := n.Fun.(*ast.SelectorExpr); ok && slices.Contains(speaking, path.Base(folder)) {
					if f.Sel.Name == "New" || f.Sel.Name == "Errorf" {
						add(n.Args[0])
					}
				}
				if isIn(folder, rules) { // people read all mistakes in rule sets
					if f, ok := n.Fun.(*ast.SelectorExpr); ok && slices.Contains([]string{"errorf", "errorAt", "warn", "fail", "failAt"}, f.Sel.Name) && len(n.Args) > 1 {
						for _, arg := range n.Args[:2] {
							add(arg)
						}
					}
					break
				}
				// Users see the last arguments of these functions.
				if name := calledName(n); name != "" && len(n.Args) > 1 {
					if why, ok := n.Args[0].(*ast.SelectorExpr); ok && path.Base(folder) == stored {
						found = append(found, refusal(why.Sel.Name, n.Args[1])...)
						break
					}
					switch name {
					case "refuse", "refuseURL":
						if path.Base(folder) == "qr" { // its arguments are a field, a format and values
							add(n.Args[1])
							break
						}
						add(n.Args[len(n.Args)-2])
						add(n.Args[len(n.Args)-1])
					case "FieldProblem", "InvalidField":
						add(n.Args[len(n.Args)-1])
					case "Problem", "unauthorized":
						add(n.Args[1])
					case "writeProblem":
						add(n.Args[3])
					case "append":
						if to, ok := n.Args[0].(*ast.Ident); ok && to.Name == "hints" {
							add(n.Args[1])
						}
					}
				}
			case *ast.KeyValueExpr:
				if isIn(folder, rules) {
					if text, isText := phrase(n.Value); isText && strings.HasPrefix(text, "write ") {
						found = append(found, text)
					}
					break
				}
				if name, ok := n.Key.(*ast.Ident); ok && path.Base(folder) == stored {
					found = append(found, refusal(name.Name, n.Value)...)
				} else if ok && (name.Name == "Reason" || name.Name == "Hint" || name.Name == "detail") {
					add(n.Value)
				}
			}
			return true
		})
	}
	return found
}

// calledName returns the name of a function that is called, if it is of the caller's own package or of endpoint.
func calledName(call *ast.CallExpr) string {
	switch function := call.Fun.(type) {
	case *ast.Ident:
		return function.Name
	case *ast.SelectorExpr:
		if qualifier, ok := function.X.(*ast.Ident); ok && qualifier.Name == "endpoint" {
			return function.Sel.Name
		}
	}
	return ""
}

// speaking names the packages of rules all of whose errors are shown to users as they are.
var speaking = []string{
	"commission",
	"linkhistory",
	"orderfile",
	"question",
}

// refusal returns what the API makes of the names of things that the state lacks, or has too many of.
func refusal(why string, of ast.Expr) []string {
	name, isText := phrase(of)
	name = verb.ReplaceAllString(name, "{}")
	switch {
	case !isText:
	case why == "REFUSAL_NOT_FOUND":
		return []string{"there is no " + name}
	case why == "one":
		return []string{"there is no " + name + " {}"}
	case why == "many":
		return []string{"the maximum number of " + name + " has been reached"}
	case why == "REFUSAL_BLOCKLIST_FULL":
		return []string{"there would be too many " + name}
	}
	return nil
}

// phrase returns the text of an expression, and whether it contains words.
func phrase(e ast.Expr) (text string, isText bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil && strings.ContainsAny(text, "abcdefghijklmnopqrstuvwxyz")
	case *ast.BinaryExpr:
		left, one := phrase(e.X)
		right, two := phrase(e.Y)
		return left + right, one || two
	case *ast.CallExpr:
		if f, ok := e.Fun.(*ast.SelectorExpr); ok && f.Sel.Name == "Sprintf" {
			text, isText := phrase(e.Args[0])
			return strings.ReplaceAll(verb.ReplaceAllString(text, "{}"), "%%", "%"), isText
		}
	}
	return "{}", false
}

// The names of the package that reads imported files, of the one that refuses changes, and of the compiler of rule sets.
const (
	files  = "exchange"
	stored = "state"
	rules  = "rules"
)

// leastMessages is how many messages the source has at least, by the name of a folder that they are in or below. If
// fewer are found, the code has moved or makes its messages another way, and phrases has to learn that.
var leastMessages = map[string]int{
	"api": 80, "feature": 415, "link": 190, "catalog": 40, files: 150, stored: 20, rules: 250, "control": 810,
}

// sourceFolders returns every folder whose messages may reach the API's clients.
func sourceFolders(t *testing.T) []string {
	t.Helper()
	const top = "../../.."
	folders := []string{path.Join(top, "wasm", rules)}
	// The command line and its client speak English only.
	skipped := []string{"cli", "client", "cmd", "node_modules", "testdata"}
	err := fs.WalkDir(os.DirFS(top), "control", func(folder string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if slices.Contains(skipped, entry.Name()) {
			return fs.SkipDir
		}
		folders = append(folders, path.Join(top, folder))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return folders
}

// isIn reports whether a folder has a name, or is below one that has, wherever that is.
func isIn(folder, name string) bool { return slices.Contains(strings.Split(folder, "/"), name) }

// readsFiles reports whether a folder reads files that people import, all of whose errors they see.
func readsFiles(folder string) bool {
	return path.Base(folder) == "patterns" ||
		isIn(folder, files) && slices.Contains([]string{files, "workbook", "charset"}, path.Base(folder))
}

// hint matches the place of a clause that may follow a mistake in a rule set.
var hint = regexp.MustCompile(`([^ ./;])(?:; )?{}$`)

// word matches English words, other than those of a single letter, and example the addresses, names of fields and
// parameters that stay as they are.
var (
	word    = regexp.MustCompile(`[A-Za-z]{2,}`)
	example = regexp.MustCompile(`[\w…-]*[./=_-][\w…./=-]*`)
)

// names returns the English words that translations have on purpose, such as UTF and admin.
func names(t *testing.T) map[string]bool {
	t.Helper()
	file, err := os.ReadFile("phrases.tsv")
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]bool{}
	for line := range strings.Lines(string(file)) {
		_, translated, _ := strings.Cut(line, "\t")
		for _, name := range word.FindAllString(example.ReplaceAllString(translated, ""), -1) {
			all[name] = true
		}
	}
	return all
}

// Every message of the API about links, domains, files and requests has a translation, which leaves no English words
// but names.
func TestTranslatesAll(t *testing.T) {
	t.Parallel()
	names := names(t)
	seen := map[string]int{}
	for _, folder := range sourceFolders(t) {
		for _, text := range phrases(t, folder) {
			for name := range strings.SplitSeq(folder, "/") {
				seen[name]++
			}
			// The text before these is a sentence of its own, or empty.
			for _, own := range []string{"GET ", "PUT ", "; "} {
				if rest, begins := strings.CutPrefix(text, "{}"+own); begins {
					text = strings.TrimPrefix(own, "; ") + rest
				}
			}
			if text == "{}" || readsFiles(folder) && (strings.HasPrefix(text, "{}") || text == "the file {}") {
				continue // it wraps another message
			}
			if path.Base(folder) == "workbook" && !strings.HasPrefix(text, "the ") {
				text = "the file " + text
			}
			if isIn(folder, rules) {
				if text = hint.ReplaceAllString(
					text,
					"$1",
				); slices.Contains(
					[]string{"{}", "{}: {}", "to: {}", "params: {}"},
					text,
				) {
					continue // another message
				}
			}
			text = strings.ReplaceAll(text, "{}", `"7"`)
			if got, missing := chinese.Translate(text); missing {
				t.Errorf("%s: phrases.tsv does not translate all of %q: %s", folder, text, got)
			} else if isIn(folder, rules) {
				continue // what to write stays as it is
			} else if left := word.FindAllString(example.ReplaceAllString(got, ""), -1); slices.ContainsFunc(left, func(w string) bool { return !names[w] }) {
				t.Errorf("%s: the translation of %q has English words, %q: %s", folder, text, left, got)
			}
		}
	}
	for name, least := range leastMessages {
		if seen[name] < least {
			t.Errorf("only %d messages were found in %s, which has at least %d", seen[name], name, least)
		}
	}
}

// unseen are fields of requests whose values the console chooses, or that only programs send.
var unseen = strings.Fields(
	`always can_mail error failures former_topics location message log strict
	all android another answers as_of batch burst canary care cared chain
	choices code codes confirm cookies counted counts credential
	dark default default_status delete dry_run en due edges expires_in fallback fields file find_or_create fixed forward format from_groups headers hour id ios ip keep kind kit kits language lasts level light links
	live logo margin match max_change max_failures min_visits month move new_page none only own package params pass passkey path paused percent person prefix q query
	recent referrer remove replace_token requested_with retired robots_txt role scopes set since skipped source
	sources sticky style targets token trust_addresses type user_agent click release take node ttl time terms_agreed
	directory directory_ca email no_alias voters bytes records challenge console ids value version visit when
	when_unsure zh`)

// People read what the console calls a field, never its name in requests.
func TestLabelsFields(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("../openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	var spec struct {
		Paths map[string]map[string]struct {
			RequestBody struct {
				Content map[string]struct{ Schema schema }
			}
		}
		Components struct{ Schemas map[string]schema }
	}
	if err := json.Unmarshal(file, &spec); err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	var look func(s schema)
	look = func(s schema) {
		if name := strings.TrimPrefix(s.Ref, "#/components/schemas/"); name != "" && !seen[name] {
			seen[name] = true
			look(spec.Components.Schemas[name])
		}
		if s.Items != nil {
			look(*s.Items)
		}
		for name, field := range s.Properties {
			if !seen["."+name] && name != "$schema" && !field.ReadOnly && !slices.Contains(unseen, name) && chinese.Label(name, true) == name {
				t.Errorf("%s has no label", name)
			}
			seen["."+name] = true
			look(field)
		}
	}
	for _, operations := range spec.Paths {
		for _, o := range operations {
			for _, body := range o.RequestBody.Content {
				look(body.Schema)
			}
		}
	}
}

func TestSummary(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][2]string{
		"time_zone": {"Time zone", "时区"}, "url, tags; to https://shop.example": {"Leads to, Tags; to https://shop.example", "目标网址, 标签; to https://shop.example"}, "to the trash": {"to the trash", "to the trash"},
	} {
		if got := [2]string{chinese.Summary(text, false), chinese.Summary(text, true)}; got != want {
			t.Errorf("%q is %q", text, got)
		}
	}
	for field, want := range map[string]string{"from": "发件人", "move.from": "开头", "routes[0].when.from": "第 1 项的开始时间"} {
		if got := chinese.Label(field, true); got != want {
			t.Errorf("%s is called %s", field, got)
		}
	}
}

// schema is the part of a JSON schema that has fields.
type schema struct {
	Ref        string `json:"$ref"`
	ReadOnly   bool
	Properties map[string]schema
	Items      *schema
}

// TestTranslatesTimes has one text for each reason for which package datetime refuses one.
func TestTranslatesTimes(t *testing.T) {
	t.Parallel()
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		"soon", "47", "2027", "31 May", "2027-05", "2027-02-30", "2027-05-31 25:00", "2027-05-31 8:00-10:00", "2027年5月31日晚上2点", "2027年5月31日上午12点",
		"May 31, 2027 midnight", "tomorrow", "3 days", "+1y", "+3d", "Tuesday, May 31, 2027", "2027-05-31 18:00 Europe/Nowhere", "2027-05-31 18:00 PST", "2027-05-31 18:00 CET",
		"2027-10-31 02:30", "2027-03-28 02:30", "05/06/2027",
	} {
		now := time.Time{}
		if text == "3 days" {
			now = time.Unix(1, 0)
		}
		_, err := datetime.Parse(text, datetime.Options{Zone: berlin, Now: now})
		if err == nil {
			t.Errorf("%s is accepted", text)
			continue
		}
		if got, missing := chinese.Translate(err.Error() + "; " + datetime.Hint(err)); missing {
			t.Errorf("%s: phrases.tsv does not translate all of %q: %s", text, err, got)
		}
	}
}

func TestTranslate(t *testing.T) {
	t.Parallel()
	for english, want := range map[string]string{
		`slug "hello" is taken; choose another, or leave it out to have one generated`: `短链后缀 "hello" 已有人用；换一个，或留空自动生成`,
		`slug is taken`: `短链后缀已有人用`,
		`url "a.example/b" has no scheme; write https://a.example/b`:                          `目标网址 "a.example/b" 没有写协议；写成 https://a.example/b`,
		`tags[3] "a; b" is too long`:                                                          `标签[3] "a; b" 太长`,
		`body.limit: expected number <= 1000`:                                                 `limit 不能大于 1000`,
		`guard "wechta" is not a platform; did you mean wechat? GET /v1/platforms lists them`: `防红平台 "wechta" 不是平台；是不是 wechat？GET /v1/platforms 有全部平台`,
		`{} is taken {}`: `{} is taken {}`,
		`pages show the name x.example; set page_name to a name that visitors know`: `页面上只写着 x.example；可以填一个访客认识的名称`,
		`status "9" is not a status code; use 301, 302, 307 or 308`:                 `跳转方式 "9" 不是状态码；可用的有 301、302、307、308`,
		``: ``,
	} {
		if got, _ := chinese.Translate(english); got != want {
			t.Errorf("%s: %s, want %s", english, got, want)
		}
	}
}
