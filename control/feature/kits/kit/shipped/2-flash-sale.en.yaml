template: 1
name: flash-sale
title: 72-hour flash sale
about: Three days, one offer, then the group closes
author: Suodi
language: en
then: |-
  1. Open Groups and add the invitation codes of the new groups. People can join right away.
  2. Share the code for the sale's group the day before it starts, so that people are there when it does.
  3. The texts for all days are under Today. After the three days nobody new can join, and whoever scans the code later is led to the next group.
  4. To see how many people bought, open Results, choose “Connect your shop”, and send the code there to whoever looks after your shop's system.
questions:
  - {name: shop, ask: "What is your shop called?", example: Riverside Tea}
  - {name: goods, ask: "What is on sale?", example: the first spring tea}
  - {name: page, ask: "Where do people order it?", type: url, example: "https://shop.example.com/spring"}
  - {name: start, ask: "On which day does it start at 10?", type: date}
  - {name: next, ask: "Which group can people go to after the sale?", type: group}
  - name: app
    ask: Which app are your groups in?
    choices: [{title: WhatsApp, value: 1024}, {title: Telegram}, {title: WeChat, value: 200}]
  - {name: orders, ask: "How many orders would be a success?", type: number, default: "50"}
links:
  - slug: flash
    title: "72 hours: {{goods}}"
    url: "{{page}}"
    not_after: "{{start+3}} 10:00"
    click_parameter: sclid
    tags: [flash sale]
    live:
      kind: flash
      lasts: 72
      next: regulars
      notice: "Starts on {{start}} at 10, and lasts three days"
      farewell: This sale is over. Join the next group to hear first about the next sale
      welcome: |-
        You made it! This group has one topic, {{goods}}, which starts on {{start}} at 10. Three days later the group closes.
        Prices and stock are on the order page. When something is sold out there, it really is.
      rules: |-
        1. Only this sale. Everything else can wait.
        2. Correct the order page as soon as stock changes. What you say here must match it.
        3. No pressure, and no invented "last ones".
        4. When the time is up, the group closes. Whoever wants to stay scans the poster again, and is led to the next group.
      slots: [{name: Flash 1, size: "{{app.value}}"}]
  - slug: regulars
    instead: next
    title: "Regulars of {{shop}}"
    url: "{{page}}"
    click_parameter: sclid
    tags: [flash sale]
    live:
      kind: benefit
      notice: Quiet most of the time, first to know when it counts
      welcome: "Good to have you back. We keep it quiet in here, and when {{shop}} has something special, you're the first to know."
      slots: [{name: Regulars 1, size: "{{app.value}}"}]
  - slug: sale
    title: "Three days only: {{goods}}"
    url: "{{page}}"
    click_parameter: sclid
    tags: [flash sale]
    week:
      entries:
        - date: "{{start-1}}"
          title: One day to go
          url: "{{page}}"
          text: "Tomorrow at 10 it starts: {{goods}}, three days at a special price. Have a look around now, so you needn't rush tomorrow: {link}"
        - date: "{{start}}"
          hours: "10:00-24:00"
          title: Day one, we are open
          url: "{{page}}"
          text: "And we're open! Here it is: {link}\nAnything unclear? Ask away, I'm around all day."
        - date: "{{start+1}}"
          title: Day two, your questions
          url: "{{page}}"
          text: "Not sure which one to pick, when it arrives, or whether you can send it back? Ask here, and I'll answer.\nOrders go here: {link}"
        - date: "{{start+2}}"
          title: Day three, last call
          url: "{{page}}"
          text: "Tomorrow at 10 the price goes back up and this group closes. If you were going to, today is the day: {link}\nWant to hear about the next sale first? Join this group: {{link:regulars}}\nAnd if not, thanks for dropping by."
campaigns:
  - {name: flash, title: "Flash sale: {{goods}}", links: ["{{link:flash}}", "{{link:sale}}"], start: "{{start-1}}", end: "{{start+3}}", goal: orders, target: "{{orders}}"}
