// Package rules compiles rule sets, YAML with CEL conditions, to filters: pure
// WebAssembly modules for version 1 of package abi. It belongs to the control plane. An
// edge never imports it, nor cel-go, and it must know nothing about links, HTTP or how
// filters are run in production.
//
// # Source
//
//	name: office-hours          # abi.ValidName
//	fail: open                  # open (default) or closed
//	paths: links                # links (default), or all: also where no link is
//	params:                     # set by a binding: string, int or bool
//	  limit: {type: int, default: 8, doc: the first hour that is open}
//	rules:                      # the first whose condition holds decides
//	  - name: night             # optional
//	    when: visit.hour < params.limit && visit.platforms.intersects(["wechat", "qq"])
//	    then: deny              # allow, deny, guide, route, pass or log
//	    status: 451             # with headers and add, an abi.Answer
//	    reason: {zh: 夜间关闭, en: Closed at night}   # or one text for both
//	    page: not-found         # of a deny: as if the link did not exist
//	  - when: visit.country == "CN"
//	    then: route
//	    to: https://cn.example.com/{slug}   # a template: see abi.AppendURL
//	tests:
//	  - name: WeChat at night
//	    visit: {user_agent: "… MicroMessenger/8.0.49 …", hour: 3}
//	    link: {allow: [], guard: []}
//	    params: {limit: 7}
//	    expect: deny            # pass, allow, deny, guide or route
//	    reason: Closed at night # or code: 1
//
// Unknown and repeated fields are errors. When no rule matches the verdict is
// pass. Rules with a reason or page are numbered from 1 in their order; that number is
// the verdict's code and its key in the manifest's codes.
//
// # Conditions
//
// Conditions are type-checked by cel-go and have CEL's semantics. The facts, with their kinds, are
// in facttable.go, and Facts returns them. What can be done with one depends on its kind:
//
//	a set of platforms                           a.intersects(b), a.intersects(["wechat", …]),
//	                                             "wechat" in a, size(a), ==, !=
//	a platform, a device                         ==, !=, in [ids]
//	a version                                    == != < <= > >= in, with literals, by as many parts as those have
//	an int                                       == != < <= > >=, in [ints]
//	a string, a country                          == !=, in [strings], in lists.name,
//	    startsWith, endsWith, contains, size (in code points),
//	    lowerAscii, matches (a literal in RE2 syntax)
//	the link's tags                              "spring" in link.tags
//	an address                                   inCIDR(a, "10.0.0.0/8"), inCIDR(a, ["…", …]), in lists.name
//
// Beside the facts there are:
//
//	visit.header("name"), visit.cookie("name")   string: the first value of that name
//	text.decoded()                               string: the path or a value of the query, percent-decoded
//	hour(visit.time, "Asia/Shanghai"), weekday(…), date(…)
//	                                             int, in that zone; an error outside the years 2000 to 2099
//	visit.query.value("name")                    string: the first value of that name, as sent
//	["…", …].exists(x, …), ["…", …].all(x, …)    bool: expanded with || and &&
//	timestamp("2026-12-24T18:00:00+08:00")       int: Unix seconds
//	int(text), hash(text)                        int; the former is an error unless the text is a number
//	params.name                                  as declared; zero, false or empty when not given
//	ints: + - * and the sign; / and % by a literal that is not 0
//	&& || ! ?: ( ) and literals of bool, int and string
//
// Evaluation is three-valued. An int that does not fit 64 bits is an error;
// && and || ignore an error on one side if the other side decides. A condition that ends
// in an error does not match, and the verdict records that there was one.
//
// A fact that is missing in the visit reads as false, zero, "unknown" (device), the empty
// string or the empty set, unless it has an abi.AskedFact.Usual.
// All other features of CEL are refused, with their place.
//
// visit.hash is the visit hash without its lowest bit, so that it is never
// negative and visit.hash % 100 < 5 holds for five visits of a hundred. An IPv4
// address is in no IPv6 network, a missing one in none at all.
//
// Strings are bytes as the client sent them. In a path, query or referrer, a literal with
// letters beyond ASCII is compared as it is and percent-encoded, except by matches. lowerAscii changes only ASCII letters;
// matches treats each byte that is not UTF-8 as one U+FFFD, like package regexp. A
// pattern is compiled to a table of at most 32 KiB; one that needs more is refused.
//
// Rules that allow, guide or route may not test for bots or crawlers, so that a crawler
// sees what a person on its platform sees: an allow rule could exempt it from what later
// filters do to people. In these rules visit.platform is the most specific platform that
// is not a crawler.
//
// # Code
//
// Each kind of expression becomes a value: a type and the code that leaves it
// on the stack. A bool is an i32, 2 for an error where one is possible, an int
// an i64. Errors of ints and strings are recorded in a local that the enclosing predicate
// checks. A string is one i32 as in the visit's head, offset in the low and length in the
// high 16 bits (the highest of which says, in values that may be folded, that upper case
// counts as lower case); literals follow the visit's buffer, so that one offset reaches
// both:
//
//	visitAddress  the visit, abi.BufferSize bytes
//	dataAddress   literals and route URLs, each once
//	tableAddress  time zones: when an offset took effect, i64, and the
//	              offset, i32; patterns: deterministic automata over bytes;
//	              long lists of texts: hash tables; the texts of all contains
//	              over one string: an automaton of package parts
//
// In a rule set for all paths, rules that only test the address are data in these tables: see index.go.
//
// A module that may need more than the usual fuel claims its worst case: see fuel.go.
//
// The module writes nothing and has no imports, tables or globals. The same source and
// catalog produce the same bytes.
package rules
