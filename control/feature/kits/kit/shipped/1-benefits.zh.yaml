template: 1
name: benefits
title: 福利群
about: 一周发四次内容，群里不冷场
author: 缩地
language: zh
then: |-
  1. 打开「群活码」，给每个群上传二维码，当天就能进人。
  2. 给海报下载二维码，贴在收银台和包装袋上。
  3. 每天打开「今天」，把当天的文案复制到群里。
questions:
  - {name: shop, ask: "店名叫什么？", example: 山岚茶馆}
  - {name: site, ask: "顾客在哪里下单？", type: url, example: "https://shop.example.com"}
  - name: app
    ask: 群在哪个应用里？
    choices: [{title: 微信, value: 200}, {title: 企业微信}, {title: QQ, value: 500}]
  - {name: groups, ask: "先建几个群？\n前一个满了，才用下一个。每家门店各要一个群，请选“连锁门店”模板。", type: number, default: "3"}
  - {name: live, ask: "周三几点直播？", default: "20:00-22:00"}
links:
  - slug: fuli
    title: "{{shop}}福利群"
    url: "{{site}}"
    click_parameter: sclid
    tags: [福利群]
    live:
      kind: benefit
      notice: 周一领券，周三直播，周五特价，周日晒单
      welcome: |-
        欢迎新朋友，这里是{{shop}}福利群。
        周一领券，周三直播，周五特价，周日晒单，别的时候不吵大家。
        想找什么货，群里喊一声就行。
      rules: |-
        1. 固定四天发福利，其他时间不刷屏。
        2. 有人问货，当天一定要回，不知道的先说一声“我去问问”。
        3. 广告和陌生链接，先私聊提醒；再发就请出群。
        4. 订单号、电话、地址一律私聊，看到有人发群里，马上提醒他撤回。
      slots:
        - {repeat: groups, name: "福利群 {{n}}", size: "{{app.value}}"}
  - slug: zhou
    title: "{{shop}}本周福利"
    url: "{{site}}"
    click_parameter: sclid
    tags: [福利群]
    week:
      entries:
        - days: [mon]
          title: 周一领券
          url: "{{site}}"
          text: "早呀！这周的券放好了，先领着，用不上也没关系：{link}"
        - days: [wed]
          hours: "{{live}}"
          title: 周三直播
          url: "{{site}}"
          text: "今晚 {{live}} 直播，新到的货一样样拿给大家看。想看哪个，现在就在群里点名：{link}"
        - days: [fri]
          title: 周五特价
          url: "{{site}}"
          text: "周五特价开始了，今晚 12 点恢复原价：{link}\n到店自提的，群里说一声要什么，我先给你留着。"
        - days: [sun]
          title: 周日晒单
          url: "{{site}}"
          text: "周日晒单时间！这周买了什么，好不好用，拍张图说两句。夸的我收下，吐槽的我去改。\n还没想好买什么的，先看看这里：{link}"
campaigns:
  - {name: fuli, title: "{{shop}}福利群", links: ["{{link:fuli}}", "{{link:zhou}}"]}
