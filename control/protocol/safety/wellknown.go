package safety

// wellKnown are hosts that people trust with passwords, money or their identity.
const wellKnown = `
	google.com gmail.com youtube.com apple.com icloud.com microsoft.com live.com office.com outlook.com windows.com
	facebook.com instagram.com whatsapp.com messenger.com twitter.com x.com linkedin.com tiktok.com telegram.org discord.com
	snapchat.com reddit.com pinterest.com zoom.us skype.com yahoo.com wikipedia.org netflix.com spotify.com twitch.tv
	steampowered.com steamcommunity.com roblox.com epicgames.com playstation.com nintendo.com

	amazon.com amazon.de amazon.co.uk amazon.co.jp ebay.com aliexpress.com alibaba.com walmart.com shopify.com etsy.com
	booking.com airbnb.com uber.com dhl.com fedex.com ups.com usps.com royalmail.com dpd.com

	paypal.com stripe.com wise.com revolut.com visa.com mastercard.com americanexpress.com chase.com bankofamerica.com
	wellsfargo.com citibank.com citi.com hsbc.com barclays.co.uk lloydsbank.com santander.com ing.com bnpparibas.com
	coinbase.com binance.com kraken.com metamask.io blockchain.com okx.com

	github.com gitlab.com dropbox.com adobe.com docusign.com salesforce.com slack.com notion.so cloudflare.com openai.com
	wordpress.com godaddy.com namecheap.com

	qq.com wechat.com weixin.qq.com baidu.com taobao.com tmall.com alipay.com jd.com pinduoduo.com meituan.com dianping.com
	douyin.com kuaishou.com bilibili.com weibo.com zhihu.com xiaohongshu.com 163.com 126.com sina.com.cn sohu.com youku.com
	aliyun.com dingtalk.com feishu.cn huawei.com xiaomi.com mi.com 12306.cn ctrip.com didiglobal.com 10086.cn 95516.com
	unionpay.com icbc.com.cn ccb.com abchina.com boc.cn bankcomm.com cmbchina.com psbc.com gov.cn

	line.me kakao.com naver.com rakuten.co.jp grab.com shopee.com lazada.com yandex.ru vk.com mail.ru ok.ru
`
