template: 1
name: course
title: A paid course
about: From three free evenings to a full class
author: Suodi
language: en
then: |-
  1. Open Groups and add the invitation codes of the taster's group and of the class.
  2. Invite people with the taster's code. The texts for all three evenings are under Today.
  3. When somebody has paid, open the class under Groups and create a pass for them. Everybody else sees the page where places are sold.
  4. To see how many places are sold, open Results, choose “Connect your shop”, and send the code there to whoever looks after the booking page.
questions:
  - {name: course, ask: "What is the course called?", example: Tea in seven evenings}
  - {name: teacher, ask: "Who teaches it?", example: Lan}
  - {name: room, ask: "Where do lessons take place?", type: url, example: "https://live.example.com/room/1"}
  - {name: pay, ask: "Where do people book and pay?", type: url, example: "https://shop.example.com/course"}
  - {name: start, ask: "When does the taster start?", type: date}
  - {name: seats, ask: "How many places does the class have?", type: number, default: "20"}
links:
  - slug: taster
    title: "{{course}}: free taster"
    url: "{{pay}}"
    click_parameter: sclid
    tags: [course]
    live:
      kind: entry
      next: class
      notice: Three evenings to find out if it is for you
      farewell: The taster is over. You can still join the class
      welcome: |-
        Welcome! I'm {{teacher}}. We meet three evenings in a row at 8: half an hour of teaching, half an hour for your questions.
        You don't need to prepare anything. If you like it, there's a class afterwards. If not, you've still learned something.
      rules: |-
        1. Post the link half an hour before, and start on time.
        2. Answer every question the same day, or in the next lesson.
        3. Mention the class once, on the third evening, at the price on the booking page. No invented last places.
        4. Feedback on homework begins with what went well.
      slots: [{name: Taster 1, size: 200}]
  - slug: class
    title: "{{course}}: the class"
    url: "{{pay}}"
    click_parameter: sclid
    tags: [course]
    live:
      kind: paid
      notice: This way if you have booked
      welcome: |-
        You're in, great! This is our classroom between lessons.
        We meet on Tuesdays and Thursdays at 8, and you show your homework on Sundays.
        Stuck, or behind? Write to me. That's what I'm here for. {{teacher}}
      rules: |-
        1. Only those who booked. Each pass is for one person.
        2. The recording goes up the same evening, notes by noon the next day.
        3. Nothing heard from somebody for three days? Ask them privately how it is going.
        4. Refunds work as the booking page says, without discussion.
      slots: [{name: Class 1, size: "{{seats}}"}]
  - slug: lesson
    title: "{{course}}: tonight's lesson"
    url: "{{room}}"
    not_before: "{{start}} 00:00"
    click_parameter: sclid
    tags: [course]
    week:
      entries:
        - date: "{{start}}"
          title: Taster, first evening
          url: "{{room}}"
          text: "First lesson tonight at 8, right here: {link}\nWhat's the one thing you'd love to be able to do? Tell me now and I'll build it in."
        - date: "{{start+1}}"
          title: Taster, second evening
          url: "{{room}}"
          text: "Tonight at 8 we get our hands dirty. Didn't do yesterday's exercise? Come anyway, we'll do it together: {link}"
        - date: "{{start+2}}"
          title: Taster, third evening
          url: "{{room}}"
          text: "Last free evening, at 8. Bring all your questions. At the end I'll take ten minutes to say what the class is, and who it isn't for: {link}"
        - date: "{{start+3}}"
          title: Booking for the class
          url: "{{pay}}"
          text: "Thanks for three lovely evenings! If you'd like to go on, everything about the class is here, price and refunds included: {link}\nNot for you? I'd still like to hear why."
        - days: [tue, thu]
          hours: "19:00-21:30"
          title: Class
          url: "{{room}}"
          text: "See you at 8, same place: {link}\nFive minutes with last time's notes will help."
        - days: [sun]
          title: Homework
          url: "{{room}}"
          text: "Homework time. Post yours here, a photo or a voice message is fine, and I'll look at every one tonight. The recordings are here: {link}"
campaigns:
  - {name: course, title: "Places sold: {{course}}", links: ["{{link:taster}}", "{{link:lesson}}"], start: "{{start}}", goal: orders, target: "{{seats}}"}
