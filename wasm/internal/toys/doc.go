// Package toys implements the simulated servers and clients of the website's lessons and playground.
//
// [New] creates the nodes for one of three kinds of cluster:
//
//   - [KindRaft] runs package raft (the "core") with a key/value store and a lock on top. [Settings] can switch off
//     individual rules of Raft, so that learners see why they are needed.
//   - [KindLock] is a lock service on two independent servers. It demonstrates split brain.
//   - [KindDecider] models MapReduce, GFS or VMware FT. Each relies on a single coordinator, the "decider", and so
//     demonstrates a single point of failure.
//
// Every node, including a client, is a sim.Server. Its Step method handles one event, appends effects such as messages
// and disk writes to the slice fx, and returns the time of its next timer. Nodes interact only through that interface,
// and know nothing about the website, lesson goals or traces.
//
// Section 3 of labs/lessons/FORMAT.md specifies the behavior of all nodes.
package toys
