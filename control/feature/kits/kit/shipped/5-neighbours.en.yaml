template: 1
name: neighbours
title: The shop around the corner
about: A tasting every four weeks that regulars look forward to
author: Suodi
language: en
then: |-
  1. Open Groups and add the invitation code of your neighbours' group.
  2. Print the code small and put it by the till. "Join us, and I'll tell you about the next tasting" is all you need to say.
  3. The invitations to three tastings are ready. On the day, copy them from Today.
questions:
  - {name: shop, ask: "What is your shop called?", example: Riverside Tea}
  - {name: taste, ask: "What will people taste?", example: this season's teas}
  - {name: first, ask: "When is the first tasting?", type: date}
  - {name: hours, ask: "From when to when?", default: "16:00-18:00"}
  - {name: book, ask: "Where do people sign up?", type: url, example: "https://forms.example.com/tasting"}
  - {name: site, ask: "What should they see in between?", type: url, example: "https://shop.example.com/menu"}
links:
  - slug: neighbours
    title: "Neighbours of {{shop}}"
    url: "{{site}}"
    click_parameter: sclid
    tags: [neighbours]
    live:
      kind: benefit
      notice: Live nearby? Come on in
      welcome: |-
        Hello, neighbour! I run {{shop}}.
        Every four weeks there's a tasting. It's free, and there's a chair for you.
        In between, tell me what you'd like and it'll be waiting on the counter.
      rules: |-
        1. Fewer offers, more of what happens in the shop.
        2. The tasting has as many seats as there are chairs. When it is full, say so.
        3. Neighbours may ask each other for a ladder or a babysitter. Adverts stay out.
        4. No messages after nine in the evening.
      slots: [{name: Neighbours 1, size: 200}]
  - slug: tasting
    title: "Tastings at {{shop}}"
    url: "{{site}}"
    click_parameter: sclid
    tags: [neighbours]
    week:
      entries:
        - {date: "{{first-7}}", title: "First tasting, invitation", url: "{{book}}", text: "A week from today we're tasting {{taste}}, {{hours}}, here in the shop. Put your name down so I know how many cups to set out: {link}"}
        - {date: "{{first}}", title: "First tasting, today", url: "{{book}}", text: "Today's the day, {{hours}}. If you've signed up, just come. If you haven't, ask me first whether there's a chair left: {link}"}
        - {date: "{{first+21}}", title: "Second tasting, invitation", url: "{{book}}", text: "Missed the last one? The next tasting is in a week, {{hours}}. Bring a friend if you like, and sign up for two: {link}"}
        - {date: "{{first+28}}", title: "Second tasting, today", url: "{{book}}", text: "The kettle's on. See you {{hours}}, and tell me which one you still think about from last time: {link}"}
        - {date: "{{first+49}}", title: "Third tasting, invitation", url: "{{book}}", text: "Next week you choose. What should be on the table? Tell me here, and save your seat as usual: {link}"}
        - {date: "{{first+56}}", title: "Third tasting, today", url: "{{book}}", text: "{{hours}}, your usual chair is waiting. Yes, also if it rains: {link}"}
        - {days: [fri], title: Friday delivery, url: "{{site}}", text: "Fresh things for the weekend have arrived. Tell me what to keep and I'll put your name on it: {link}"}
