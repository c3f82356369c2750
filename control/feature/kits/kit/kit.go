// Package kit reads, fills in and writes templates that travel from one installation to another: files with links, live
// codes, weeks and campaigns that belong together, and a few questions. It must not know how things are stored.
//
// A file is YAML, and begins with the line template: 1. Its links and campaigns have the fields that `suodi apply` reads.
// In their texts, {{shop}} stands for the answer to the question shop, {{app.value}} for the number of the chosen answer,
// {{start+7}} for the day a week after the answer start, and {{link:members}} for the short URL of the file's link members.
// An element of a list that has repeat: shops is made once for each answer in a list, or as often as a number says: there
// {{one}} is the answer, and {{n}} counts from 1. A live code that has instead: next is only made if the question next has no
// answer. Otherwise, the live code that the answer names takes its place.
package kit

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

	"suodi/control/protocol/link"
)

const (
	// Format is the newest format that this version reads. A change that older versions would misread needs a new one.
	Format = 1
	// MaxSize is the maximum size of a file in bytes: what it makes must fit into a command.
	MaxSize = 960 << 10

	// madeSize is what each link or campaign takes beside its texts.
	madeSize = 200

	maxRepeat = 64
	maxDays   = 1000 // between a date and the answer that it follows from
	maxNumber = 1_000_000
)

// Kit is a template with what it makes.
type Kit struct {
	Format    int        `yaml:"template" json:"-"`
	Name      string     `yaml:"name" json:"name"`
	Title     string     `yaml:"title" json:"title"`
	About     string     `yaml:"about,omitempty" json:"about"`
	Author    string     `yaml:"author,omitempty" json:"author"`
	Language  string     `yaml:"language,omitempty" json:"-"`
	Then      string     `yaml:"then,omitempty" json:"then" doc:"What to do once everything has been created."`
	Questions []Question `yaml:"questions,omitempty" json:"questions"`
	Links     []any      `yaml:"links" json:"-"`
	Campaigns []any      `yaml:"campaigns,omitempty" json:"-"`
}

// Question is what somebody who uses a kit is asked.
type Question struct {
	Name    string   `yaml:"name" json:"name,omitempty" doc:"What {{…}} in the texts refers to."`
	Ask     string   `yaml:"ask" json:"ask" maxLength:"200" doc:"The question."`
	Type    string   `yaml:"type,omitempty" json:"type,omitempty" enum:"text,url,number,list,date,group" doc:"Type of the answer; default: text. list: one or several, separated by commas or lines. group: slug of a live code on the domain; empty: a new one."`
	Default string   `yaml:"default,omitempty" json:"default,omitempty" doc:"Answer if none is given."`
	Example string   `yaml:"example,omitempty" json:"example,omitempty" maxLength:"500" doc:"What an answer looks like."`
	Choices []Choice `yaml:"choices,omitempty" json:"choices,omitempty" doc:"The only possible answers; none: any answer."`
}

// Choice is an answer, with the number that {{name.value}} stands for.
type Choice struct {
	Title string `yaml:"title" json:"title"`
	Value int    `yaml:"value,omitempty" json:"value,omitempty"`
}

// Read reads a file and checks that it can be filled in. The error names the field that is wrong.
func Read(file []byte) (*Kit, error) {
	if len(file) > MaxSize {
		return nil, link.Refuse(
			"file",
			"",
			fmt.Sprintf("has %d KB", len(file)>>10),
			fmt.Sprintf("use at most %d, for example with fewer pictures", MaxSize>>10),
		)
	}
	root, err := parse(file)
	if err != nil {
		return nil, err
	}
	var head struct{ Template int }
	if err := root.Decode(&head); err == nil && head.Template > Format {
		return nil, link.Refuse(
			"template",
			fmt.Sprint(head.Template),
			"is a newer format than this version can read",
			"update Suodi, or ask the author for an older file",
		)
	} else if err == nil && head.Template < 1 {
		return nil, link.Refuse("template", "", "is missing", `the first line of the file must be "template: 1"`)
	}
	k := &Kit{Questions: []Question{}}
	decoder := yaml.NewDecoder(bytes.NewReader(file))
	decoder.KnownFields(true)
	if err := decoder.Decode(k); err != nil {
		return nil, unreadable(err)
	}
	for field, text := range map[string]string{"name": k.Name, "title": k.Title, "about": k.About, "author": k.Author, "then": k.Then} {
		if (field == "name" || field == "title") && strings.TrimSpace(text) == "" {
			return nil, link.Refuse(field, "", "is missing", "give the template a name")
		}
		if err := checkText(field, text); err != nil {
			return nil, err
		}
	}
	_, _, err = k.Fill(nil, Place{Sample: true, Free: func(_, name string) (string, error) { return name, nil }})
	return k, err
}

//go:embed shipped/*.yaml
var shipped embed.FS

// Shipped returns the templates that come with Suodi, by language: en and zh.
var Shipped = sync.OnceValues(func() (all map[string][]*Kit, err error) {
	all = map[string][]*Kit{}
	entries, err := shipped.ReadDir("shipped")
	for _, entry := range entries {
		file, wrong := shipped.ReadFile("shipped/" + entry.Name())
		k, invalid := Read(file)
		if err = errors.Join(err, wrong, invalid); err != nil {
			return nil, fmt.Errorf("%s: %w", entry.Name(), err)
		}
		all[k.Language] = append(all[k.Language], k)
	}
	return all, err
})
