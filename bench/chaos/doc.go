// Package chaos injects faults into a running Suodi cluster and checks its
// invariants. Three control nodes and three edges, one of them a relay and one behind
// it, run as processes in network namespaces of their own, while clients change
// links, followers read the feed and visitors open links. A seeded schedule of faults
// kills, freezes and restarts processes, partitions and slows the network, fills disks, takes
// them away or makes them read-only, leaves nodes without file descriptors, corrupts files,
// skews clocks, restores backups, has edges taken over and crashes programs at failpoints. Long runs
// also make the disks of nodes and edges hang, slow the leader's, damage a follower's log, empty the
// backup store, and keep nodes and edges down.
//
// The invariants:
//
//   - Every link's history is linearizable (Porcupine). An operation with an unknown
//     outcome may have taken effect at any time after its call, or never.
//   - Every follower of the feed receives every change once, in order and without gaps,
//     and never goes back; two followers never receive different changes for one
//     revision; in the end each holds what the control plane holds.
//   - An edge without a fault of its own answers every visit, and correctly for links
//     that do not change; in the end every edge answers for all links as the control
//     plane says.
//   - No click and no order counts twice, and no accepted order is lost.
//   - Once a fault has ended, writes are accepted again.
//   - While an edge's disk hangs, no visit fails or takes a second.
//   - While the leader's disk is slow, no change fails after the first 20 s.
//   - No node or edge believes a damaged log.
//   - One wrong clock opens no link and closes none.
//   - Whenever changes or visits have failed for 15 s, the culprit is not ready, `suodi cluster
//     status` names it, and the expression of an alert holds for it.
//   - No process exits except by a fault, and none reports a race or a panic. A control node
//     whose disk broke ends by itself and says why in a few lines.
//
// The kit is an ordinary client and must not know how control plane and edge work
// inside. It needs Linux, root, iproute2, nftables and util-linux, and for hung disks e2fsprogs and
// loop devices: Supervise creates the namespaces and runs the kit in one of them, Run is the kit.
package chaos
