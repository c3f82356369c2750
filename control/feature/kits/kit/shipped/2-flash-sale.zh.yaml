template: 1
name: flash-sale
title: 72 小时快闪
about: 三天卖完就散，想留下的进下一个群
author: 缩地
language: zh
then: |-
  1. 打开「群活码」，给新建的群上传二维码，当天就能进人。
  2. 开始前一天，把快闪群的海报发到朋友圈和别的群，大家先进群等开抢。
  3. 三天的文案都排好了，每天在「今天」里复制。三天后自动停止进人，再扫码的人会被带到下一个群。
  4. 想看到卖出多少单，打开「数据」，点「接入商店」，把里面的代码发给管店铺系统的人。
questions:
  - {name: shop, ask: "店名叫什么？", example: 山岚茶馆}
  - {name: goods, ask: "这次卖什么？", example: 明前龙井}
  - {name: page, ask: "在哪个页面下单？", type: url, example: "https://shop.example.com/longjing"}
  - {name: start, ask: "哪天上午 10 点开始？", type: date}
  - {name: next, ask: "卖完后，把人带到哪个群？", type: group}
  - name: app
    ask: 群在哪个应用里？
    choices: [{title: 微信, value: 200}, {title: 企业微信}, {title: QQ, value: 500}]
  - {name: orders, ask: "卖出多少单算成功？", type: number, default: "100"}
links:
  - slug: shan
    title: "{{goods}}·72 小时快闪群"
    url: "{{page}}"
    not_after: "{{start+3}} 10:00"
    click_parameter: sclid
    tags: [快闪]
    live:
      kind: flash
      lasts: 72
      next: laoke
      notice: "{{start}} 上午 10 点开抢，只卖三天"
      farewell: 这次快闪结束了。下一次什么时候开，老顾客先知道
      welcome: |-
        来啦！这个群只聊一件事：{{goods}}，{{start}} 上午 10 点开抢。
        价格和库存都在下单页，卖完就是真的卖完。
        卖完三天群就散了，不会一直打扰你。
      rules: |-
        1. 只说这次的货，别的一概不发。
        2. 库存变了马上改下单页，群里报的数要和页面一样。
        3. 不催单，不说假的“最后几件”。
        4. 卖完就散。想留下的，请他再扫一次海报，会带他去下一个群。
      slots:
        - {name: 快闪群 1, size: "{{app.value}}"}
        - {name: 快闪群 2, size: "{{app.value}}"}
  - slug: laoke
    instead: next
    title: "{{shop}}老客群"
    url: "{{page}}"
    click_parameter: sclid
    tags: [快闪]
    live:
      kind: benefit
      notice: 有好货，这里先说
      welcome: "欢迎回来！这里是{{shop}}老客群。平时安安静静，有好货了第一个告诉大家。"
      slots: [{name: 老客群 1, size: "{{app.value}}"}]
  - slug: qiang
    title: "{{goods}}，限时三天"
    url: "{{page}}"
    click_parameter: sclid
    tags: [快闪]
    week:
      entries:
        - date: "{{start-1}}"
          title: 预告（开抢前一天）
          url: "{{page}}"
          text: "明天上午 10 点，{{goods}}开抢，三天后恢复原价。先看看有没有喜欢的，明天不用慌：{link}"
        - date: "{{start}}"
          hours: "10:00-24:00"
          title: 第一天，开抢
          url: "{{page}}"
          text: "{{goods}}开抢啦！货都在这儿：{link}\n下单有问题直接在群里问，我一直在。"
        - date: "{{start+1}}"
          title: 第二天，答疑
          url: "{{page}}"
          text: "还在想怎么选、几天到、不合适能不能退？直接在群里问，我来回。\n下单在这里：{link}"
        - date: "{{start+2}}"
          title: 第三天，收尾
          url: "{{page}}"
          text: "{{goods}}明天上午 10 点恢复原价，群也跟着解散。还在犹豫的，今天定：{link}\n想先知道下次开抢，来这个群：{{link:laoke}}\n不买也没关系，谢谢这三天来捧场。"
campaigns:
  - {name: shan, title: "{{goods}}快闪", links: ["{{link:shan}}", "{{link:qiang}}"], start: "{{start-1}}", end: "{{start+3}}", goal: orders, target: "{{orders}}"}
