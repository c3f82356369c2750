package move_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"suodi/control/feature/sites/move"
)

func anyPage(string) bool { return true }

func TestSuggestions(t *testing.T) {
	t.Parallel()
	pages := strings.Fields(`/ /about /contact /shop/ /shop/green-tea /shop/men/red-shirt /shop/women/red-shirt
		/shop/women/blue-shirt /blog/brewing-at-home /news/2024/annual-report /en/gift-cards /files/price-list.pdf
		/shop/item-123 /shop/1001 /商品/西湖龙井 /help/shipping-and-returns /zubehoer/gruene-kanne /shop/crème-brulée
		/shop/tea-pot /shop/kettle /shop/kettle-300 /shop/sencha /shop/schoen /shop/schon /shop/かき`)
	whole, visited := move.NewIndex(pages, true), move.NewIndex(pages, false)
	for _, c := range []struct {
		index      *move.Index
		path, want string
	}{
		{whole, "/About.html", "/about same_path"},
		{whole, "/index.php", "/ same_path"},
		{whole, "/shop/index.html", "/shop/ same_path"},
		{visited, "/shop/Green_Tea/", "/shop/green-tea same_path"},
		{whole, "/products/green-tea.html", "/shop/green-tea same_name"},
		{whole, "/old/西湖龙井.html", "/商品/西湖龙井 same_name"},
		{whole, "/downloads/price_list.pdf", "/files/price-list.pdf same_name"},
		{visited, "/women/blue-shirt", "/shop/women/blue-shirt same_name"},
		{visited, "/products/green-tea.html", "/shop/green-tea no_sitemap"},
		{whole, "/men/red-shirt", "/shop/men/red-shirt several"},
		{whole, "/men/blue-shirt", "/shop/women/blue-shirt other_section"},
		{whole, "/blog/green-tea", "/shop/green-tea other_section"},
		{whole, "/2019/annual-report", "/news/2024/annual-report other_section"},
		{whole, "/de/gift-cards", "/en/gift-cards other_section"},
		{whole, "/team/contact", "/contact common_name"},
		{whole, "/posts/1001", "/shop/1001 common_name"},
		{whole, "/products/4711-green-tea.html", "/shop/green-tea without_id"},
		{whole, "/products/green-tea-p12.html", "/shop/green-tea without_id"},
		{whole, "/shop/green-tea/4711", "/shop/green-tea without_id"},
		{whole, "/shop/sencha_4711", "/shop/sencha without_id"},
		{whole, "/shop/men/17-red-shirt", "/shop/men/red-shirt without_id"},
		{whole, "/zubehör/grüne-kanne-815", "/zubehoer/gruene-kanne without_id"},
		{whole, "/shop/kettle-200", "/shop/kettle several"},
		{whole, "/men/17-blue-shirt", "/shop/women/blue-shirt other_section"},
		{whole, "/shop/green-tea-2019", "/shop/green-tea alike"},
		{whole, "/shop/green-tea-2", "/shop/green-tea alike"},
		{whole, "/Zubehör/Grüne_Kanne.html", "/zubehoer/gruene-kanne transliterated"},
		{whole, "/zubeh%F6r/gr%FCne-kanne", "/zubehoer/gruene-kanne transliterated"},
		{whole, "/products/creme-brulee", "/shop/crème-brulée transliterated"},
		{whole, "/shop/schön", "/shop/schon several"},
		{whole, "/shop/tea-poet", "/shop/tea-pot alike"},
		{whole, "/shop/かぎ", " "},
		{whole, "/contcat", "/contact alike"},
		{whole, "/returns-and-shipping", "/help/shipping-and-returns alike"},
		{whole, "/shop/item-124", " "},
		{whole, "/green-tea.jpg", " "},
		{whole, "/wp-admin/setup.php", " "},
	} {
		found := c.index.Suggest(c.path, anyPage)
		if got := found.Page + " " + string(found.Reason); got != c.want {
			t.Errorf("%s: %q, want %q", c.path, got, c.want)
		}
	}
	if found := whole.Suggest("/about/", func(page string) bool { return page != "/about" }); found.Page != "" {
		t.Errorf("a page that is not usable was suggested: %v", found)
	}
}

// relaunch returns the old paths of a shop with their new ones. Some pages are given up, and have none. Names repeat
// between sections.
func relaunch(pages int) (moved map[string]string, kept []string) {
	random := rand.New(rand.NewPCG(1, 2))
	word := func() string {
		n := random.IntN(pages / 100)
		return string([]byte{'b' + byte(n%20), 'a', 'b' + byte(n/20%20), 'o', 'b' + byte(n/400%20)})
	}
	moved = map[string]string{}
	for len(moved) < pages {
		section := []string{"men", "women", "kids"}[random.IntN(3)]
		name := word() + "-" + word() + []string{"", "-" + word()}[random.IntN(2)]
		old := fmt.Sprintf("/catalog/%s/%s.html", section, name)
		if _, known := moved[old]; known {
			continue
		}
		moved[old] = ""
		if random.IntN(10) > 0 {
			moved[old] = fmt.Sprintf("/shop/%s/%s", section, name)
			kept = append(kept, moved[old])
		}
	}
	return moved, kept
}

// No sure suggestion is wrong, although pages that were given up have namesakes; and nearly every page is found.
func TestSureIsNeverWrong(t *testing.T) {
	t.Parallel()
	moved, kept := relaunch(2000)
	index := move.NewIndex(kept, true)
	sure, right := 0, 0
	for old, want := range moved {
		found := index.Match(old, anyPage)
		if found.Reason.IsSure() {
			sure++
			if found.Page != want {
				t.Fatalf("%s surely leads to %s, want %q", old, found.Page, want)
			}
		}
		if want != "" && (found.Page == want || index.Suggest(old, anyPage).Page == want) {
			right++
		}
	}
	if sure < len(kept)/2 || right < len(kept)*9/10 {
		t.Errorf("of %d, %d are sure and %d right", len(kept), sure, right)
	}
}

func BenchmarkSuggest(b *testing.B) {
	_, kept := relaunch(200_000)
	index := move.NewIndex(kept, true)
	for i := 0; b.Loop(); i++ {
		index.Suggest(kept[i%len(kept)]+"x", anyPage)
	}
}

// Whatever a visitor asks for, the suggestion is another page.
func FuzzSuggest(f *testing.F) {
	f.Add("/a/b.html", "/A//B/index.php")
	f.Add("/茶/.", "/\xff%20.pdf")
	f.Fuzz(func(t *testing.T, page, path string) {
		found := move.NewIndex([]string{page}, true).Suggest(path, func(page string) bool { return page != path })
		if found.Page != "" && (found.Page != page || found.Reason == "") {
			t.Errorf("%+v", found)
		}
	})
}
