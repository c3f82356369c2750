template: 1
name: course
title: 付费课
about: 从三天体验课，一步步到正课
author: 缩地
language: zh
then: |-
  1. 打开「群活码」，给体验群和正课群上传二维码。
  2. 用体验群的海报招生。三天的文案已经排好，每天在「今天」里复制。
  3. 有人付款后，在正课群的页面点「发入群邀请」，把链接发给他。没有邀请的人会看到报名页。
  4. 想看到有多少人报名，打开「数据」，点「接入商店」，把里面的代码发给管报名系统的人。
questions:
  - {name: course, ask: "课程叫什么？", example: 七天学会泡茶}
  - {name: teacher, ask: "谁来讲？", example: 阿岚老师}
  - {name: room, ask: "在哪里上课？", type: url, example: "https://live.example.com/room/1"}
  - {name: pay, ask: "在哪里报名付款？", type: url, example: "https://shop.example.com/course"}
  - {name: start, ask: "体验课哪天开始？", type: date}
  - {name: seats, ask: "正课收多少人？", type: number, default: "30"}
links:
  - slug: tiyan
    title: "{{course}}·体验课"
    url: "{{pay}}"
    click_parameter: sclid
    tags: [课程]
    live:
      kind: entry
      next: zhengke
      notice: 三个晚上，先听再决定
      farewell: 体验课已经结束，正课还可以报名
      welcome: |-
        欢迎来上体验课！我是{{teacher}}。
        连着三个晚上，每晚 8 点，半小时讲、半小时答疑，不用准备什么，带上问题就行。
        听完觉得合适再报正课，不合适也不亏。
      rules: |-
        1. 每晚 7 点半发上课链接，8 点准时开讲。
        2. 学员的问题当天答完，答不了的记下来，第二天课上讲。
        3. 正课只在第三天晚上介绍一次，价格和报名页一样，不搞“只剩几个名额”。
        4. 作业点评先说好的地方。
      slots: [{name: 体验群 1, size: 200}]
  - slug: zhengke
    title: "{{course}}·正课"
    url: "{{pay}}"
    click_parameter: sclid
    tags: [课程]
    live:
      kind: paid
      notice: 已报名的同学从这里进群
      welcome: |-
        恭喜开课！我是{{teacher}}，接下来就在这个群里陪大家学。
        每周二、周四晚上 8 点上课，周日晚上交作业。
        跟不上别急，随时喊我。
      rules: |-
        1. 只有报名的学员在群里，邀请一人一个，不转发。
        2. 课后当晚发回放，第二天中午前发笔记。
        3. 三天没动静的学员，私聊问一句。
        4. 退课按报名页写的来，不推脱。
      slots: [{name: 正课群 1, size: "{{seats}}"}]
  - slug: shangke
    title: "{{course}}·上课入口"
    url: "{{room}}"
    not_before: "{{start}} 00:00"
    click_parameter: sclid
    tags: [课程]
    week:
      entries:
        - date: "{{start}}"
          title: 体验课第一晚
          url: "{{room}}"
          text: "今晚 8 点第一课，从这里进：{link}\n先在群里说说，你最想解决的一个问题是什么？今晚我挑着讲。"
        - date: "{{start+1}}"
          title: 体验课第二晚
          url: "{{room}}"
          text: "第二课，今晚 8 点动手做。昨天的小作业做了吗？没做也来，课上一起做：{link}"
        - date: "{{start+2}}"
          title: 体验课第三晚
          url: "{{room}}"
          text: "最后一课，今晚 8 点。前半段答疑，最后十分钟说说正课学什么、适合谁、不适合谁：{link}"
        - date: "{{start+3}}"
          title: 正课报名
          url: "{{pay}}"
          text: "三天辛苦啦！想接着学的，正课在这里报名，学什么、多少钱、怎么退都写清楚了：{link}\n觉得不合适的，跟我说说哪里不合适，我记着改。"
        - days: [tue, thu]
          hours: "19:00-21:30"
          title: 正课
          url: "{{room}}"
          text: "今晚 8 点上课，从这里进：{link}\n上次的笔记翻一眼，五分钟就够。"
        - days: [sun]
          title: 交作业
          url: "{{room}}"
          text: "周日交作业，发群里就行，照片、语音都可以。我今晚一个个看。回放在这里：{link}"
campaigns:
  - {name: kecheng, title: "{{course}}招生", links: ["{{link:tiyan}}", "{{link:shangke}}"], start: "{{start}}", goal: orders, target: "{{seats}}"}
