package datetime

import (
	"regexp"
	"strconv"
	"strings"
)

// normalizeWide rewrites Chinese, Japanese and Korean dates with hyphens and colons,
// and English words for parts of the day and days of the week.
func normalizeWide(text string) string {
	text = strings.Map(func(r rune) rune {
		switch {
		case r >= '！' && r <= '～': // full width
			return r - '！' + '!'
		case r == '\u2212' || r >= '\u2010' && r <= '\u2015':
			return '-'
		case r == '\u2018' || r == '\u2019':
			return '\''
		case r == '\u200e' || r == '\u200f' || r == '\ufeff':
			return -1
		case r == '〜':
			return '~'
		}
		return r
	}, text)
	beijing := beijingTime.MatchString(text)
	if beijing {
		text = beijingTime.ReplaceAllString(text, " ")
	}
	text = easternPeriod.ReplaceAllString(text, " "+easternSeveral+" ")
	text = easternWeekday.ReplaceAllStringFunc(text, func(found string) string {
		for _, name := range easternWeekday.FindStringSubmatch(found)[1:] {
			if name != "" {
				return " " + easternDays[name] + " "
			}
		}
		return found
	})
	text = numerals.ReplaceAllStringFunc(text, func(found string) string {
		parts := numerals.FindStringSubmatch(found)
		return readNumeral(parts[1]) + parts[2]
	})
	text = shortYear.ReplaceAllString(text, "${1}20$2")
	text = morningTwelve.ReplaceAllString(text, " "+unclearTwelve+" ")
	text = eastern.ReplaceAllStringFunc(text, func(found string) string {
		parts := eastern.FindStringSubmatch(found)
		minute := map[string]string{"半": "30", "一刻": "15", "1刻": "15", "三刻": "45", "3刻": "45"}[parts[2]]
		if minute == "" {
			minute = parts[3]
		}
		return " " + twoDigits(parts[1]) + ":" + twoDigits(minute) + ":" + twoDigits(parts[4]) + " "
	})
	text = easternWords.Replace(strings.ToLower(text))
	text = strings.ReplaceAll(strings.Join(strings.Fields(text), " "), "- ", "-")
	if beijing {
		text += " utc+8"
	}
	return text
}

// unclearTwelve replaces matches of morningTwelve.
const unclearTwelve = "twelve"

// easternSeveral replaces matches of easternPeriod.
const easternSeveral = "several"

func twoDigits(number string) string { return ("00" + number)[min(len(number), 2):] }

var (
	eastern = regexp.MustCompile(`(\d{1,2}) ?[时時点點시] ?[钟鐘整]?(?:(半|[一三13]刻)|(\d{1,2}) ?[分분]?)? ?(?:(\d{1,2}) ?[秒초])?`)

	// shortYear is a two-digit year, marked by the character for year.
	shortYear = regexp.MustCompile(`(^|\D)(\d{2} ?[年년])`)

	// morningTwelve means noon to many people, but midnight to programs, which write colons.
	morningTwelve = regexp.MustCompile(`(?:上午|早上|午前) ?12 ?[时時点點]`)

	// easternPeriod matches two days of one month, or two months, which could be mistaken for a
	// single date.
	easternPeriod = regexp.MustCompile(`[年년] ?\d{1,2} ?[월月]? ?[-~至到] ?\d{1,2} ?[월月]|[月월] ?\d{1,2} ?[^\d年년月월]{1,12}\d{1,2} ?[日号號일]`)

	// beijingTime matches names of China's time zone.
	beijingTime = regexp.MustCompile(`[(]?(?:北京时间|北京時間|中国标准时间|中國標準時間|东八区|東八區)[)]?`)

	// easternWeekday matches days of the week. Some of the characters also mean
	// month or day.
	easternWeekday = regexp.MustCompile(`[(]?(?:星期|礼拜|禮拜|周|週)([一二三四五六日天])[)]?|([日月火水木金土])曜日?|([일월화수목금토])요일|[(]([日月火水木金土一二三四五六일월화수목금토])[)]`)

	easternDays = map[string]string{
		"日": "sun", "天": "sun", "一": "mon", "二": "tue", "三": "wed", "四": "thu", "五": "fri", "六": "sat",
		"月": "mon", "火": "tue", "水": "wed", "木": "thu", "金": "fri", "土": "sat",
		"일": "sun", "월": "mon", "화": "tue", "수": "wed", "목": "thu", "금": "fri", "토": "sat",
	}

	// numerals are Chinese numbers before a unit.
	numerals = regexp.MustCompile(`([〇零一二三四五六七八九十廿卅]+)([年月日号號时時点點分秒])`)

	easternWords = strings.NewReplacer(
		"年", "-", "년", "-", "月", "-", "월", "-", "日", " ", "号", " ", "號", " ", "일", " ",
		"上午", " am ", "凌晨", " am ", "早上", " am ", "早晨", " am ", "清晨", " am ", "午前", " am ", "오전", " am ", "早", " am ",
		"中午", " midday ", "正午", " midday ",
		"下午", " pm ", "午後", " pm ", "午后", " pm ", "오후", " pm ", "傍晚", " pm ",
		"晚上", " night ", "夜里", " night ", "深夜", " night ", "半夜", " night ", "午夜", " night ", "晚", " night ",
		"至", " to ", "到", " to ",
	)
)

// readNumeral converts a Chinese number to digits: 二〇二七 is 2027, and 三十一 is 31.
func readNumeral(text string) string {
	const digits = "〇一二三四五六七八九"
	var written strings.Builder
	tens, hasTens := 0, false
	last := -1
	for _, r := range text {
		switch r {
		case '十':
			tens, hasTens, last = max(last, 1), true, 0
		case '廿':
			tens, hasTens, last = 2, true, 0
		case '卅':
			tens, hasTens, last = 3, true, 0
		case '零':
			last = 0
			written.WriteByte('0')
		default:
			last = strings.IndexRune(digits, r) / len("〇")
			written.WriteByte(byte('0' + last))
		}
	}
	if hasTens {
		return strconv.Itoa(tens*10 + last)
	}
	return written.String()
}
