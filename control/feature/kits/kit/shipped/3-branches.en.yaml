template: 1
name: branches
title: A shop with branches
about: One poster for each branch, straight into its own group
author: Suodi
language: en
then: |-
  1. Open Groups and let each branch add its own group's code: Share gives you a link for the manager's phone, no account needed.
  2. Choose Poster. It has a page for each branch, so print it and send them out.
  3. Write one text a week. The branches copy it from Today, and clicks count for the branch that posted it.
questions:
  - {name: brand, ask: "What is your business called?", example: Riverside Tea}
  - {name: shops, ask: "Which branches do you have?", type: list, example: "Riverside, Harbour, North Gate"}
  - {name: site, ask: "Where do people order online?", type: url, example: "https://shop.example.com"}
  - name: app
    ask: Which app are your groups in?
    choices: [{title: WhatsApp, value: 1024}, {title: Telegram}, {title: WeChat, value: 200}]
links:
  - slug: branches
    title: "{{brand}} near you"
    url: "{{site}}"
    click_parameter: sclid
    tags: [branches]
    live:
      kind: benefit
      notice: Pick the branch you usually go to
      welcome: |-
        Welcome! In here it's the people who run your local {{brand}}, and your neighbours.
        Want something put aside, or wondering if we're still open? Ask, and whoever is in the shop will answer.
      rules: |-
        1. The branch manager runs the group, and whoever is on shift answers. No question stays open overnight.
        2. Post head office's offers, but talk about your own shop too: what came in today, who is behind the counter.
        3. A complaint? Say sorry, sort it out privately, then tell the group how it ended.
        4. Don't poach customers of other branches.
      slots:
        - {repeat: shops, name: "{{one}} 1", topic: "{{one}}", size: "{{app.value}}"}
  - slug: in-store
    title: "This week in the shops of {{brand}}"
    url: "{{site}}"
    click_parameter: sclid
    tags: [branches]
    week:
      entries:
        - days: [tue]
          title: Tuesday delivery
          url: "{{site}}"
          text: "The new delivery is on the shelves. Tell us what to keep for you and pick it up on your way home: {link}"
        - days: [thu]
          title: Members' Thursday
          url: "{{site}}"
          text: "It's members' day. You get the members' price in every shop today, and online as well: {link}"
        - days: [sat]
          title: Saturday in the shop
          url: "{{site}}"
          text: "Out and about today? Drop in and say hello. Here's what's fresh: {link}"
campaigns:
  - {name: branches, title: "Branches of {{brand}}", links: ["{{link:branches}}", "{{link:in-store}}"]}
