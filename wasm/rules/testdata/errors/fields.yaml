name: X x
fial: open
fail: shut
name: again
params: {}
rules:
  - wen: "true"
    then: deny
  - when: "true"
    then: reject
  - when: "true"
    then: allow
    reason: because
  - when: "true"
  - then: deny
  - when: "true"
    then: route
  - when: "true"
    then: deny
    to: https://example.com
  - when: "true"
    then: route
    to: "relative/"
  - when: 7
    then: deny
    page: x
    reason: {en: x, fr: y}
  - deny
tests:
  - visit: {hour: 24, weekday: x, contry: CN, country: cn, bot: perhaps, device: phone, time: noon}
    expect: refuse
  - name: a
    link: {allow: ios}
    expect: pass
  - name: b
    expect: allow
    code: 1
