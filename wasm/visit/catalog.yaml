# The platforms shipped with Suodi. Numbers are permanent: never change one, never use one
# twice; an obsolete platform becomes `retired: true`. Shipped entries use 1–127. `order`
# is the precedence within a kind, lowest first; the file follows it. Tokens are compared
# byte for byte.

# Apps ----------------------------------------------------------------------

- number: 1
  id: wecom
  zh: 企业微信
  en: WeCom
  kind: app
  order: 10 # before wechat, whose token it carries too
  match: ["wxwork/", "wxworklocal/"]
  packages: [com.tencent.wework, com.tencent.weworklocal]

- number: 2
  id: wechat
  zh: 微信
  en: WeChat
  kind: app
  order: 20 # before qqbrowser: carries MQQBrowser or QQBrowser if it uses their engine
  match: ["MicroMessenger/", "WindowsWechat", "MacWechat"]
  packages: [com.tencent.mm]

- number: 3
  id: dingtalk
  zh: 钉钉
  en: DingTalk
  kind: app
  order: 30 # before uc: carries UCBrowser on Android
  match: ["DingTalk/", "DingTalk(", "dingtalk-win/"]
  packages: [com.alibaba.android.rimet, com.alibaba.dingtalk.global]

- number: 4
  id: alipay
  zh: 支付宝
  en: Alipay
  kind: app
  order: 40
  match: ["AlipayClient/", "AliApp(AP/"]
  packages: [com.eg.android.AlipayGphone, hk.alipay.wallet]

- number: 5
  id: taobao
  zh: 淘宝 / 天猫
  en: Taobao / Tmall
  kind: app
  order: 50
  match: ["AliApp(TB/", "AliApp(TM/"]
  packages: [com.taobao.taobao, com.taobao.litetao, com.tmall.wireless]

- number: 6
  id: qq
  zh: QQ
  en: QQ
  kind: app
  order: 60 # includes TIM, its office edition, which sends the same tokens; Tencent Docs and QQ Reader send some of them, too
  match:
    - {all: ["V1_AND_SQ_"], none: ["TencentDocs/", "QQReader"]}
    - {all: ["V1_IPH_SQ_"], none: ["TencentDocs/", "QQReader"]}
    - {all: [" QQ/"], none: ["TencentDocs/"]}
    - " IPadQQ/"
  packages: [com.tencent.mobileqq, com.tencent.mobileqqi, com.tencent.qqlite, com.tencent.minihd.qq, com.tencent.tim]

- number: 7
  id: qzone
  zh: QQ 空间
  en: Qzone
  kind: app
  order: 70
  match: ["Qzone/", "QZONEJSSDK/"]
  packages: [com.qzone]

- number: 8
  id: weibo
  zh: 微博
  en: Weibo
  kind: app
  order: 80
  match: ["__weibo__", "Weibo ("]
  packages: [com.sina.weibo, com.sina.weibolite, com.weico.international]

- number: 9
  id: douyin
  zh: 抖音
  en: Douyin
  kind: app
  order: 90 # BytedanceWebview alone may be any ByteDance app
  match: ["aweme_", "aweme/", "com.ss.android.ugc.aweme", "com.ss.iphone.ugc.Aweme", "douyin_lite_"]
  packages: [com.ss.android.ugc.aweme, com.ss.android.ugc.aweme.lite, com.ss.android.ugc.live]

- number: 10
  id: tiktok
  zh: TikTok
  en: TikTok
  kind: app
  order: 100
  match: ["musical_ly", "trill_", "musically", "AppName/trill", "AppName/ultralite", "TikTok ", "com.ss.android.ugc.trill"]
  packages: [com.zhiliaoapp.musically, com.zhiliaoapp.musically.go, com.ss.android.ugc.trill, com.ss.android.ugc.tiktok.lite, com.tiktok.lite.go]

- number: 11
  id: toutiao
  zh: 今日头条
  en: Toutiao
  kind: app
  order: 110
  match: ["NewsArticle/", "NewsLite/"]
  packages: [com.ss.android.article.news, com.ss.android.article.lite]

- number: 12
  id: kuaishou
  zh: 快手
  en: Kuaishou
  kind: app
  order: 120
  match: ["Kwai/", "Kwai_", "ksNebula/"] # Kwai_Pro, Kwai_Lite and others abroad
  packages: [com.smile.gifmaker, com.kuaishou.nebula, com.kwai.video, com.kwai.bulldog]

- number: 13
  id: xiaohongshu
  zh: 小红书
  en: Xiaohongshu
  kind: app
  order: 130
  match: [{prefix: "discover/"}, " discover/", "xhsdiscover", " XHS/", "com.xingin.xhs"]
  packages: [com.xingin.xhs]

- number: 14
  id: feishu
  zh: 飞书
  en: Feishu / Lark
  kind: app
  order: 140
  match: ["Lark/", "Feishu"]
  packages: [com.ss.android.lark, com.larksuite.suite]

- number: 15
  id: bilibili
  zh: 哔哩哔哩
  en: Bilibili
  kind: app
  order: 150
  match: ["BiliApp/", "BiliDroid/", "bili-universal/", "bili-inter/", "bili-hd2/"]
  packages: [tv.danmaku.bili, tv.danmaku.bilibilihd, com.bilibili.app.in, com.bilibili.app.blue, com.bstar.intl]

- number: 16
  id: zhihu
  zh: 知乎
  en: Zhihu
  kind: app
  order: 160
  match: ["ZhihuHybrid", "osee2unifiedRelease", "com.zhihu.android"]
  packages: [com.zhihu.android]

- number: 17
  id: baidu
  zh: 百度
  en: Baidu
  kind: app
  order: 170
  match: ["baidubox", "BaiduBox"] # app, lite and other editions
  packages: [com.baidu.searchbox, com.baidu.searchbox.lite, com.baidu.searchbox.tomas]

- number: 18
  id: quark
  zh: 夸克
  en: Quark
  kind: app
  order: 180 # before uc, which it is built on
  match: ["Quark/", "QuarkPC/"]
  packages: [com.quark.browser]

- number: 19
  id: uc
  zh: UC 浏览器
  en: UC Browser
  kind: app
  order: 190
  match: ["UCBrowser/", "UCWEB", "UCMobile/", "UCPC/", "UCMini/", "UCTurbo/", {all: ["UBrowser/"], none: ["BIDUBrowser/"]}] # Baidu's browser contains the token
  packages: [com.UCMobile, com.UCMobile.intl, com.uc.browser.en, com.uc.browser.hd, com.ucturbo]

- number: 20
  id: qqbrowser
  zh: QQ 浏览器
  en: QQ Browser
  kind: app
  order: 200 # MQQBrowser/ contains the same token
  match: ["QQBrowser/", "QQBrowserLite/"]
  packages: [com.tencent.mtt]

- number: 21
  id: telegram
  zh: Telegram
  en: Telegram
  kind: app
  order: 210 # sends no token on iOS
  match: ["Telegram-Android"]
  packages: [org.telegram.messenger, org.telegram.messenger.web, org.telegram.messenger.beta, org.thunderdog.challegram]

- number: 22
  id: line
  zh: LINE
  en: LINE
  kind: app
  order: 220
  match: [" Line/"]
  packages: [jp.naver.line.android, com.linecorp.linelite]

- number: 23
  id: messenger
  zh: Messenger
  en: Messenger
  kind: app
  order: 230 # before facebook, whose tokens it carries
  match: ["FBAN/Messenger", "FBAN/Orca", "FB_IAB/Orca", "FB_IAB/MESSENGER", "MetaIAB Messenger"]
  packages: [com.facebook.orca, com.facebook.mlite]

- number: 24
  id: instagram
  zh: Instagram
  en: Instagram
  kind: app
  order: 240 # before facebook, whose tokens some versions carry
  match: ["Instagram ", "MetaIAB Instagram"]
  packages: [com.instagram.android, com.instagram.lite]

- number: 25
  id: threads
  zh: Threads
  en: Threads
  kind: app
  order: 250
  match: ["Barcelona ", "MetaIAB Threads"]
  packages: [com.instagram.barcelona]

- number: 26
  id: facebook
  zh: Facebook
  en: Facebook
  kind: app
  order: 260
  match: ["FBAN/", "FBAV/", "FB_IAB/", "MetaIAB"]
  packages: [com.facebook.katana, com.facebook.lite]

- number: 27
  id: x
  zh: X（推特）
  en: X / Twitter
  kind: app
  order: 270
  match: ["Twitter for iPhone", "Twitter for iPad", "TwitterAndroid"]
  packages: [com.twitter.android, com.twitter.android.lite]

- number: 28
  id: whatsapp
  zh: WhatsApp
  en: WhatsApp
  kind: app
  order: 280 # its preview fetcher sends the same token, see whatsappbot
  match: ["WhatsApp/", "WA4A/", "WA4B/", "WAiOS/", "[WA"]
  packages: [com.whatsapp, com.whatsapp.w4b]

- number: 29
  id: kakaotalk
  zh: KakaoTalk
  en: KakaoTalk
  kind: app
  order: 290
  match: ["KAKAOTALK"]
  packages: [com.kakao.talk]

- number: 30
  id: naver
  zh: NAVER
  en: NAVER
  kind: app
  order: 300
  match: ["NAVER(inapp"]
  packages: [com.nhn.android.search]

- number: 31
  id: snapchat
  zh: Snapchat
  en: Snapchat
  kind: app
  order: 310 # on Android the version follows without a slash, and no space precedes
  match: ["Snapchat"]
  packages: [com.snapchat.android]

- number: 32
  id: linkedin
  zh: 领英
  en: LinkedIn
  kind: app
  order: 320
  match: ["LinkedInApp"]
  packages: [com.linkedin.android, com.linkedin.android.lite]

- number: 33
  id: pinterest
  zh: Pinterest
  en: Pinterest
  kind: app
  order: 330
  match: ["[Pinterest/", {prefix: "Pinterest/"}, {prefix: "Pinterest for "}]
  packages: [com.pinterest, com.pinterest.twa]

- number: 34
  id: jd
  zh: 京东
  en: JD
  kind: app
  order: 340
  match: ["jdapp;", "jdltapp;"]
  packages: [com.jingdong.app.mall, com.jd.jdlite]

- number: 35
  id: meituan
  zh: 美团
  en: Meituan
  kind: app
  order: 350
  match: ["MeituanGroup/", "meituangroup/"]
  packages: [com.sankuai.meituan]

- number: 36
  id: pinduoduo
  zh: 拼多多
  en: Pinduoduo
  kind: app
  order: 360
  match: ["phh_android_version/", "phh_ios_version/"]
  packages: [com.xunmeng.pinduoduo]

- number: 37
  id: googleapp
  zh: Google 应用
  en: Google app
  kind: app
  order: 370 # on iOS; on Android it opens links in the browser
  match: [" GSA/"]

# General -------------------------------------------------------------------

- number: 48
  id: browser
  zh: 浏览器
  en: Browser
  kind: general
  order: 10

- number: 49
  id: webview
  zh: 应用内网页
  en: In-app WebView
  kind: general
  order: 20 # Android sends wv; iOS omits Safari. Some real browsers do so too
  match:
    - {all: ["; wv)"], none: ["rowser/", "OPR/", "OPT/", "OPX/", "DuckDuckGo/", "Focus/", "PHX/", "Puffin/", "EdgA/", "Ecosia ", "Brave/", "Vivaldi/", "Aloha/", "Whale/", "Maxthon/", "Quetta/", "Klar/"]}
    - {all: ["; wv)", "InAppBrowser/"]}
    - {all: ["(iPhone; ", "AppleWebKit/", " Mobile/"], none: ["Safari", "rowser/", "OPT/", "OPX/", "OPiOS/", "DuckDuckGo/", "FxiOS/", "CriOS/", "EdgiOS/", "MXiOS/", "Focus/", "Ecosia ", "Brave/", "Vivaldi/", "Aloha/", "Whale/", "Maxthon/", "Quetta/", "Klar/"]}
    - {all: ["(iPad; ", "AppleWebKit/", " Mobile/"], none: ["Safari", "rowser/", "OPT/", "OPX/", "OPiOS/", "DuckDuckGo/", "FxiOS/", "CriOS/", "EdgiOS/", "MXiOS/", "Focus/", "Ecosia ", "Brave/", "Vivaldi/", "Aloha/", "Whale/", "Maxthon/", "Quetta/", "Klar/"]}
    - {all: ["(Macintosh; ", "AppleWebKit/", " Mobile/"], none: ["Safari", "rowser/", "OPT/", "OPX/", "OPiOS/", "DuckDuckGo/", "FxiOS/", "CriOS/", "EdgiOS/", "MXiOS/", "Focus/", "Ecosia ", "Brave/", "Vivaldi/", "Aloha/", "Whale/", "Maxthon/", "Quetta/", "Klar/"]}

- number: 50
  id: miniprogram
  zh: 小程序
  en: Mini-program
  kind: general
  order: 30
  match: ["miniProgram", "MiniProgram", "miniprogram/", "Process/appbrand", "MicroApp/", "swan-baiduboxapp"]

- number: 51
  id: bot
  zh: 机器人
  en: Bot
  kind: general
  order: 40

# AI agents, by the purpose that their operators publish for each name. Names that only occur in robots.txt, such as
# Google-Extended, are in no user agent. Search engines that also feed AI, such as Googlebot and Applebot, are in none.

- number: 52
  id: ai-training
  zh: AI 训练爬虫
  en: AI training
  kind: general
  order: 50
  match:
    - "GPTBot"
    - "ClaudeBot"
    - "anthropic-ai"
    - "CCBot"
    - "Bytespider"
    - "meta-externalagent"
    - "Meta-ExternalAgent"
    - "FacebookBot/"
    - "Amazonbot"
    - "Google-CloudVertexBot"
    - "AI2Bot"
    - "Ai2Bot"
    - "cohere-training-data-crawler"
    - "DeepSeekBot"
    - "PanguBot"
    - "ChatGLM-Spider"
    - "Diffbot"
    - "omgili"
    - "Webzio-Extended"
    - "webzio-extended"
    - "Timpibot"
    - "img2dataset"
    - "ImagesiftBot"
    - "Kangaroo Bot"
    - "ICC-Crawler"
    - "Cotoyogi"
    - "SBIntuitionsBot"
    - "LAIONDownloader"
    - "laion-huggingface-processor"

- number: 53
  id: ai-search
  zh: AI 搜索爬虫
  en: AI search
  kind: general
  order: 60
  match:
    - "OAI-SearchBot"
    - "Claude-SearchBot"
    - "PerplexityBot"
    - "Amzn-SearchBot"
    - "meta-webindexer"
    - "Meta-WebIndexer"
    - "MistralAI-Index"
    - "AzureAI-SearchBot"
    - "DuckAssistBot"
    - "YouBot"
    - "PhindBot"
    - "Andibot"
    - "iAskBot"
    - "iaskspider"
    - "LinerBot"
    - "LinkupBot"
    - "TavilyBot"
    - "ExaBot"

- number: 54
  id: ai-assistant
  zh: 用户的 AI 助手
  en: A person's AI assistant
  kind: general
  order: 70
  match:
    - "ChatGPT-User"
    - "Claude-User"
    - "Claude-Web"
    - "Perplexity-User"
    - "MistralAI-User"
    - "Amzn-User"
    - "AmazonBuyForMe"
    - "NovaAct"
    - "meta-externalfetcher"
    - "Meta-ExternalFetcher"
    - "Gemini-Deep-Research"
    - "Google-Agent"
    - "GoogleAgent-"
    - "Google-NotebookLM"
    - "Manus-User"
    - "kagi-fetcher"

# Operating systems ---------------------------------------------------------

- number: 56
  id: windows
  zh: Windows
  en: Windows
  kind: os
  order: 10 # first: Windows Phone claims to be Android and iPhone as well
  match: [{all: ["Windows NT"], none: ["OpenHarmony", "HarmonyOS"]}, "Windows Phone", "Windows;", {all: ["Windows)"], none: ["HeyTapBrowser/"]}, "Windows CE", "WindowsCE", "Windows Mobile", "Windows 9", "Windows 2000", "Microsoft Windows"]

- number: 57
  id: otheros
  zh: 其他系统
  en: Other system
  kind: os
  order: 20 # systems that look like Android or Linux; also everything that matches nothing
  match: ["KAIOS/", "KaiOS", "Tizen", "Web0S", "Sailfish"]

- number: 58
  id: harmonyos
  zh: 鸿蒙
  en: HarmonyOS
  kind: os
  order: 30 # before android, which it claimed to be until version 4
  match: ["HarmonyOS", "OpenHarmony", "ArkWeb/", "Hmos/"]

- number: 59
  id: ios
  zh: iOS
  en: iOS
  kind: os
  order: 40 # an Android phone may be called iPhone, an iOS app may have Android in its name; Macs send their processor after Darwin
  match: # on an iPad, browsers other than Safari add their own token to Macintosh
    - {all: ["Macintosh", "CriOS/"]}
    - {all: ["Macintosh", "FxiOS/"]}
    - {all: ["Macintosh", "EdgiOS/"]}
    - {all: ["Macintosh", "OPiOS/"]}
    - {all: ["Macintosh", "OPT/"]}
    - {all: ["Macintosh", " GSA/"]}
    - {all: ["Macintosh", " Mobile/"]}
    - "(iPhone;"
    - "(iPad;"
    - "(iPod"
    - "iPh OS"
    - {all: ["iPhone"], none: ["Android"]}
    - {all: ["iPad"], none: ["Android"]}
    - {all: ["CFNetwork/", "Darwin/"], none: ["x86_64", "i386", "Mac OS X", "Macintosh"]}

- number: 60
  id: android
  zh: 安卓
  en: Android
  kind: os
  order: 50 # browsers that only phones and tablets have ask for the desktop site as Linux or Windows
  match: ["Android", "(android ", "; Adr ", {all: ["Linux;", "Silk/"]}, {all: ["X11;", "SamsungBrowser/"]}, "HeyTapBrowser/"]

- number: 61
  id: chromeos
  zh: ChromeOS
  en: ChromeOS
  kind: os
  order: 60
  match: ["CrOS "]

- number: 62
  id: macos
  zh: macOS
  en: macOS
  kind: os
  order: 70
  match: ["Macintosh", "Mac OS X", "Mac_PowerPC", {all: ["CFNetwork/", "Darwin/"]}]

- number: 63
  id: linux
  zh: Linux
  en: Linux
  kind: os
  order: 80
  match: ["Linux", "linux-gnu"]

# Forms ---------------------------------------------------------------------

- number: 64
  id: tablet
  zh: 平板
  en: Tablet
  kind: form
  order: 10 # a browser on an Android phone sends Mobile; Telegram's never does
  match:
    - "(iPad;"
    - {all: ["iPad"], none: ["Android", "Windows Phone"]}
    - {all: ["Macintosh", "CriOS/"]}
    - {all: ["Macintosh", "FxiOS/"]}
    - {all: ["Macintosh", "EdgiOS/"]}
    - {all: ["Macintosh", "OPiOS/"]}
    - {all: ["Macintosh", "OPT/"]}
    - {all: ["Macintosh", " GSA/"]}
    - {all: ["Macintosh", " Mobile/"]}
    - "Tablet;"
    - {all: ["Linux;", "Silk/"], none: ["Mobile"]}
    - {all: ["Android", "AppleWebKit/"], none: ["Mobile", "Telegram-Android", "Windows Phone"]}
    - {all: ["Android", "-W09"]} # Huawei's and Honor's tablets without telephone
    - {all: ["Android", "-W19"]}
    - {all: ["Android", "-W29"]}

- number: 65
  id: mobile
  zh: 手机
  en: Mobile
  kind: form
  order: 20
  match: ["Mobile", "iPhone", "iPod", "Android", "(android ", "(Phone;", "Windows Phone", "KAIOS/", "BlackBerry", "BB10;", "Opera Mini", "Opera Mobi", "UCWEB", "Symbian", "MIDP", {all: ["CFNetwork/", "Darwin/"], none: ["x86_64", "i386", "Mac OS X", "Macintosh"]}]

- number: 66
  id: desktop
  zh: 电脑
  en: Desktop
  kind: form
  order: 30 # everything else

# Crawlers ------------------------------------------------------------------

- number: 72
  id: googlebot
  zh: Google 爬虫
  en: Googlebot
  kind: crawler
  order: 10
  match: ["Googlebot", "GoogleOther", "Google-InspectionTool", "Storebot-Google", "AdsBot-Google", "Mediapartners-Google", "APIs-Google", "FeedFetcher-Google"]

- number: 73
  id: bingbot
  zh: 必应爬虫
  en: Bingbot
  kind: crawler
  order: 20
  match: ["bingbot", "BingPreview/", "adidxbot", "msnbot"]

- number: 74
  id: baiduspider
  zh: 百度爬虫
  en: Baiduspider
  kind: crawler
  order: 30
  match: ["Baiduspider"]

- number: 75
  id: sogou
  zh: 搜狗爬虫
  en: Sogou
  kind: crawler
  order: 40 # Sogou's browsers are not crawlers
  match: [{all: ["Sogou", "spider"]}, {all: ["Sogou", "Spider"]}]

- number: 76
  id: so360
  zh: 360 爬虫
  en: 360Spider
  kind: crawler
  order: 50
  match: ["360Spider", "HaosouSpider"]

- number: 77
  id: bytespider
  zh: 字节爬虫
  en: Bytespider
  kind: crawler
  order: 60
  match: ["Bytespider", "TikTokSpider", "ToutiaoSpider"]

- number: 78
  id: yandexbot
  zh: Yandex 爬虫
  en: YandexBot
  kind: crawler
  order: 70
  match: ["YandexBot/", "YandexMobileBot/", {all: ["Yandex", "yandex.com/bots"]}]

- number: 79
  id: duckduckbot
  zh: DuckDuckGo 爬虫
  en: DuckDuckBot
  kind: crawler
  order: 80
  match: ["DuckDuckBot", "DuckAssistBot", "DuckDuckGo-Favicons-Bot"]

- number: 80
  id: applebot
  zh: 苹果爬虫
  en: Applebot
  kind: crawler
  order: 90
  match: ["Applebot"]

- number: 81
  id: facebookbot
  zh: Facebook 预览
  en: Facebook preview
  kind: crawler
  order: 100 # iMessage, KakaoTalk and LINE use the same name for their previews
  match:
    - {all: ["facebookexternalhit"], none: ["Twitterbot", "kakaotalk-scrap/", "line-poker/"]}
    - "facebookcatalog/"
    - "meta-externalagent/"
    - "meta-externalfetcher/"
    - "FacebookBot/"

- number: 82
  id: twitterbot
  zh: X（推特）预览
  en: X / Twitter preview
  kind: crawler
  order: 110
  match: [{all: ["Twitterbot"], none: ["facebookexternalhit"]}]

- number: 83
  id: linkedinbot
  zh: 领英预览
  en: LinkedIn preview
  kind: crawler
  order: 120
  match: ["LinkedInBot"]

- number: 84
  id: slackbot
  zh: Slack 预览
  en: Slack preview
  kind: crawler
  order: 130
  match: ["Slackbot", "Slack-ImgProxy"]

- number: 85
  id: discordbot
  zh: Discord 预览
  en: Discord preview
  kind: crawler
  order: 140
  match: ["Discordbot"]

- number: 86
  id: telegrambot
  zh: Telegram 预览
  en: Telegram preview
  kind: crawler
  order: 150
  match: ["TelegramBot"]

- number: 87
  id: whatsappbot
  zh: WhatsApp 预览
  en: WhatsApp preview
  kind: crawler
  order: 160 # only the app's name and version
  match: [{prefix: "WhatsApp/"}]

- number: 88
  id: skypebot
  zh: Skype / Teams 预览
  en: Skype / Teams preview
  kind: crawler
  order: 170
  match: ["SkypeUriPreview"]

- number: 89
  id: gptbot
  zh: OpenAI 爬虫
  en: GPTBot
  kind: crawler
  order: 180
  match: ["GPTBot", "OAI-SearchBot", "ChatGPT-User"]

- number: 90
  id: claudebot
  zh: Claude 爬虫
  en: ClaudeBot
  kind: crawler
  order: 190
  match: ["ClaudeBot", "Claude-User", "Claude-SearchBot", "Claude-Web", "anthropic-ai"]

- number: 91
  id: ccbot
  zh: Common Crawl
  en: CCBot
  kind: crawler
  order: 200
  match: ["CCBot"]

- number: 92
  id: perplexitybot
  zh: Perplexity 爬虫
  en: PerplexityBot
  kind: crawler
  order: 210
  match: ["PerplexityBot", "Perplexity-User"]

- number: 93
  id: monitor
  zh: 可用性监测
  en: Uptime monitor
  kind: crawler
  order: 220
  match:
    - "UptimeRobot/"
    - "Pingdom"
    - "StatusCake"
    - "Better Uptime"
    - "Site24x7"
    - "NewRelicPinger/"
    - "Uptime-Kuma/"
    - "Datadog/Synthetics"
    - "DatadogSynthetics"
    - "HetrixTools"
    - "updown.io"
    - "Freshping"
    - "jetmon/"
    - "JianKongBao"
    - "DNSPod-Monitor"
    - "GoogleStackdriverMonitoring"
    - "GoogleHC/"
    - "ELB-HealthChecker/"
    - "kube-probe/"
    - "Blackbox Exporter/"
    - "check_http/"
    - "Zabbix"
    - "Checkly/"

- number: 94
  id: script
  zh: 脚本和程序库
  en: Script or library
  kind: crawler
  order: 230 # apps put okhttp and the like after their own name, so these match only at the start
  match:
    - {prefix: "curl/"}
    - {prefix: "Wget/"}
    - {prefix: "python-requests/"}
    - {prefix: "Python-urllib/"}
    - {prefix: "python-httpx/"}
    - {prefix: "Python/"}
    - {prefix: "Go-http-client/"}
    - {prefix: "okhttp/"}
    - {prefix: "Java/"}
    - {prefix: "Java-http-client/"}
    - {prefix: "Apache-HttpClient/"}
    - {prefix: "axios/"}
    - {prefix: "node-fetch"}
    - {prefix: "undici"}
    - {prefix: "got ("}
    - {prefix: "PostmanRuntime/"}
    - {prefix: "insomnia/"}
    - {prefix: "HTTPie/"}
    - {prefix: "libwww-perl/"}
    - {prefix: "GuzzleHttp/"}
    - {prefix: "Scrapy/"}
    - {prefix: "Dart/"}
    - {prefix: "reqwest/"}
    - {prefix: "Ruby"}
    - {prefix: "libcurl"}
    - {prefix: "fasthttp"}
    - {prefix: "ApacheBench/"}
    - "HeadlessChrome"
    - "PhantomJS/"
    - "Playwright/"
    - "Puppeteer"

- number: 95
  id: otherbot
  zh: 其他机器人
  en: Other bot
  kind: crawler
  order: 240 # also robots that robot.go recognises by their shape: names that end in bot, addresses, programs
  match:
    - {all: ["facebookexternalhit", "Twitterbot"]} # iMessage
    - "kakaotalk-scrap/"
    - "line-poker/"
    - "Slurp"
    - "ia_archiver"
    - "Embedly"
    - "Iframely"
    - "vkShare"
    - "Snap URL Preview"
    - "Chrome-Lighthouse"
    - "PTST/"
    - "HTTrack"
    - "Nutch"
    - "GoogleImageProxy"
    - "PowerShell/"
    - "Nikto/"
    - "GTmetrix"
    - "Hotjar"
    - "Daumoa"
    - "newsai/"
