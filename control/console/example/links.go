package example

// links are those of a tea shop, by language, the least clicked first.
var links = map[string][]Link{
	"en": {
		{"map", "https://maps.example.com/shops", "All shops", nil, []string{"shops"}, 12, 0},
		{"club", "https://shop.example.com/club", "VIP club", []string{"wechat", "qq"}, []string{"groups"}, 45, 0},
		{"refill", "https://shop.example.com/refill?sku=442", "Refill in one tap", []string{"wechat"}, nil, 52, 5},
		{"survey", "https://forms.example.com/s/91f2c", "Three questions", []string{"dingtalk"}, nil, 60, 0},
		{"join", "https://shop.example.com/partners?from=wechat", "Partner programme", []string{"wechat", "weibo"}, []string{"partners"}, 70, 0},
		{"care", "https://www.example.com/brew/green", "How to brew it", nil, nil, 82, 0},
		{"dock", "https://maps.example.com/place/8842", "Harbour shop, map", nil, []string{"shops"}, 105, 3},
		{"tour", "https://visit.example.com/garden/april", "Tea garden tour", nil, []string{"spring"}, 122, 0},
		{"card", "https://shop.example.com/coupon/0312", "Member coupon", []string{"wechat", "alipay"}, []string{"weekly"}, 138, 0},
		{"app", "https://apps.example.com/tea", "Get the app", []string{"qq", "douyin"}, nil, 172, 0},
		{"menu", "https://files.example.com/menu/spring.pdf", "In-store menu", nil, []string{"shops"}, 218, 2},
		{"gift", "https://shop.example.com/gift?batch=7", "New year gift, first 500", nil, []string{"spring"}, 274, 0},
		{"live", "https://live.example.com/room/2716", "Wednesday live show", []string{"wechat", "qq"}, []string{"weekly"}, 380, 4},
		{"spring", "https://shop.example.com/spring/new-tea?from=poster", "Spring tea is here", []string{"wechat", "qq"}, []string{"spring"}, 700, 2},
	},
	"zh": {
		{"map", "https://maps.example.com/shops", "全部门店", nil, []string{"门店"}, 12, 0},
		{"club", "https://shop.example.com/club", "会员俱乐部", []string{"wechat", "qq"}, []string{"社群"}, 45, 0},
		{"refill", "https://shop.example.com/refill?sku=442", "一键回购", []string{"wechat"}, nil, 52, 5},
		{"wen", "https://forms.example.com/s/91f2c", "三个问题", []string{"dingtalk"}, nil, 60, 0},
		{"koc", "https://shop.example.com/partners?from=wechat", "推广联盟", []string{"wechat", "weibo"}, []string{"推广"}, 70, 0},
		{"pao", "https://www.example.com/brew/green", "绿茶怎么泡", nil, nil, 82, 0},
		{"gang", "https://maps.example.com/place/8842", "港口店地图", nil, []string{"门店"}, 105, 3},
		{"tour", "https://visit.example.com/garden/april", "茶园一日", nil, []string{"春茶"}, 122, 0},
		{"quan", "https://shop.example.com/coupon/0312", "会员领券", []string{"wechat", "alipay"}, []string{"每周"}, 138, 0},
		{"app", "https://apps.example.com/tea", "下载应用", []string{"qq", "douyin"}, nil, 172, 0},
		{"menu", "https://files.example.com/menu/spring.pdf", "门店菜单", nil, []string{"门店"}, 218, 2},
		{"liwu", "https://shop.example.com/gift?batch=7", "新年礼，前 500 名", nil, []string{"春茶"}, 274, 0},
		{"zhibo", "https://live.example.com/room/2716", "周三直播间", []string{"wechat", "qq"}, []string{"每周", "直播"}, 380, 4},
		{"xincha", "https://shop.example.com/spring/new-tea?from=poster", "春茶上新", []string{"wechat", "qq"}, []string{"春茶"}, 700, 2},
	},
}
