template: 1
name: neighbours
title: 街坊小店
about: 每月一次品鉴会，熟客常来坐
author: 缩地
language: zh
then: |-
  1. 打开「群活码」，给街坊群上传二维码。
  2. 把二维码印一张小的，放在收银台，结账时说一句：“进群，下次品鉴会叫你。”
  3. 三场品鉴会的邀请都排好了，到日子在「今天」里复制。
questions:
  - {name: shop, ask: "店名叫什么？", example: 山岚茶馆}
  - {name: taste, ask: "品鉴会尝什么？", example: 当季新茶}
  - {name: first, ask: "第一场在哪天？", type: date}
  - {name: hours, ask: "几点到几点？", default: "15:00-17:00"}
  - {name: book, ask: "在哪里报名？", type: url, example: "https://forms.example.com/tasting"}
  - {name: site, ask: "平时想让大家看什么？", type: url, example: "https://shop.example.com/menu"}
links:
  - slug: jiefang
    title: "{{shop}}街坊群"
    url: "{{site}}"
    click_parameter: sclid
    tags: [街坊]
    live:
      kind: benefit
      notice: 住得近的，进来认个门
      welcome: |-
        新街坊你好！我是{{shop}}的店主。
        每四周有一场品鉴会，不收钱，来了就有座。
        平时想喝什么、想带什么，提前说一声，到店就能拿。
      rules: |-
        1. 少发广告，多说店里的事：今天到了什么，谁家的猫又来了。
        2. 品鉴会名额就这么多，先报先得，满了照实说。
        3. 街坊之间借个梯子、找个保姆都可以问，生意广告不行。
        4. 晚上 9 点以后不发消息。
      slots: [{name: 街坊群 1, size: 200}]
  - slug: pinjian
    title: "{{shop}}品鉴会"
    url: "{{site}}"
    click_parameter: sclid
    tags: [街坊]
    week:
      entries:
        - {date: "{{first-7}}", title: 第一场，邀请, url: "{{book}}", text: "下周品鉴会，尝{{taste}}，{{hours}}，就在店里。想来的这里报个名，我好准备杯子：{link}"}
        - {date: "{{first}}", title: 第一场，今天, url: "{{book}}", text: "今天 {{hours}}，{{taste}}都备好了。报了名的直接来，没报名的想来先问我一声还有没有座：{link}"}
        - {date: "{{first+21}}", title: 第二场，邀请, url: "{{book}}", text: "上次没来成的看这里：下周又是品鉴会，{{hours}}。带个朋友来也行，报名时写两位：{link}"}
        - {date: "{{first+28}}", title: 第二场，今天, url: "{{book}}", text: "今天品鉴会，{{hours}}，水已经烧上了。上回最喜欢哪一款？来了告诉我：{link}"}
        - {date: "{{first+49}}", title: 第三场，邀请, url: "{{book}}", text: "下周第三场品鉴会，这次尝什么，你们定。群里说，报名还是老地方：{link}"}
        - {date: "{{first+56}}", title: 第三场，今天, url: "{{book}}", text: "{{hours}}，老位置给大家留好了。下雨也开，路上慢点：{link}"}
        - {days: [fri], title: 周五到货, url: "{{site}}", text: "明天周末，店里新到的东西摆好了。要留的说一声，我写上名字放柜台：{link}"}
