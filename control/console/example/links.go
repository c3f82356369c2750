package example

// links are those of a tea shop, by language, the least clicked first.
var links = map[string][]Link{
	"en": {
		{Slug: "map", URL: "https://maps.example.com/shops", Title: "All shops", Tags: []string{"shops"}, daily: 12},
		{
			Slug: "club", URL: "https://shop.example.com/club", Title: "VIP club",
			Guard: []string{"wechat", "qq"}, Tags: []string{"groups"}, daily: 45,
		},
		{
			Slug: "refill", URL: "https://shop.example.com/refill?sku=442", Title: "Refill in one tap",
			Guard: []string{"wechat"}, daily: 52, weekly: 5,
		},
		{
			Slug: "survey", URL: "https://forms.example.com/s/91f2c", Title: "Three questions",
			Guard: []string{"dingtalk"}, daily: 60,
		},
		{
			Slug: "join", URL: "https://shop.example.com/partners?from=wechat", Title: "Partner programme",
			Guard: []string{"wechat", "weibo"}, Tags: []string{"partners"}, daily: 70,
		},
		{Slug: "care", URL: "https://www.example.com/brew/green", Title: "How to brew it", daily: 82},
		{
			Slug: "dock", URL: "https://maps.example.com/place/8842", Title: "Harbour shop, map",
			Tags: []string{"shops"}, daily: 105, weekly: 3,
		},
		{
			Slug: "tour", URL: "https://visit.example.com/garden/april", Title: "Tea garden tour",
			Tags: []string{"spring"}, daily: 122,
		},
		{
			Slug: "card", URL: "https://shop.example.com/coupon/0312", Title: "Member coupon",
			Guard: []string{"wechat", "alipay"}, Tags: []string{"weekly"}, daily: 138,
		},
		{
			Slug: "app", URL: "https://apps.example.com/tea", Title: "Get the app",
			Guard: []string{"qq", "douyin"}, daily: 172,
		},
		{
			Slug: "menu", URL: "https://files.example.com/menu/spring.pdf", Title: "In-store menu",
			Tags: []string{"shops"}, daily: 218, weekly: 2,
		},
		{
			Slug: "gift", URL: "https://shop.example.com/gift?batch=7", Title: "New year gift, first 500",
			Tags: []string{"spring"}, daily: 274,
		},
		{
			Slug: "live", URL: "https://live.example.com/room/2716", Title: "Wednesday live show",
			Guard: []string{"wechat", "qq"}, Tags: []string{"weekly"}, daily: 380, weekly: 4,
		},
		{
			Slug: "spring", URL: "https://shop.example.com/spring/new-tea?from=poster", Title: "Spring tea is here",
			Guard: []string{"wechat", "qq"}, Tags: []string{"spring"}, daily: 700, weekly: 2,
		},
	},
	"zh": {
		{Slug: "map", URL: "https://maps.example.com/shops", Title: "全部门店", Tags: []string{"门店"}, daily: 12},
		{
			Slug: "club", URL: "https://shop.example.com/club", Title: "会员俱乐部",
			Guard: []string{"wechat", "qq"}, Tags: []string{"社群"}, daily: 45,
		},
		{
			Slug: "refill", URL: "https://shop.example.com/refill?sku=442", Title: "一键回购",
			Guard: []string{"wechat"}, daily: 52, weekly: 5,
		},
		{
			Slug: "wen", URL: "https://forms.example.com/s/91f2c", Title: "三个问题",
			Guard: []string{"dingtalk"}, daily: 60,
		},
		{
			Slug: "koc", URL: "https://shop.example.com/partners?from=wechat", Title: "推广联盟",
			Guard: []string{"wechat", "weibo"}, Tags: []string{"推广"}, daily: 70,
		},
		{Slug: "pao", URL: "https://www.example.com/brew/green", Title: "绿茶怎么泡", daily: 82},
		{
			Slug: "gang", URL: "https://maps.example.com/place/8842", Title: "港口店地图",
			Tags: []string{"门店"}, daily: 105, weekly: 3,
		},
		{
			Slug: "tour", URL: "https://visit.example.com/garden/april", Title: "茶园一日",
			Tags: []string{"春茶"}, daily: 122,
		},
		{
			Slug: "quan", URL: "https://shop.example.com/coupon/0312", Title: "会员领券",
			Guard: []string{"wechat", "alipay"}, Tags: []string{"每周"}, daily: 138,
		},
		{
			Slug: "app", URL: "https://apps.example.com/tea", Title: "下载应用",
			Guard: []string{"qq", "douyin"}, daily: 172,
		},
		{
			Slug: "menu", URL: "https://files.example.com/menu/spring.pdf", Title: "门店菜单",
			Tags: []string{"门店"}, daily: 218, weekly: 2,
		},
		{
			Slug: "liwu", URL: "https://shop.example.com/gift?batch=7", Title: "新年礼，前 500 名",
			Tags: []string{"春茶"}, daily: 274,
		},
		{
			Slug: "zhibo", URL: "https://live.example.com/room/2716", Title: "周三直播间",
			Guard: []string{"wechat", "qq"}, Tags: []string{"每周", "直播"}, daily: 380, weekly: 4,
		},
		{
			Slug: "xincha", URL: "https://shop.example.com/spring/new-tea?from=poster", Title: "春茶上新",
			Guard: []string{"wechat", "qq"}, Tags: []string{"春茶"}, daily: 700, weekly: 2,
		},
	},
}
