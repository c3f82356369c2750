template: 1
name: branches
title: 连锁门店
about: 一店一码，扫码直接进本店群
author: 缩地
language: zh
then: |-
  1. 打开「群活码」，请各店店长用手机给自己的群上传二维码：点分享，把链接发给他就行，不用登录。
  2. 点「海报」，每家店一页，打印出来贴在本店。
  3. 总部每周只写一份文案，各店在「今天」里复制，点击算在各自的群上。
questions:
  - {name: brand, ask: "品牌叫什么？", example: 山岚茶馆}
  - {name: shops, ask: "有哪些门店？", type: list, example: 滨江店、西溪店、城北店}
  - {name: site, ask: "线上在哪里下单？", type: url, example: "https://shop.example.com"}
  - name: app
    ask: 群在哪个应用里？
    choices: [{title: 微信, value: 200}, {title: 企业微信}, {title: QQ, value: 500}]
links:
  - slug: mendian
    title: "{{brand}}门店群"
    url: "{{site}}"
    click_parameter: sclid
    tags: [门店]
    live:
      kind: benefit
      notice: 选离你最近的店，到店有人认识你
      welcome: |-
        欢迎！这里是{{brand}}的门店群，群里都是住在附近的街坊和我们店里的人。
        想留货、问营业时间、约自提，直接说，店里看到就回。
      rules: |-
        1. 店长是群主，店里当班的人轮流回复，别让消息过夜。
        2. 总部的活动照发，本店的事自己说：今天到了什么、几点关门、谁在店里。
        3. 顾客投诉先道歉、再私聊，解决了回群里说一声。
        4. 不拉别店的顾客，也不在群里比价。
      slots:
        - {repeat: shops, name: "{{one}} 1 群", topic: "{{one}}", size: "{{app.value}}"}
  - slug: benzhou
    title: "{{brand}}本周门店活动"
    url: "{{site}}"
    click_parameter: sclid
    tags: [门店]
    week:
      entries:
        - days: [tue]
          title: 周二到货
          url: "{{site}}"
          text: "这周的新货到店了，每家店都有。想留一份的，群里说一声，下班来拿：{link}"
        - days: [thu]
          title: 周四会员日
          url: "{{site}}"
          text: "今天会员日，到店报手机号后四位就按会员价算，线上也一样：{link}"
        - days: [sat]
          title: 周六到店
          url: "{{site}}"
          text: "周末出门转转？路过进来看看，不买也欢迎。今天有什么，先看这里：{link}"
campaigns:
  - {name: mendian, title: "{{brand}}门店群", links: ["{{link:mendian}}", "{{link:benzhou}}"]}
