package browser_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
)

// saves returns the file that a button downloads.
func (p *page) saves(names string) string {
	p.t.Helper()
	p.value(`(window.saved = '', URL.createObjectURL = (file) => (file.text().then((text) => (window.saved = text)), 'data:,'))`)
	p.press(names)
	p.await("the file of "+names, `window.saved`)
	return p.value(`window.saved`)
}

// workbook returns an XLSX file with the rows of a table.
func workbook(t *testing.T, rows [][]string) []byte {
	t.Helper()
	sheet := "<worksheet><sheetData>"
	for i, row := range rows {
		sheet += "<row>"
		for j, cell := range row {
			if _, err := strconv.ParseFloat(cell, 64); err == nil {
				sheet += fmt.Sprintf(`<c r="%c%d"><v>%s</v></c>`, 'A'+j, i+1, cell)
			} else {
				sheet += fmt.Sprintf(`<c r="%c%d" t="inlineStr"><is><t>%s</t></is></c>`, 'A'+j, i+1, cell)
			}
		}
		sheet += "</row>"
	}
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	w, err := z.Create("xl/worksheets/sheet1.xml")
	if err == nil {
		_, err = w.Write([]byte(sheet + "</sheetData></worksheet>"))
	}
	if err := errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// customers follows a shop on a phone: orders from a script, tiers, greetings with links of their own for those who were
// lost, invitations for exactly the best, and a partner's month from the link to the payment.
func customers(t *testing.T, s *system, p *page) {
	const domain, chrome = "127.0.0.1", "Mozilla/5.0 (Linux; Android 14; Pixel 8) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/130.0.0.0 Mobile Safari/537.36"
	now := time.Now()
	p.signIn(token)
	for i := range 25 { // two buy most, and five were last seen in spring
		value, ago := 50, 10+i
		if i < 2 {
			value = 3000
		} else if i >= 20 {
			ago = 120
		}
		s.ask("POST", "/v1/conversions", fmt.Sprintf(`{"order":"T%02d","customer":"V%02d","value":%d,"currency":"CNY","at":%q}`, i, i, value, now.AddDate(0, 0, -ago).UTC().Format(time.RFC3339)))
	}
	// The shop's table has cells above its head, a refund above its order, and a row without a number.
	table, err := simplifiedchinese.GB18030.NewEncoder().String(`山岚茶馆订单,,,,
导出时间,2026-12-24,,,
订单号,客户姓名,手机号,订单状态,实付金额
2,王,13800138000,交易成功,-10
2,王,+86 138–0013–8000,交易成功,100
,,,,40
3,李,'13900139000,待付款,99
4,李,１３９００１３９０００,交易成功,20
5,赵,1.39E+10,交易成功,30
6,钱,138****8000,交易关闭,40
7,孙,+49 170 1234567 Sun,交易成功,10
`)
	file := filepath.Join(t.TempDir(), "orders.csv")
	if err := errors.Join(err, os.WriteFile(file, []byte(table), 0o600)); err != nil {
		t.Fatal(err)
	}
	sheet := filepath.Join(t.TempDir(), "orders.xlsx")
	if err := os.WriteFile(sheet, workbook(t, [][]string{
		{"订单号", "客户编号", "实付金额", "下单时间"}, {"X1", "V05", "59.899999999999999", now.AddDate(0, 0, -9).UTC().Format(time.DateOnly) + " 10:30 PM -0200"}, {"X2", "V05", "19.995", "2026-01-01"},
	}), 0o600); err != nil {
		t.Fatal(err)
	}
	s.ask("POST", "/v1/links", `{"slug":"hi","url":"https://shop.example.com/new"}`)
	s.ask("POST", "/v1/links", `{"slug":"wang","url":"https://shop.example.com/","tags":["partner:wang"]}`)

	p.press("数据")
	p.press("更多") // there are customers now
	p.press("客户")
	p.press("导入订单表")
	p.pick("dialog[open] input[type=file]", file)
	p.sees("4 × 没有日期")
	// What is typed into a date depends on the browser's language.
	p.value(fmt.Sprintf(`Object.assign(suodi.field('没有日期的订单算在'), {value: %q}).dispatchEvent(new Event('input'))`,
		now.AddDate(0, 0, -1).UTC().Format(time.DateOnly)))
	p.sees("4 单，¥150.00")
	p.sees("另有 3 条不算") // Nothing tells the row without a number from a subtotal.
	p.sees("这一行如果是合计，请删掉")
	p.sees("有 1 单的手机号带星号")
	p.sees("1 × 没付款")
	p.holds("orders-" + p.name)
	p.press("导入 4 单")
	p.sees("已导入 4 单。")
	p.press("关闭")
	for _, said := range []string{"已导入 2 单", "没有新订单。有 2 单已有记录"} {
		p.press("导入订单表")
		p.pick("dialog[open] input[type=file]", sheet)
		p.sees("2 单，¥79.90")
		p.press("导入 2 单")
		p.sees(said)
		p.press("关闭")
	}
	p.press("导入订单表")
	p.press("撤回")
	p.holds("order-imports-" + p.name)
	p.press("撤回这次导入")
	p.sees("已撤回：这次导入没有改动任何订单")
	p.press("关闭")
	p.sees("28 位客户")
	p.holds("customers-" + p.name)
	value := 0.0
	tiers, _ := s.ask("GET", "/v1/customers/tiers", "")["tiers"].([]any)
	for _, one := range tiers {
		value += one.(map[string]any)["value"].(float64)
	}
	if math.Round(1000*value) != 1000*(2*3000+23*50+90+20+10)+59900+19995 {
		t.Errorf("the customers' orders are worth %v", value)
	}
	some, _ := s.ask("GET", "/v1/customers?limit=6", "")["customers"].([]any)
	if last := some[5].(map[string]any)["last"]; last != now.AddDate(0, 0, -8).UTC().Format(time.DateOnly) {
		t.Errorf("the last order was on %v", last)
	}
	if list := string(s.send("GET", "/v1/customers?limit=10000", "")); strings.Contains(list, "Sun") || strings.Contains(list, "1234567") {
		t.Errorf("a phone number left the browser: %s", list)
	}
	p.press("邀请这 2 位进 VIP 群")
	p.fill("要发的话", "老客专享：【链接】")
	p.press("先建一个 VIP 群")
	p.fill("群活码的名称", "老客小群")
	p.fill("备用网址", "https://shop.example.com/")
	p.fill("短链后缀", "vip")
	p.press("创建")
	p.sees("老客小群")
	s.ask("PUT", "/v1/live-codes/127.0.0.1/vip/slots/1/code?wait=edges", `{"codes":[{"url":"https://work.weixin.qq.com/gm/vip"}]}`)
	p.goTo("/customers?invite") // as the page says once the group has its code
	p.await("the invitation as it was", `document.querySelector('dialog[open] textarea')?.value.startsWith('老客专享')`)
	p.press("关闭")
	p.press("邀请进 VIP 群") // the next tier
	p.await("invitations for the next tier", `document.querySelector('dialog[open] select')?.value === 'vip' && document.querySelector('dialog[open] textarea').value.includes('老客小群') && document.querySelectorAll('dialog[open] .person').length === 4`)
	p.choose("链接打开哪里", "hi")
	p.await("a message that fits the link", `document.querySelector('dialog[open] textarea').value.includes('可能喜欢')`)
	p.press("关闭")
	p.press("给这 4 位写推荐")
	p.sees("现在看不到手机号") // since the page was loaded again
	p.pick("dialog[open] input[type=file]", sheet)
	p.sees("找到 0 个手机号")
	p.pick("dialog[open] input[type=file]", file)
	p.sees("13800138000")
	if list := p.saves("导出名单"); !strings.Contains(list, "13800138000") || strings.Count(list, "看看：http") != 4 {
		t.Errorf("the list has not all 4 customers, or no phone numbers: %s", list)
	}
	p.click("a message to copy", `document.querySelector('dialog[open] .person > button:last-of-type')`)
	p.sees("共 4 位，已发 1 位")
	p.fill("要发的话", "上新了：【链接】")
	p.goTo("/customers") // as when a phone reloads the page while one is in the chat app
	p.press("接着发")
	p.sees("共 4 位，已发 1 位")
	p.sees("王 ")
	p.await("the message that was typed", `suodi.field('要发的话').value === '上新了：【链接】'`)
	p.press("发完了，从这台设备清除")
	p.await(
		"no number on the device",
		`!JSON.stringify(localStorage).includes('8000') && !suodi.text().includes('接着发')`,
	)
	own := regexp.MustCompile(`"(V\d+)","(http[^"]+)","([^"]+)"`)
	var invited []string
	for _, one := range []struct{ verb, slug, who string }{{"给这 5 位写问候", "hi", "V20 V21 V22 V23 V24"}, {"邀请这 2 位进 VIP 群", "vip", "V00 V01"}} {
		p.press(one.verb)
		p.await("a link of the shop's own", fmt.Sprintf(`document.querySelector('dialog[open] select')?.value === %q && !document.querySelector('dialog[open] option[value=wang]')`, one.slug))
		if one.slug == "hi" {
			p.click("orders from friends", `document.querySelector('dialog[open] [type=checkbox]')`)
		}
		p.await("a message for each", fmt.Sprintf(`document.querySelectorAll('dialog[open] .person').length === %d`, len(strings.Fields(one.who))))
		p.holds("customer-links-" + one.slug + "-" + p.name)
		p.await("a dialog that fits", `document.querySelector('dialog[open]').scrollWidth <= innerWidth`)
		var who []string
		for _, row := range own.FindAllStringSubmatch(p.saves("导出名单"), -1) {
			if who = append(who, row[1]); !strings.Contains(row[3], row[2]) {
				t.Errorf("the message %q lacks the link", row[3])
			}
			if one.slug == "vip" {
				invited = append(invited, row[2])
				continue
			}
			const shop = "https://shop.example.com/new?sclid="
			to := s.visit(row[2], chrome)
			for end := time.Now().Add(patience); !strings.HasPrefix(to, shop) && time.Now().Before(end); to = s.visit(row[2], chrome) {
				time.Sleep(30 * time.Millisecond)
			}
			if !strings.HasPrefix(to, shop) {
				t.Errorf("%s leads to %s", row[2], to)
			}
		}
		if strings.Join(who, " ") != one.who {
			t.Errorf("%s: the list has %s", one.verb, who)
		}
		p.press("关闭")
	}
	hasTapped := func(customer any) bool {
		return customer.(map[string]any)["last"] == time.Now().UTC().Format(time.DateOnly)
	}
	for end := time.Now().Add(patience); ; time.Sleep(100 * time.Millisecond) {
		lost := s.ask("GET", "/v1/customers?tier=lost", "")["customers"].([]any)
		if len(slices.DeleteFunc(lost, func(customer any) bool { return !hasTapped(customer) })) == 5 {
			break
		}
		if time.Now().After(end) {
			t.Fatal("the taps on the greetings were not noted, or have won somebody back")
		}
	}
	s.ask("POST", "/v1/conversions", `{"order":"back","customer":"V20","value":88,"currency":"CNY"}`) // which the shop knows no click of
	if sold := s.ask("GET", "/v1/results?link=127.0.0.1/hi", "")["now"].(map[string]any)["orders"]; sold != 1.0 {
		t.Errorf("after the greeting there are %v orders", sold)
	}
	s.leads(s.Edge+"/vip", chrome, "https://shop.example.com/") // who was not invited
	for _, url := range invited {
		p.load(url)
		p.await("the group's code", `document.querySelector('img.code')`)
	}

	p.goTo("/customers/partners")
	p.press("添加推荐人")
	p.fill("怎么称呼", "李姐陶艺")
	p.fill("链接后缀", "李姐")
	p.press("保存")
	p.await("the field that is wrong", `document.activeElement.getAttribute('aria-invalid') === 'true'`)
	p.fill("链接后缀", "li")
	p.fill("链接打开哪个网页", "https://shop.example.com/")
	p.holds("partner-new-" + p.name)
	p.press("保存")
	p.sees("李姐陶艺")
	p.sees("这个月还没有订单")

	// Three customers bought through the link 40 days ago, as an edge that was disconnected reports only now, and one today.
	// The order P-1004 came too soon after the click.
	at := now.AddDate(0, 0, -40)
	send, stop := s.shop().Edge(t.Context())
	defer stop()
	batch := &clicks.Batch{}
	for order, at := range map[string]time.Time{"P-1001": at, "P-1002": at, "P-1003": now, "P-1004": at} {
		sale, wrong := sales.Report{Order: order, At: at}.Check(nil, domain)
		if wrong != nil {
			t.Fatal(wrong)
		}
		wait := int64(60)
		if order == "P-1004" {
			wait = 1
		}
		sale.Click = (&clicks.Origin{At: at.Unix() - wait, Link: link.Key{Domain: domain, Slug: "li"}}).Append(nil)
		encoded, err := proto.Marshal(sale)
		if err != nil {
			t.Fatal(err)
		}
		batch.Sales = append(batch.Sales, encoded)
	}
	if _, err := send(batch); err != nil {
		t.Fatal(err)
	}
	for order, value := range map[string]int{"P-1001": 342, "P-1002": 100, "P-1004": 20} {
		s.ask("POST", "/v1/conversions", fmt.Sprintf(`{"order":%q,"value":%d,"currency":"CNY","at":%q}`, order, value, at.UTC().Format(time.RFC3339)))
	}
	s.ask("POST", "/v1/conversions", `{"order":"P-1003","value":80,"currency":"CNY"}`)
	s.ask("POST", "/v1/conversions", `{"order":"P-1002","refunded":50}`)
	s.ask("POST", "/v1/conversions", `{"order":"P-1004","refunded":10}`)

	month := "?month=" + at.Format("2006-01")
	p.goTo("/customers/partners/li" + month)
	p.sees("¥44.20")
	p.holds("partner-" + p.name)
	p.press("已付 ¥44.20")
	p.press("保存")
	p.await("the rest of the month, which is not paid", `suodi.text().includes('由店铺转账') && !document.querySelector('aside .main')`)
	p.goTo("/customers/partners/li")
	p.sees("-¥1.00")
	p.await("no decision about a refund", `!document.querySelector('section ul').innerText.includes('等你核对') && !document.querySelector('section .ways')`)
	p.sees("有 1 单等你核对") // of an earlier month
	p.goTo("/today")
	p.sees("有 1 单等你核对")
	p.holds("today-commissions-" + p.name)
	p.press("去核对") // in the month of the order
	p.press("不算")
	p.sees("日已付")
	p.goTo("/customers/partners" + month)
	if table := p.saves(
		"下载本月汇总",
	); !strings.Contains(
		table,
		`"li","李姐陶艺","`+at.Format("2006-01")+`",3,"","",44.2,"","CNY"`,
	) {
		t.Errorf("the month's table: %s", table)
	}
	if lines := p.saves("下载订单明细"); !strings.Contains(lines, `"…1001","订单",342,34.2,"CNY","已付"`) {
		t.Errorf("the month's orders: %s", lines)
	}
	p.goTo("/customers/partners/li") // the refund is taken from the next payment
	p.sees("-¥5.00")
	p.await("what the partner has earned, before it can be paid", `document.querySelector('.sum')?.innerText === '¥3.00'`)
	p.sees("¥8.00 过了退货期就能结算")
	address, _ := s.ask("GET", "/v1/partners/li", "")["url"].(string)
	p.run(navigate("about:blank"), navigate(address))
	p.sees("我的推广链接")
	p.picture("partner-page-" + p.name)
}
