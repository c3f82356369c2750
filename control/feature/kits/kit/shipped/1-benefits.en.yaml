template: 1
name: benefits
title: Benefits group
about: Something worth opening four days a week
author: Suodi
language: en
then: |-
  1. Open Groups and add each group's invitation code. People can join right away.
  2. Download the code for your poster and put it next to the till.
  3. Open Today each morning and copy the day's text into your groups.
questions:
  - {name: shop, ask: "What is your shop called?", example: Riverside Tea}
  - {name: site, ask: "Where do people order from you?", type: url, example: "https://shop.example.com"}
  - name: app
    ask: Which app are your groups in?
    choices: [{title: WhatsApp, value: 1024}, {title: Telegram}, {title: WeChat, value: 200}]
  - {name: groups, ask: "How many groups to start with?\nThey fill up one after the other. For one group per branch, use the template “A shop with branches”.", type: number, default: "2"}
  - {name: live, ask: "When are you live on Wednesdays?", default: "20:00-21:00"}
links:
  - slug: friends
    title: "Friends of {{shop}}"
    url: "{{site}}"
    click_parameter: sclid
    tags: [benefits]
    live:
      kind: benefit
      notice: A coupon on Monday, a live show on Wednesday, a deal on Friday
      welcome: |-
        Hello and welcome! This is where regulars of {{shop}} get the good stuff first.
        Mondays there's a coupon, Wednesdays we're live, Fridays there's a deal. The rest of the week we leave you in peace.
        Looking for something in particular? Just ask.
      rules: |-
        1. Post on the four fixed days. On the others, only answer.
        2. Every question gets an answer the same day, even if it is "I'll find out".
        3. Somebody posts adverts? Write to them privately first. The second time, remove them.
        4. Orders, phone numbers and addresses belong in private messages.
      slots:
        - {repeat: groups, name: "Friends {{n}}", size: "{{app.value}}"}
  - slug: this-week
    title: "This week at {{shop}}"
    url: "{{site}}"
    click_parameter: sclid
    tags: [benefits]
    week:
      entries:
        - days: [mon]
          title: Monday coupon
          url: "{{site}}"
          text: "Morning! This week's coupon is up. Take it now, decide later: {link}"
        - days: [wed]
          hours: "{{live}}"
          title: Live on Wednesday
          url: "{{site}}"
          text: "We're live tonight, {{live}}, with everything that came in this week. Want a closer look at something? Tell me here and I'll have it ready: {link}"
        - days: [fri]
          title: Friday deal
          url: "{{site}}"
          text: "The Friday deal is on until midnight: {link}\nComing by the shop? Tell me what you'd like and I'll put it aside."
        - days: [sun]
          title: Sunday show and tell
          url: "{{site}}"
          text: "What did you get this week, and would you buy it again? Photos welcome, honest opinions even more so.\nStill looking? Start here: {link}"
campaigns:
  - {name: friends, title: "Friends of {{shop}}", links: ["{{link:friends}}", "{{link:this-week}}"]}
