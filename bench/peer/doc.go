// Package peer runs redirect servers side by side on this machine, to compare them under
// the same load: Suodi's edge, nginx, HAProxy, Caddy, workerd and a bare fasthttp handler,
// which does nothing else and so is the upper limit for a Go server on fasthttp. Each
// serves the same links on one core. The package must not know how load is generated or
// measured.
//
// Configurations:
//
//   - suodi: a filled table in which every link has a guard set, so that the platform
//     filter runs on each visit; otherwise the defaults.
//   - nginx: a map from path to address and return 302; one process.
//   - haproxy: a map file and http-request redirect; one thread.
//   - caddy: map and redir. Its map is a list that is searched linearly for every visit, so
//     it has only 1,000 links, and all visits go to those.
//   - workerd: a script that looks the path up in a Map, determines the app from the user
//     agent and compares it with the link's guard set.
//   - suodi-worker: the edge compiled to WebAssembly, in workerd, with an edge like suodi behind it.
//   - fasthttp: always the same Location.
//
// With an origin, suodi and nginx have the same links and pass all other requests, nginx by proxy_pass on kept
// connections.
package peer
