package charset_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"

	"suodi/control/feature/transfer/exchange/charset"
)

// titles are texts in each encoding. All texts of an encoding together must identify
// it, and for the first four, the usual encodings, each text alone.
var titles = []struct {
	name  string
	table encoding.Encoding
	texts []string
}{
	{"GB18030", simplifiedchinese.GB18030, []string{
		"学校", "实习", "开放日", "短链接", "缩地", "春节促销活动", "VIP会员", "客服电话", "菜单", "新品", "特价优惠", "首页", "关于我们", "联系方式", "2027年报名表", "“双十一”大促", "网店（天猫）", "公众号", "下载App", "北京", "上海", "门票",
	}},
	{"Big5", traditionalchinese.Big5, []string{"菜單", "新品", "特價優惠", "開放日", "學校", "實習", "春節促銷", "會員中心", "下載專區", "關於我們", "聯絡我們", "臺北", "購物車", "門票", "訂位"}},
	{"Shift_JIS", japanese.ShiftJIS, []string{"メニュー", "新商品のご案内", "お問い合わせ", "会社概要", "採用情報", "ホーム", "資料請求はこちら", "東京店", "春のセール"}},
	{"Windows-1252", charmap.Windows1252, []string{
		"Bücher", "Café", "Zur Brücke – 2 €", "Über uns", "Größe", "Español", "Año nuevo", "São Paulo", "Noël", "Crème brûlée", "Smørrebrød", "Ärzte", "Straße", "À propos", "Élysée", "L’été", "Ö", "Menü",
	}},
	{"EUC-KR", korean.EUCKR, []string{"메뉴", "신제품 안내", "자주 묻는 질문", "이벤트", "고객센터 안내"}},
	{"Windows-1251", charmap.Windows1251, []string{"Меню", "Новости", "О компании", "Цены и услуги", "Книги"}},
	{"Macintosh", charmap.Macintosh, []string{"Café", "Bücher", "Größe"}},
	{"IBM850", charmap.CodePage850, []string{"Café", "Bücher"}},
}

func TestDetect(t *testing.T) {
	t.Parallel()
	for i, file := range titles {
		for _, title := range append(file.texts, strings.Join(file.texts, "\n")) {
			encoded, err := file.table.NewEncoder().String(title)
			if err != nil {
				t.Fatalf("%s: %v", title, err)
			}
			got, err := charset.Detect([]byte("slug,url,title\r\na,https://example.com/a," + encoded + "\r\n"))
			var ambiguous *charset.AmbiguousError
			if i >= 4 && errors.As(err, &ambiguous) && !strings.Contains(title, "\n") {
				continue
			}
			if text, ok := got.Decode([]byte(encoded)); err != nil || !ok || string(text) != title {
				t.Errorf("%.20q in %s: %s, %.20q, %v", title, file.name, got, text, err)
			}
			if got, err := charset.Detect([]byte(title)); err != nil || got != charset.UTF8 {
				t.Errorf("%.20q in UTF-8: %s, %v", title, got, err)
			}
		}
	}
}

// TestNarrowKana checks that half-width katakana are not taken for rare Chinese characters.
func TestNarrowKana(t *testing.T) {
	t.Parallel()
	words := []string{"ﾒﾆｭｰ", "ﾊﾟｽﾜｰﾄﾞ", "ｶﾀﾛｸﾞ", "ｷｬﾝﾍﾟｰﾝ", "ｵﾝﾗｲﾝｼｮｯﾌﾟ", "ﾔﾏﾀﾞ ﾀﾛｳ", "ｻｲﾄ", "東京ｲﾍﾞﾝﾄ", "ｱｸｾｽﾏｯﾌﾟ"}
	title := strings.Join(words, "\n")
	encoded, err := japanese.ShiftJIS.NewEncoder().String(title)
	if err != nil {
		t.Fatal(err)
	}
	got, err := charset.Detect([]byte("slug,url,title\r\na,https://example.com/a," + encoded + "\r\n"))
	if text, ok := got.Decode([]byte(encoded)); err != nil || !ok || string(text) != title {
		t.Errorf("%s, %.40q, %v", got, text, err)
	}
}

// TestMixed checks that a file may mix lines in UTF-8 and in another encoding.
func TestMixed(t *testing.T) {
	t.Parallel()
	gbk, err := simplifiedchinese.GBK.NewEncoder().String("学校")
	if err != nil {
		t.Fatal(err)
	}
	lines := []string{"短链接", "Café", gbk, "plain"}
	e, err := charset.Detect([]byte(strings.Join(lines, "\n")))
	if err != nil || e.String() != "GB18030" {
		t.Fatalf("%s, %v", e, err)
	}
	var got []string
	for _, line := range lines {
		text, _ := e.Decode([]byte(line))
		got = append(got, string(text))
	}
	if !slices.Equal(got, []string{"短链接", "Café", "学校", "plain"}) {
		t.Errorf("%q", got)
	}
}

// TestNoText checks that an invalid line stays invalid, and does not affect
// others.
func TestNoText(t *testing.T) {
	t.Parallel()
	for _, noise := range []string{"\xff\xff", "\xfe\xdc\xff\x90\x81", "\x80\x81\x82\x83"} {
		e, err := charset.Detect([]byte("短链接\na," + noise + "\nb"))
		if err != nil {
			t.Errorf("%q: %v", noise, err)
		}
		if text, ok := e.Decode([]byte(noise)); ok {
			t.Errorf("%q: %q in %s", noise, text, e)
		}
		if text, ok := e.Decode([]byte("短链接")); !ok || string(text) != "短链接" {
			t.Errorf("a valid line is %q", text)
		}
	}
}

func TestAmbiguous(t *testing.T) {
	t.Parallel()
	_, err := charset.Detect([]byte("slug,title\na,\xb8\xde\xb4\xba\n"))
	var ambiguous *charset.AmbiguousError
	if !errors.As(err, &ambiguous) || ambiguous.Readings[0] == ambiguous.Readings[1] {
		t.Errorf("%v", err)
	}
}

// TestRareCharacters checks that rare Chinese characters are not taken for Korean or
// Japanese in rarely used encodings.
func TestRareCharacters(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"姐乖爸氮姐乖爸氮姐乖爸", "妇哄岿鹃妇哄岿鹃妇哄", "垛浇矮科垛浇矮科垛"} {
		gbk, err := simplifiedchinese.GBK.NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		if e, err := charset.Detect([]byte("slug,title\na," + gbk + "\n")); err == nil && e.String() != "GB18030" {
			t.Errorf("%s is taken for %s", text, e)
		}
	}
}

func TestNamed(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{"gbk": "GB18030", "Shift-JIS": "Shift_JIS", "latin1": "Windows-1252", "utf-8": "UTF-8", "BIG5": "Big5", "cp1251": "Windows-1251"} {
		if e, err := charset.Named(name); err != nil || e.String() != want {
			t.Errorf("%s: %s, %v", name, e, err)
		}
	}
	if _, err := charset.Named("klingon"); err == nil || !strings.Contains(err.Error(), "choose from UTF-8, GB18030") {
		t.Error(err)
	}
}

func FuzzDetect(f *testing.F) {
	f.Add([]byte("a,\xd1\xa7\xd0\xa3\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		e, err := charset.Detect(text)
		if err != nil {
			return
		}
		for line := range bytes.Lines(text) {
			if decoded, ok := e.Decode(line); ok && bytes.ContainsRune(decoded, 0xfffd) && !bytes.ContainsRune(line, 0xfffd) {
				t.Errorf("%q is %q in %s", line, decoded, e)
			}
		}
	})
}
