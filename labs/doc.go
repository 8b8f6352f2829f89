// Package labs embeds the labs that come with the grader. It serves raftlab itself and is not meant for use by other
// modules.
//
// Each lab is a folder with tests in Starlark (*.star) and hints. It may also contain a handout, a skeleton (the code
// that students start from) and adapters (which connect a student's code to the simulator). This package only provides
// the files. Package internal/lab/script runs the tests.
//
// A run's trace records the line numbers of the Starlark code that it executes. Moving a statement or a call of test()
// to another line therefore changes the run's hash. That is why longer notes are at the ends of the Starlark files.
//
// Many tests mirror a test of MIT's course. They have the same scenario, limits and network, except as listed below.
// Some differences depend on whether the graded code is a checkout of MIT's labs or uses our skeleton.
//
// # Differences from MIT's tests of Raft
//
//   - Start must return within 20 s. MIT has no such limit.
//   - A test has 300 s instead of 120 s, and a CPU budget.
//   - A commit on a reliable network may take 10 s. Six of MIT's tests of part B allow 2 s, and so do ours in a
//     checkout.
//   - TestCount allows 42 RPCs for ten commands, not counting heartbeats. MIT allows 42 for twelve commands, including
//     heartbeats.
//   - An RPC counts when it is sent. MIT counts it when it is received.
//   - The size of the saved state is checked at the end of a test, instead of after each round.
//   - Terms and leaders are checked after every event that a server handles, instead of twice a second.
//   - The reliable network delays messages by 0.1 to 1 ms. MIT's has no delay.
//   - When a server is cut off, the requests in flight to it are lost. At MIT, they arrive.
//   - TestSnapshotAllCrash and TestSnapshotInit use a reliable network. MIT's is unreliable since 2025.
//   - Goroutines take turns in an order that depends on the seed, instead of running in parallel.
//   - Most commands are small numbers instead of 8 random bytes.
//   - With our skeleton, a snapshot has about 14 bytes. MIT's contains all commands since 2022.
//   - Most tests have up to 45 rounds instead of up to 1,000.
//   - At the end of TestFigure8Unreliable, MIT allows 10 s to repair the logs while replies are late. We allow 20 s
//     without late replies. Our shorter test leaves fewer conflicts, so it then allows 10 s to replace 200 entries of
//     one follower. That follower's replies are late, and 35% of them are lost. In a checkout, the test then cuts off
//     leaders for up to 20 s. All servers must then commit a command. After 10 s, the test gives advice and makes the
//     network reliable. After 40 s, it fails.
//   - A round of TestManyElections cuts off exactly three servers, instead of up to three.
//   - A round of TestFigure8 waits for a leader and crashes it. MIT crashes the leader only if there is one.
//   - A round of the TestSnapshotInstall tests gives the leader at least 11 commands, so that each round needs a
//     snapshot. MIT gives 5 to 14 commands to a server that may not be the leader.
//   - TestUnreliableAgree has 16 clients with twelve commands each. MIT starts five new clients in each of 49 rounds.
//
// Some tests do a little more than MIT's:
//
//   - election/reelection and agreement/rejoin wait until the returning server has the new term or the missed
//     commands. A timeout there costs no points.
//   - agreement/payload also checks that one of four leaders lasts for a second. MIT's test never retries a command,
//     so it often fails if leaders don't last.
//   - persistence/staged and persistence/two_crash end by calling Kill on one server, in the course year 2025. In a
//     checkout until 2025, every course test calls Kill at each crash, and on all servers at its end.
//   - persistence/churn and persistence/unreliable_churn end by restarting all servers, because our 4 rounds often
//     crash no server, unlike MIT's 20.
//   - compaction/basic and the compaction/install tests write 2,000 more bytes, and check that snapshots shorten the
//     log. MIT's 30 rounds write enough to exceed the log's limit anyway.
//
// As at MIT, a Raft whose new leaders append a no-op entry fails the five tests of part B that expect a specific
// index. It also fails the two churn tests, unless the no-op is an int. The no-op must reach applyCh with CommandValid
// set, or else the property Apply Order is violated.
//
// Raft may add its own data to a snapshot only in the course year 2021. In later years, the service reads the saved
// snapshot itself.
//
// # Differences from MIT's tests of kvraft
//
//   - In each of a test's three rounds, the clerks run one burst of operations at the start, and one around each
//     fault. MIT's clerks work nonstop for 1 s, or for 5 s until 2024.
//   - Until 2024, a round has two or three partitions instead of about five.
//   - Since 2025, the tests with random keys use 15 keys instead of 100.
//   - TestSnapshotRecoverManyClients has 19 clerks instead of 20.
//   - TestSpeed has 200 writes instead of 1,000.
//   - TestLeaderPartition has 50 waiting Submits instead of 100.
//   - An operation has 20 s, or 60 s in most tests with lost messages or partitions. A Submit usually has 10 s. MIT
//     has no such limits.
//   - All servers must apply a Submit within 10 s instead of about 30 s.
//   - A log that is too long gets 200 ms to shrink, whereas MIT's test fails immediately. The tests of snapshots
//     with three rounds write 8,000 more bytes at the end, and check again, because MIT's rounds write much more.
//   - If an extra election causes ErrMaybe or a timeout, the test accepts that. MIT's test can fail.
//   - In TestOnePartition, the network is reliable after the partition heals. MIT's loses messages since 2025.
//   - Until 2025, every course test calls Kill at each crash and at its end. In 2025, rsm/shutdown,
//     rsm/restart_submit and our extra test rsm/crash also check that waiting Submits return. Only rsm/crash makes
//     sure that some are waiting, and that Raft is sending on applyCh.
//
// Other details match MIT's tests. The saved state takes almost as many bytes as with gob. Until 2024, each clerk gets
// the servers in a random order. A write that was sent to a minority must finish within 4 s after the partition heals.
// No server may save a snapshot if maxraftstate is -1.
//
// # Differences from MIT's tests of kvsrv
//
// An operation has 20 s, plus up to 2 s during which its client is cut off. In faults/retries, an operation has 60 s,
// and at least one Put must return ErrMaybe. That test ends with a Put that loses two requests in a row, which MIT's test
// leaves to chance.
//
// basic/memory allows the server 200 bytes per clerk in 2025, and 10 since 2026. It measures 128 clerks, and up to 512
// before it fails a server. MIT's test must serve 100,000 clerks (20,000 since 2026) in 120 s, so our test also limits
// the average Put to 0.6 ms (3 ms since 2026), not counting the network.
//
// # Differences from MIT's tests of the lock
//
// With our skeleton, Acquire must contact the server even in the tests with one client. In a checkout, that is advice.
//
// # Differences from MIT's tests of shardkv
//
//   - With our skeleton, each change of a single controller must take effect. In a checkout, that is advice wherever
//     MIT's test goes on without the change.
//   - Since 2025, a test has up to six groups instead of nine or more.
//   - Since 2025, most tests use 18 keys instead of 60, which still cover all shards. shards/delete and
//     shards/groups_down use all 60.
//   - Up to five clerks work in the background, with short pauses. Since 2025, they stop after the last configuration
//     change. MIT has up to ten clerks, mostly without pauses.
//   - A test has up to four rounds of restarts, moves or replaced controllers, instead of up to nine.
//   - An operation has 20 s, or 60 s if it may have to wait for many shards to move. MIT has no such limit.
//   - TestConcurrent2 has less idle time, and takes 7 s instead of 12 s.
//   - TestRejection redirects the clerks' requests to the first group. MIT's clerks instead ask a second controller,
//     which knows only the first group.
//   - In TestProgressJoin5A, the group that joins repeatedly keeps its disks. At MIT, it starts empty each time.
//   - TestJoinLeave5B allows 2 s after a group's restart, as MIT does, but counts at most 1 s for the election.
//   - In the tests with four concurrent controllers, each controller keeps adding and removing the same group, which
//     keeps running. MIT starts a new group for each attempt, and shuts it down if it leaves.
//
// The groups' IDs are 100 to 105 until 2024. Since 2025, they are 1 to 6, and the controller stores its configurations
// in kvsrv1. If the controller imports kvraft1 instead, group 0 has three kvraft1 servers, and the controller's clerk
// needs the names of all three.
package labs
