package endpoint

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"golang.org/x/text/language"

	"suodi/control/api/chinese"
	"suodi/control/protocol/link"
)

// ReadsChinese reports whether an Accept-Language header prefers Chinese to English.
func ReadsChinese(header string) bool {
	tags, _, err := language.ParseAcceptLanguage(header)
	if err != nil {
		return false
	}
	for _, tag := range tags {
		switch base, _ := tag.Base(); base.String() {
		case "zh":
			return true
		case "en":
			return false
		}
	}
	return false
}

// technical matches what helps only programs: which operation to call, and names of fields. Quoted values come
// first, so that they stay as they are.
var technical = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|(?:; ?|；|\? ?|？)(?:GET|POST|PUT|PATCH|DELETE) [^;；"]*` +
	`|\b[a-z]+(?:_[a-z]+)+\b`)

// InConsole reports whether a person reads the answers: in a browser, the page of a signed link and the example have no
// session.
func (c Caller) InConsole() bool { return c.session != nil || c.browser }

// ToReader translates a sentence into the client's language. In the console, fields are called by their labels.
func ToReader(ctx context.Context, text string) string {
	c := CallerOf(ctx)
	if c.chinese {
		text, _ = chinese.Translate(text)
	}
	if !c.InConsole() {
		return text
	}
	return technical.ReplaceAllStringFunc(text, func(found string) string {
		switch first := []rune(found)[0]; first {
		case '"':
			return found
		case '?', '？':
			return string(first)
		case ';', '；':
			return ""
		}
		return chinese.Label(found, c.chinese)
	})
}

// ownField matches the names of the API's own fields, which have labels.
var ownField = regexp.MustCompile(`^[a-z][a-z_]*$`)

// RefusalToReader translates the refusal of a table's cell. It may begin with the heading of a column, which is the
// user's own text and stays as it is.
func RefusalToReader(ctx context.Context, err error) string {
	var refusal *link.FieldError
	if !errors.As(err, &refusal) || ownField.MatchString(refusal.Field) {
		return ToReader(ctx, err.Error())
	}
	return refusal.Field + " " + ToReader(ctx, strings.TrimPrefix(refusal.Error(), refusal.Field+" "))
}

// MistakesToReader returns mistakes in a rule set in the client's language. What rules call things stays as it is.
func MistakesToReader(ctx context.Context, mistakes []*huma.ErrorDetail) []*huma.ErrorDetail {
	translated := make([]*huma.ErrorDetail, 0, len(mistakes))
	for _, m := range mistakes {
		one := *m
		if CallerOf(ctx).chinese {
			one.Message, _ = chinese.Translate(m.Message)
		}
		translated = append(translated, &one)
	}
	return translated
}

// InLanguage translates problems into the client's language.
func InLanguage(ctx huma.Context, _ string, v any) (any, error) {
	if model, ok := v.(*huma.ErrorModel); ok {
		return ModelToReader(ctx.Context(), model), nil
	}
	return v, nil
}

// ModelToReader returns a problem in the client's language.
func ModelToReader(ctx context.Context, model *huma.ErrorModel) *huma.ErrorModel {
	c := CallerOf(ctx)
	if !c.InConsole() && !c.chinese {
		return model
	}
	translated := *model
	translated.Detail, translated.Errors = ToReader(ctx, model.Detail), nil
	var named []string // what is wrong with each field that the detail names, by its label
	for _, e := range model.Errors {
		detail := *e
		detail.Message = ToReader(ctx, e.Message)
		translated.Errors = append(translated.Errors, &detail)
		field, ofBody := strings.CutPrefix(e.Location, "body.")
		if ofBody && field != "" && strings.Contains(model.Detail, field) {
			name := chinese.Label(field, c.chinese)
			if name[len(name)-1] < 0x80 || !c.chinese {
				name += " "
			}
			named = append(named, name+detail.Message)
		}
	}
	if c.InConsole() && len(named) > 0 && len(named) == len(model.Errors) {
		separator := "; "
		if c.chinese {
			separator = "；"
		}
		translated.Detail = strings.Join(named, separator)
	}
	return &translated
}
