# This file has a unit test for each exercise, which calls the learner's method on prepared servers. A test may rely on
# earlier exercises, but not on later ones, so the first failing test locates the mistake. All prepared states are
# reachable in a real cluster, so that every correct solution passes. The notes at the end of this file explain how to
# read a test.

load("checker.star", "checker")
load("trial.star", "LONGEST", "afterwards", "changes_wrongly", "command", "differs", "discarded", "each_save", "entries", "entries_differ", "fault_of",
     "first_of", "its_log", "joined", "leader", "lets_go", "log_differs", "misuses_lock", "others", "role_name", "run", "sentences", "server",
     "shown", "some_entries", "unfinished", "whole_log", "wrong_requests", "wrong_state")

part("own", title = text("Each step by itself", "单独检查每一步"), points = 26)

NOBODY = -1
STALL = 700 # how long the slow service in the test of rf.apply stalls, in seconds
LONG = 130 # a log length above any limit that a learner is likely to put on a batch or a loop

# The fields of a server whose snapshot index, lastApplied, commitIndex and last log index all differ.
USED = dict(snapshotIndex = 10, log = [1, 2, 2], commitIndex = 12, lastApplied = 11)

def persist_fault(c, state):
    return fault_of(c, "persist", state, saves = True, timer = False)

def persist_is_wrong(c): # Returns a function that makes a checker ignore mistakes while rf.persist itself is wrong.
    return lambda state, _: persist_fault(c, state)

def in_term(state):
    return text("S%d is %v in term %d.", "S%d 是%v，任期为 %d。", state["me"], role_name(state["role"]), state["currentTerm"])

def with_log(state, knows_snapshots = False):
    return sentences(in_term(state), its_log(state, knows_snapshots))

def log_case(check, state, event, args, knows_snapshots = False, **wants): # Checks a case in which the log may change.
    drawn = [in_term(state), event]
    if state["snapshotIndex"] and not knows_snapshots:
        drawn.insert(1, discarded(state))
    check.case(sentences(with_log(state, knows_snapshots), event), state, args, event = sentences(*drawn), **wants)

def its_vote(state):
    return text("It hasn't voted.", "它还没有投票。") if state["votedFor"] == NOBODY else text("It has voted for S%d.", "它已投票给 S%d。", state["votedFor"])

def candidate(c): # startElection must raise the term, become a candidate, and vote for itself.
    # An empty rf.log makes the call panic in voteArgs. That is intended: it stops before the code of exercise 3 runs.
    no_log = {"rf.log": ""}

    def later_is_wrong(state, _):
        return any([fault_of(c, later, state, more = no_log, sets = dict(log = None)) for later in ["resetTimer", "persist"]])

    def judge(c, method, state, got, sets):
        fault = None if "crashIn.voteArgs" in got else unfinished(method, got)
        fault = fault or lets_go(method, got) or wrong_state(state, sets, got)
        if not fault and not goes_on(dict(state, **dict(sets, log = [])), got):
            return text(
                "The code below the gap should run next, and ask for the votes only once. But the gap returns or asks by itself",
                "接下来应由空缺下方的代码请求投票，且只请求一次。实际上空缺中的代码提前返回了，或者自己请求了投票")
        return fault

    def goes_on(state, got): # Reports whether the provided code after the learner's lines ran.
        return "crashIn.voteArgs" in got and ("saves" in got or "saves" not in run(c, "persist", state, more = no_log))

    for state in [
        server(currentTerm = 0, me = 1), server(servers = 5, me = 2, role = "candidate", votedFor = 2, votes = 2),
        server(votedFor = 2, votes = 2, snapshotIndex = 10),
    ]:
        checker(c, "Election Safety", "startElection", later_is_wrong, judge).case(
            sentences(in_term(state), text("Its timer runs out.", "它的计时器到期了。")), dict(state, deadline = -3), more = no_log,
            sets = dict(currentTerm = state["currentTerm"] + 1, role = "candidate", votedFor = state["me"], votes = 1, log = None))

def timer(c): # resetTimer must pick a new random timeout from 300 to 600 ms in each call.
    def wrong_range(got):
        if "kept" in got:
            return text("Each call should restart the timer, but rf.deadline stays as it was", "每次调用都应重置计时器，rf.deadline 却保持原样")
        low, high = int(got["shortest"]), int(got["longest"])
        if low == high:
            return text("The timeout should be random, but it is always %d ms", "超时应是随机的，实际却总是 %d 毫秒", low)
        if low < 300 or high > 600 or high - low < 100:
            return text("The timeouts should vary from 300 to 600 ms, but they are %d to %d ms", "超时应在 300 到 600 毫秒之间变化，实际是 %d 到 %d 毫秒", low, high)
        if int(got["different"]) < 3:
            return text("The timeouts should vary from 300 to 600 ms, but they are only ever %d or %d ms", "超时应在 300 到 600 毫秒之间变化，实际却只有 %d 和 %d 毫秒两种", low, high)
        return None

    for state in [server(deadline = 200), server(me = 2, role = "candidate", votedFor = 2, deadline = -3), server(deadline = 590), leader(deadline = 400)]:
        checker(c, "Leader Stability", "resetTimer").case(
            sentences(in_term(state), text(
                "It restarts its timer many times. Before each restart, rf.deadline is %v.", "它多次重置计时器，每次重置前 rf.deadline 都是 %v。",
                shown("rf.deadline", str(state["deadline"])))),
            state, more = {"how": "often"}, also = wrong_range)

def wrong_request(got, **fields): # Reports a mistake if the last RPC sent differs in one of these fields.
    for name, want in fields.items():
        fault = got["sent"] and differs("args." + name, want, got["sent." + name])
        if fault:
            return text("In the request, %v", "请求中的 %v", fault)
    return None

def ask(c): # askAll must send the request to every other server, without waiting for replies.
    for servers, me in [(3, 0), (3, 2), (5, 1)]:
        state = server(servers = servers, me = me, role = "candidate", votedFor = me, log = [2])
        args = dict(Term = 3, CandidateId = me, LastLogIndex = 1, LastLogTerm = 2)
        checker(c, "Leader Elected", "askAll").case(
            text("S%d is a candidate among %d servers. No reply arrives.", "S%d 是候选人，共有 %d 台服务器。它收不到任何回复。", me, servers),
            state, [args], asks = others(state), also = lambda got: wrong_request(got, **args))

def term(c): # seeTerm must step down, clear the vote and save, but only for a higher term.
    check = checker(c, "Election Safety", "seeTerm", persist_is_wrong(c), told = ["votedFor"])
    for state in [server(role = "candidate", votedFor = 0), server(votedFor = 2), leader(), server(me = 1, **USED)]:
        for seen in [5, 4, 3, 2]:
            sets = dict(currentTerm = seen, role = "follower", votedFor = NOBODY, nextIndex = None, matchIndex = None) if seen > 3 else {}
            check.case(
                sentences(in_term(state), its_vote(state), text("Now it sees term %d.", "现在它看到了任期 %d。", seen)),
                state, [seen], sets = sets, saves = seen > 3, timer = None if state["role"] == "leader" else False)

def count(c): # countVote must count only granted votes, and make the server leader at a strict majority.
    for servers, votes, granted in [(3, 1, True), (3, 1, False), (4, 1, True), (4, 2, True), (4, 2, False), (5, 1, True), (5, 1, False), (5, 2, True), (6, 2, True), (7, 2, True), (7, 3, True)]:
        after = votes + int(granted)
        sets = dict(role = "leader") if 2 * after > servers else dict(votes = after)

        def unprepared(got):
            if got["rf.role"] == "leader" and not got["rf.nextIndex"]:
                return text("S0 should take over with rf.becomeLeader, but only its role changes", "S0 应通过 rf.becomeLeader 成为领导者，实际却只改了角色")
            return None

        checker(c, "Election Safety", "countVote").case(
            sentences(
                text("S0 is a candidate among %d servers, and rf.votes is %d.", "S0 是候选人，共有 %d 台服务器，rf.votes 为 %d。", servers, votes),
                text("One more server grants its vote.", "又有一台服务器投票给它。") if granted else text("A server refuses its vote.", "一台服务器拒绝投票给它。")),
            server(servers = servers, role = "candidate", votedFor = 0, votes = votes), [dict(Term = 3, VoteGranted = granted)], sets = sets, also = unprepared)

def vote(c): # RequestVote must grant one vote per term, save it, and reset the timer only when granting.
    def excused(state, args):
        return persist_fault(c, state) or fault_of(c, "upToDate", state, args, returns = [True], timer = False)

    check = checker(c, "Election Safety", "RequestVote", excused, told = ["votedFor"])
    for state, asker in [(server(me = 1, votedFor = voted), asker) for voted in [NOBODY, 0, 2] for asker in [2, 0]] + [
        (server(me = 1, role = "candidate", votedFor = 1), 2), (leader(me = 1), 0), (server(servers = 5, me = 1, snapshotIndex = 10, log = [1, 1]), 4),
    ]:
        voted = state["votedFor"]
        grants = voted in [NOBODY, asker]
        asks = text(
            "Now S%d asks for its vote in this term. That candidate's log is %v.", "现在 S%d 在本任期向它请求投票。该候选人的日志%v。",
            asker, text("shorter, but newer", "更短，但比它的新") if state["log"] else text("longer and newer", "更长，也比它的新"))
        check.case(
            sentences(in_term(state), its_vote(state), asks), state, [dict(Term = 3, CandidateId = asker, LastLogIndex = 11, LastLogTerm = 2), {}],
            also = lambda got: differs("reply.VoteGranted", grants, got["args.VoteGranted"]) or differs("reply.Term", 3, got["args.Term"]),
            sets = dict(votedFor = asker if grants else voted), timer = grants, saves = voted == NOBODY)

def late(c): # rf.still must return true only if both the role and the term are unchanged.
    for asked, role, now in [ # the role when the request was sent, the current role, and the current term
        ("candidate", "candidate", 3), ("candidate", "candidate", 4), ("candidate", "follower", 3), ("candidate", "leader", 3),
        ("candidate", "follower", 4), ("leader", "leader", 3), ("leader", "leader", 5), ("leader", "follower", 4),
        ("candidate", "leader", 4), ("leader", "candidate", 5),
    ]:
        checker(c, "Election Safety", "still").case(
            text("S0 sent a request as %v in term 3. Now it is %v in term %d.", "S0 发出请求时是%v，任期为 3。现在它是%v，任期为 %d。", role_name(asked), role_name(role), now),
            server(role = role, currentTerm = now, votedFor = 0), [asked, 3], returns = [asked == role and now == 3], timer = False)

def heartbeat(c): # rf.heartbeat must send to all followers only when a heartbeat is due, and then wait for 100 ms.
    confirmed, unconfirmed = dict(log = [3, 3], matchIndex = [2, 2, 2], commitIndex = 2), dict(log = [3, 3])
    for servers, me, due, past in [(3, 0, -500, {}), (5, 2, -1, {}), (3, 2, -9, {}), (3, 0, 90, {}), (3, 0, 1, {}), (3, 1, -5, confirmed), (3, 1, -5, unconfirmed)]:
        # With a nextIndex of 0, rf.replicate returns before it reaches the code of exercise 11, which comes later.
        state = dict(leader(servers = servers, me = me, nextIndex = [0] * servers, **past), nextHeartbeat = due)
        want = 100 if due < 0 else due

        def wrong_time(got):
            found = int(got["rf.nextHeartbeat"])
            if found != want:
                when = text("in %d ms", "%d 毫秒后", found) if found > 0 else text("due at once", "立即到期")
                return text("Afterwards, the next heartbeat should be in %d ms, but it is %v", "之后，下一次心跳应在 %d 毫秒后，实际是%v", want, when)
            return None

        leads = text("S%d leads %d servers.", "S%d 是领导者，共有 %d 台服务器。", me, servers)
        checker(c, "Leader Stability", "heartbeat", told = ["nextHeartbeat", "nextIndex"]).case(
            sentences(
                sentences(leads, its_log(state)) if past else leads,
                text("Its heartbeat has been due for %d ms.", "它的心跳已到期 %d 毫秒。", -due) if due < 0 else text("Its next heartbeat is due only in %d ms.", "它的下一次心跳还要 %d 毫秒才到期。", due)),
            state, asks = others(state) if due < 0 else [], also = wrong_time)

def follow(c): # rf.follow must reject an old term. Otherwise, the server becomes a follower and resets its timer.
    check = checker(c, "Leader Stability", "follow", persist_is_wrong(c))
    follower, loser = server(votedFor = 1), server(role = "candidate", votedFor = 0)
    for state, sender in [(follower, 3), (loser, 3), (follower, 4), (follower, 2), (follower, 1), (loser, 2), (leader(), 2), (server(me = 2, deadline = 290, **USED), 3)]:
        sets = dict(role = "follower") if sender >= 3 else {}
        if sender > 3:
            sets.update(currentTerm = sender, votedFor = NOBODY)
        check.case(
            sentences(in_term(state), text("A request comes from the leader of term %d.", "它收到了任期 %d 的领导者发来的请求。", sender)),
            state, [sender], returns = [sender >= 3], sets = sets, timer = sender >= 3)

def start(c): # Start must take the lock. Only a leader appends the entry, saves it, and sends it soon.
    check = checker(c, "Start Contract", "Start", persist_is_wrong(c))
    calls = text("The service calls Start.", "服务调用了 Start。")

    def dawdles(state, got):
        if int(got["rf.nextHeartbeat"]) <= 0:
            return None
        if not got["sent"]:
            return text("The entry should go out soon, but it waits for the next heartbeat", "条目应尽快发出，实际却要等到下一次心跳")
        return wrong_requests(others(state), got)

    for state in [leader(), leader(me = 2, log = [1, 3]), leader(servers = 5, **USED)]:
        index = state["snapshotIndex"] + len(state["log"]) + 1
        log_case(check, state, calls, [command(index, 3)],
                 returns = [index, 3, True], sets = dict(log = state["log"] + [3]), saves = True, also = lambda got: dawdles(state, got))
    for state in [server(), server(role = "candidate", votedFor = 0)]:
        check.case(sentences(in_term(state), calls), state, [command(1, 3)], returns = [None, 3, False], timer = False, asks = [])
    for state in [leader(), server()]:
        got = run(c, "Start", state, [command(1, 3)], {"locked": "yes"})
        if "stuck" not in got or wrong_state(state, {}, got):
            check.report(
                text("Another goroutine has locked rf.mu, and the service calls Start.", "另一个 goroutine 锁住了 rf.mu，这时服务调用了 Start。"), got,
                text("Start should wait for the lock, but it goes ahead", "Start 应当等待这把锁，实际却直接执行了"))

def floods(got):
    """Reports a mistake if the next heartbeat is due immediately. With nothing to send, that floods the network."""
    if int(got["rf.nextHeartbeat"]) <= 0:
        return text(
            "There is nothing new to send, so the next heartbeat should wait for its interval. But it is due at once",
            "没有新内容要发送，下一次心跳应等满间隔再发，实际却立即到期")
    return None

def send(c): # rf.replicate must build the request from nextIndex.
    for covered, log, done, next in [ # snapshotIndex, the entries' terms, commitIndex, and the follower's nextIndex
        (0, [1, 2, 3], 0, 3), (0, [1, 2, 3], 3, 2), (0, [1, 2, 3], 1, 1), (0, [1, 2], 1, 3), (0, [], 0, 1), (10, [2, 3], 10, 12), (10, [2, 3], 11, 11),
        (0, [2] * LONG, 0, 2),
    ]:
        state = leader(snapshotIndex = covered, log = log, commitIndex = done, nextIndex = [covered + len(log) + 1] * 2 + [next])
        terms = [min(covered, 1)] + log

        def wrong(got):
            return (wrong_request(got, Term = 3, PrevLogIndex = next - 1, PrevLogTerm = terms[next - 1 - covered], LeaderCommit = done) or
                    (got["sent"] and entries_differ("args.Entries", entries(next, terms[next - covered:]), got["sent.Entries"])) or
                    (not log and floods(got)))

        checker(c, "Log Matching", "replicate", told = ["nextIndex"]).case(
            sentences(with_log(state), text("S2 needs the entries from index %d on.", "S2 需要从索引 %d 开始的条目。", next)),
            state, [2], asks = [2], also = wrong)

def gets_entry(index, term):
    return text("It gets an entry of term %d for index %d.", "它收到一个任期为 %d、索引为 %d 的条目。", term, index)

def stored(index, term): # Returns the arguments of rf.store for an entry.
    return [index, dict(Term = term, Command = command(index, term))]

def store(c): # rf.store must append a new entry, and leave the log alone if it already contains the entry.
    for covered, log, index, term in [(0, [], 1, 2), (0, [1, 2], 3, 2), (0, [1, 2], 2, 2), (0, [1, 2, 2], 1, 1), (10, [2], 12, 3), (10, [2, 3], 12, 3), (10, [2, 3], 11, 2)]:
        state = server(snapshotIndex = covered, log = log)
        want = log + [term] if index > covered + len(log) else log
        log_case(checker(c, "Log Matching", "store"), state, gets_entry(index, term), stored(index, term), sets = dict(log = want))

def confirm(c): # rf.confirm must update matchIndex and nextIndex, and never lower matchIndex for a late reply.
    def case(state, index, **wants):
        checker(c, "Log Matching", "confirm", told = ["matchIndex"]).case(
            sentences(with_log(state), text(
                "S2 has confirmed the entries up to index %d. Now a reply from S2 confirms them up to index %d.",
                "S2 已确认到索引 %d。现在 S2 的一个回复确认到索引 %d。", state["matchIndex"][2], index)),
            state, [2, index], **wants)

    # None of these replies completes a majority, so a solution that also calls advanceCommit passes too.
    for covered, match, next, index in [(0, 0, 1, 1), (0, 2, 3, 5), (0, 0, 4, 3), (0, 4, 5, 4), (0, 4, 5, 3), (0, 4, 5, 0), (10, 0, 4, 10), (10, 12, 13, 16)]:
        best, end = max(match, index), covered + 7
        state = leader(servers = 5, snapshotIndex = covered, log = [2, 2, 2, 3, 3, 3], commitIndex = covered + 1, matchIndex = [0, 1, match, 0, 0], nextIndex = [end, 2, next, 4, 4])
        case(state, index, sets = dict(matchIndex = [0, 1, best, 0, 0], nextIndex = [end, 2, best + 1, 4, 4]))

    # The reply to an empty heartbeat must not cause another request, or the leader would send nonstop.
    case(leader(log = [3, 3], commitIndex = 2, matchIndex = [0, 2, 2]), 2, asks = [], also = floods)

    # The leader may take a snapshot before the reply arrives. It may then ignore the reply, but it must not crash.
    case(leader(snapshotIndex = 10, log = [3], nextIndex = [12, 12, 4], matchIndex = [0, 10, 3]), 7, sets = dict(matchIndex = None, nextIndex = None))
    repeats_snapshot(c)

def repeats_snapshot(c):
    """Fails if a late refusal makes the leader send its snapshot forever.

    That takes three things: sendEntries moves nextIndex back to confirmed entries, confirm ignores a reply with nothing
    new, and sendSnapshot leaves nextIndex to confirm. Each is correct by itself, so only the combination fails. The
    provided sendSnapshot moves nextIndex itself, except in folders that reached the last exercise in an earlier release.
    """

    def needs_snapshot(got):
        next = got["rf.nextIndex"].split(",")[2:]
        return "missing" not in got and "crash" not in got and next and int(next[0]) <= 10

    for match in [10, 12]:
        repaired = leader(snapshotIndex = 10, log = [2] * (match - 10) + [3], commitIndex = match, matchIndex = [0, 0, match], nextIndex = [match + 1] * 3)
        refused = [2, dict(Term = 3, PrevLogIndex = match, PrevLogTerm = 2 if match > 10 else 1)]
        set_back = dict(repaired, nextIndex = [match + 1, match + 1, 4])
        got = run(c, "sendSnapshot", set_back, [2, dict(Term = 3, LastIncludedIndex = 10, LastIncludedTerm = 1)], {"reply.Term": 3})
        if needs_snapshot(got) and needs_snapshot(run(c, "sendEntries", repaired, refused, {"reply.Term": 3, "reply.ConflictIndex": 4})):
            c.fail("Agreement", text(
                "S2 has confirmed the entries up to index %d. Then a late refusal moves rf.nextIndex[2] back to 4, so the leader sends its snapshot, and S2 confirms index 10. rf.confirm should set rf.nextIndex[2] to %d, although rf.matchIndex[2] doesn't rise. But it doesn't, so the leader sends this snapshot forever",
                "S2 已确认到索引 %d。随后一个迟到的拒绝把 rf.nextIndex[2] 退回到 4，于是领导者发送快照，S2 确认到索引 10。虽然 rf.matchIndex[2] 没有增加，rf.confirm 仍应把 rf.nextIndex[2] 设为 %d。实际却没有，所以领导者会永远重发这个快照",
                match, match + 1))

def with_copies(state):
    copies = [str(n) for i, n in enumerate(state["matchIndex"]) if i != state["me"]]
    return sentences(with_log(state), text("The other %d servers have confirmed it up to index %v.", "其他 %d 台服务器分别确认到了索引 %v。", len(copies), joined(copies)))

def saved_state(state): # Returns the request fields that put this state on the server's disk.
    return {
        "disk.CurrentTerm": state["currentTerm"], "disk.VotedFor": state["votedFor"], "disk.SnapshotIndex": state["snapshotIndex"],
        "disk.Log": whole_log(state["snapshotIndex"], state["log"]), "diskSnapshot": state["snapshot"],
    }

def copies_checker(c, property):
    """Returns a function that tests advanceCommit, given a leader's state and the expected commitIndex."""
    keeps_own = run(c, "Start", leader(), [command(1, 3)])["rf.matchIndex"].startswith("1,")
    check = checker(c, property, "advanceCommit", persist_is_wrong(c), told = ["matchIndex"]) # Start calls persist.

    def case(state, commits):
        if keeps_own and state["log"][-1] == state["currentTerm"]: # This learner's Start sets the leader's matchIndex.
            state["matchIndex"][state["me"]] = state["snapshotIndex"] + len(state["log"])
        check.case(with_copies(state), state, sets = dict(commitIndex = commits))

    return case

def commit(c): # advanceCommit must commit the highest index that a majority stores, counting the leader.
    case = copies_checker(c, "Commit Without Majority")
    for me, covered, match, want in [ # the leader's ID, snapshotIndex, matchIndex, and the expected commitIndex
        (0, 0, [0, 3, 0], 3), (0, 0, [0, 0, 0], 0), (0, 0, [0, 0, 1], 1), (2, 0, [2, 0, 0], 2), (0, 0, [0, 3, 0, 0], 0), (1, 0, [3, 0, 0, 3], 3),
        (0, 0, [0, 3, 2, 1, 0], 2), (0, 0, [0, 0, 0, 0, 0], 0), (4, 0, [0, 0, 3, 0, 0], 0), (0, 0, [0, 3, 3, 2, 1, 0, 0], 2), (0, 10, [0, 12, 10], 12),
        (0, 0, [0, 3, 3], 3), (1, 0, [2, 0, 2, 2, 2], 2), (0, 0, [0, 1, 0, 0, 3], 1), (0, 0, [0, 3, 3, 0, 0, 0], 0),
    ]:
        case(leader(servers = len(match), me = me, snapshotIndex = covered, log = [3, 3, 3], matchIndex = match), want)
    case(leader(log = [1, 3, 3, 3, 3], commitIndex = 2, lastApplied = 1, matchIndex = [0, 2, 4]), 4)

def learn(c): # AppendEntries must raise commitIndex to LeaderCommit, but not beyond the request's last entry.
    for covered, log, done, prev, new, leader_commit in [ # The last three describe the request.
        (0, [1, 1], 0, 2, [], 2), (0, [1, 1], 0, 2, [], 1), (0, [1, 1], 0, 2, [3, 3], 4), (0, [1, 1], 0, 2, [3, 3], 3), (0, [1, 1], 0, 2, [3], 5),
        (0, [1, 2, 2], 0, 1, [], 3), (0, [1, 1], 2, 2, [], 1), (0, [1, 1], 2, 1, [], 2), (10, [2], 10, 11, [3], 12),
        (0, [1, 1, 2], 0, 1, [1], 3), (0, [], 0, 0, [2, 3], 1), (0, [1], 0, 0, [], 1), (10, [], 10, 10, [3, 3], 14),
        (10, [2], 10, 4, [1, 1], 5), # a late request, whose entries the snapshot already covers
    ]:
        state = server(snapshotIndex = covered, log = log, commitIndex = done)
        prev_term = ([min(covered, 1)] + log)[max(prev - covered, 0)]

        def log_with(n):
            """Returns the follower's log after it stores the request's first n entries, which it may already have."""
            return log + new[covered + len(log) - prev:n]

        def excused(state, _):
            faults = [persist_fault(c, state), prev > covered and fault_of(c, "has", state, [prev, prev_term], returns = [True])]
            for i, term in enumerate(new):
                faults.append(prev + i >= covered and fault_of(c, "store", dict(state, log = log_with(i)), stored(prev + 1 + i, term), sets = dict(log = log_with(i + 1))))
            return any(faults)

        log_case(
            checker(c, "Commit Without Majority", "AppendEntries", excused, told = ["commitIndex"]), state, text(
                "It has committed up to index %d. A request brings %v, after index %d. Its LeaderCommit is %d.",
                "它已提交到索引 %d。一个请求带来 %v，接在索引 %d 之后，LeaderCommit 为 %d。", done, some_entries(new), prev, leader_commit),
            [dict(Term = 3, PrevLogIndex = prev, PrevLogTerm = prev_term, Entries = entries(prev + 1, new), LeaderCommit = leader_commit), {}],
            also = lambda got: differs("reply.Success", True, got["args.Success"]),
            sets = dict(log = log_with(len(new)), commitIndex = max(done, min(leader_commit, prev + len(new)))))

def apply(c): # rf.apply must deliver messages in order, and must not hold the lock while it waits for the service.
    def judge(c, method, state, got):
        applied = [n for n in got.get("applied", "").split(",") if n]
        fault = unfinished(method, dict(got, took = "0")) or misuses_lock(method, got) # rf.apply may block.
        if not fault and applied != [str(n) for n in range(max(state["snapshotIndex"], 1), 11)]:
            fault = text("The service should get all these messages in order, but it gets %v", "服务应按这个顺序全部收到，实际收到：%v", joined(applied) if applied else text("nothing", "（无）"))
        if got.get("waitsLocked") == "true" and (not fault or "stuck" in got):
            fault = text("rf.mu should be unlocked while apply waits, but it is locked", "apply 等待时 rf.mu 应是解锁的，实际却锁着")
        if not fault and got["senders"] == "2":
            fault = text("One message should be sent at a time, but several goroutines send at once, and can overtake each other", "消息应逐条发送，实际却有多个 goroutine 同时发送，顺序可能颠倒")
        if not fault and "altered" in got:
            fault = text("The service should get msg as it is, but some of its fields differ", "服务应收到原样的 msg，实际却有字段不同")
        if not fault and "movedTo" in got:
            fault = changes_wrongly("rf.lastApplied", got["movedFrom"], got["movedFrom"], got["movedTo"])
        return fault or wrong_state(state, dict(lastApplied = None), got)

    for state, applies in [
        (leader(log = [3] * 10, commitIndex = 10), text("It applies the commands 1 to 10.", "它依次应用命令 1 到 10。")),
        (server(snapshotIndex = 7, log = [2] * 3, commitIndex = 10), text("It applies a snapshot up to index 7, and then the commands 8 to 10.", "它先应用到索引 7 为止的快照，再应用命令 8 到 10。")),
    ]:
        checker(c, "Apply Order", "apply", judge = judge).case(
            sentences(in_term(state), applies, text("Its service stalls for a very long time before it receives.", "它的服务停顿了很久才开始接收。")),
            state, [{}], {"how": "slow_service", "service": "yes", "stall": STALL})

def match(c): # rf.has must return true only if the log contains an entry with this index and term.
    for state, asked in [
        (server(log = [1, 2, 3]), [(2, 2), (3, 3), (1, 1), (4, 3), (9, 3), (2, 1), (2, 3), (3, 2)]),
        (server(), [(1, 1)]),
        (server(**USED), [(11, 1), (12, 2), (13, 2), (13, 3), (14, 2)]),
    ]:
        held = [(state["snapshotIndex"] + 1 + i, term) for i, term in enumerate(state["log"])]
        for index, term in asked:
            checker(c, "Log Matching", "has").case(
                sentences(with_log(state), text("rf.has gets index %d and term %d.", "rf.has 的参数是索引 %d 和任期 %d。", index, term)),
                state, [index, term], returns = [(index, term) in held])

def retry(c): # After a rejection, sendEntries must retry from ConflictIndex immediately, unless the reply is stale.
    for covered, prev, next, conflict in [ # snapshotIndex, PrevLogIndex, nextIndex and ConflictIndex
        (0, 5, 6, 3), (0, 5, 6, 5), (0, 5, 6, 1), (0, 6, 7, 4), (0, 1, 2, 1), (0, 5, 3, 4), (0, 5, 5, 2), (0, 3, 7, 2), (0, 5, 7, 2), (3, 5, 6, 2),
    ]:
        fresh = next == prev + 1
        state = leader(snapshotIndex = covered, log = [2] * (6 - covered), commitIndex = 4, nextIndex = [7, 7, next], matchIndex = [0, 6, 6 if next > prev + 1 else 0])
        sets = dict(nextIndex = [7, 7, conflict if fresh else next])

        def wrong(got):
            fault = wrong_state(state, sets, got)
            if fault or not fresh or int(got["rf.nextHeartbeat"]) <= 0:
                return fault
            if got["sent"] != "2":
                return text("S2, and only S2, should get a new request at once, but that doesn't happen", "应立即只给 S2 重发一个请求，实际却没有")
            return conflict > covered and wrong_request(got, PrevLogIndex = conflict - 1)

        refused = [2] * (6 - prev)
        refuses = text(
            "S2 refuses a request with PrevLogIndex %d and %v. Its ConflictIndex is %d. When this reply arrives, rf.nextIndex[2] is %d.",
            "S2 拒绝了一个请求，其 PrevLogIndex 为 %d，带有 %v。ConflictIndex 为 %d。这个回复到达时，rf.nextIndex[2] 是 %d。", prev, some_entries(refused), conflict, next)
        checker(c, "Log Matching", "sendEntries").case(
            sentences(with_log(state), refuses),
            state, [2, dict(Term = 3, PrevLogIndex = prev, PrevLogTerm = 2, Entries = entries(prev + 1, refused), LeaderCommit = 4)],
            more = {"reply.Term": 3, "reply.ConflictIndex": conflict}, also = wrong, sets = sets, asks = None if fresh else [])

def conflict(c): # rf.store must truncate the log at a conflicting entry, but not at a matching one.
    for covered in [0, 10]:
        for position, term, want in [(3, 3, [1, 2, 3]), (2, 3, [1, 3]), (2, 1, [1, 1]), (1, 3, [3]), (1, 1, [1, 2, 2]), (2, 2, [1, 2, 2]), (3, 2, [1, 2, 2]), (4, 3, [1, 2, 2, 3])]:
            state, index = server(snapshotIndex = covered, log = [1, 2, 2]), covered + position
            log_case(checker(c, "Log Matching", "store"), state, gets_entry(index, term), stored(index, term), sets = dict(log = want))

def restrict(c): # upToDate must compare the last terms first, and then the last indexes (§5.4.1).
    def around(index, term):
        return [(index + i, term + t) for t in [0, 1, -1] for i in [0, 1, -1] if term + t > 0]

    for covered, log, candidates in [ # Each candidate is the index and the term of its last entry.
        (0, [1, 2, 2], around(3, 2) + [(0, 0), (1, 4), (5000000, 1)]), (10, [1, 2, 2], around(13, 2)), (10, [], around(10, 1)), (0, [], [(0, 0), (1, 1)]),
    ]:
        state = server(currentTerm = 5, snapshotIndex = covered, log = log)
        last, last_term = covered + len(log), ([min(covered, 1)] + log)[-1]
        for index, term in candidates:
            checker(c, "Leader Completeness", "upToDate").case(
                sentences(with_log(state), text(
                    "So its last entry has index %d and term %d. A candidate's last entry has index %d and term %d.",
                    "所以它的最后一个条目索引为 %d、任期为 %d。候选人的最后一个条目索引为 %d、任期为 %d。", last, last_term, index, term)),
                state, [dict(Term = 5, CandidateId = 1, LastLogIndex = index, LastLogTerm = term)], returns = [(term, index) >= (last_term, last)], timer = False)

DURABLE = [ # the server states for the tests `save` and `restore`
    server(votedFor = 2, log = [1, 2]), server(currentTerm = 4), server(me = 1, votedFor = 0, **USED),
    server(me = 2, role = "candidate", votedFor = 2, snapshotIndex = 10), leader(log = [3, 3], commitIndex = 1),
]

def with_vote(state):
    return sentences(in_term(state), its_vote(state), its_log(state, knows_snapshots = True))

def wrong_disk(state, save):
    if save.get("readable") != "true":
        return text("The disk should have an encoded savedState, but it doesn't", "磁盘上应有编码后的 savedState，实际却没有")
    covered = state["snapshotIndex"]
    fault = (differs("CurrentTerm", state["currentTerm"], save["disk.CurrentTerm"]) or differs("VotedFor", state["votedFor"], save["disk.VotedFor"]) or
             differs("SnapshotIndex", covered, save["disk.SnapshotIndex"]) or log_differs("Log", covered + 1, min(covered, 1), state["log"], save["disk.Log"]) or
             differs("snapshot", state["snapshot"], save["diskSnapshot"]))
    return fault and text("On the disk, %v", "磁盘上的 %v", fault)

def save(c): # rf.persist must write the whole persistent state and the snapshot in each save.
    def case(state, calls, more = {}):
        def wrong(got):
            faults = [wrong_disk(state, save) for save in each_save(got)]
            if not faults:
                return text("It should save its state, but it writes nothing to the disk", "它应保存自己的状态，实际却没有写磁盘")
            early = first_of(faults[:-1])
            return faults[-1] or (early and sentences(text("It saves more than once, and crashes in between.", "它保存了不止一次，并在两次保存之间崩溃。"), early))

        checker(c, "Durable Term", "persist").case(sentences(with_vote(state), calls), state, more = dict(more, service = "yes"), also = wrong, timer = False)

    for state in DURABLE:
        case(state, text("It calls persist.", "它调用了 persist。"))
    for name, old in dict(currentTerm = 2, votedFor = NOBODY, log = whole_log(0, [1, 1])).items():
        case(DURABLE[0], text("It calls persist, and only rf.%s has changed since the last call.", "它调用了 persist，自上次调用以来只有 rf.%s 变了。", name), {"earlier." + name: old})

def restore(c): # Make must restore the persistent state, and must not mark the log's entries as applied.
    for state in DURABLE:
        covered = state["snapshotIndex"]

        def skips_commands(got):
            return int(got["rf.lastApplied"]) > covered and afterwards(differs("rf.lastApplied", 0, got["rf.lastApplied"]))

        restored = {name: state[name] for name in ["currentTerm", "votedFor", "log", "snapshotIndex", "snapshot"]}
        checker(c, "Durable Term", "").case(
            sentences(with_vote(state), text("It saves all that, crashes, and restarts.", "它保存了这些状态，然后崩溃并重启。")),
            server(me = state["me"], currentTerm = 0), more = saved_state(state), also = skips_commands,
            event = sentences(in_term(state), text("It saves its state, crashes, and restarts.", "它保存了自己的状态，然后崩溃并重启。")), before = state,
            sets = dict(restored, placeholder = min(covered, 1), commitIndex = None, lastApplied = None))

def figure8(c): # advanceCommit must count replicas only for entries of the current term (§5.4.2).
    case = copies_checker(c, "Leader Completeness")
    for covered in [0, 10]:
        for log, copied, want in [([1, 2], 2, 0), ([1, 2], 1, 0), ([1, 2, 3], 2, 0), ([1, 2, 3], 3, 3), ([2, 3, 3], 2, 2), ([3, 3, 3], 3, 3), ([3, 3, 3], 1, 1)]:
            case(leader(snapshotIndex = covered, log = log, matchIndex = [0, covered + copied, 0]), covered + want)
    case(leader(log = [1, 2, 3], matchIndex = [0, 2, 2]), 0)
    case(leader(log = [2, 2, 3], commitIndex = 1, matchIndex = [0, 0, 2]), 1)
    case(leader(log = [2, 3, 3], commitIndex = 2, matchIndex = [0, 0, 3]), 3)

def skip(c): # conflictIndex must skip back to the log's end or over a whole term, but not over committed entries.
    for covered in [0, 10]:
        for log, done, position, want in [ # `position` and `want` count from the snapshot's last index.
            ([1, 2], 0, 9, 3), ([1, 2], 0, 3, 3), ([], 0, 4, 1), ([1, 1, 2, 2, 2], 0, 5, 3), ([1, 1, 2, 2, 2], 0, 4, 3), ([1, 1, 2, 2, 2], 0, 3, 3),
            ([1, 1, 1, 2], 0, 3, 1), ([1, 1, 1, 1, 1], 2, 5, 3), ([1, 1, 1], 2, 3, 3), ([1, 1, 2, 2], 1, 4, 3), ([2] * LONG, 0, LONG, 1),
        ]:
            state = server(snapshotIndex = covered, log = log, commitIndex = covered + done)
            checker(c, "Log Matching", "conflictIndex", told = ["commitIndex"]).case(
                sentences(with_log(state), text(
                    "It has committed up to index %d, and lacks the leader's entry at index %d.",
                    "它已提交到索引 %d，却缺少领导者日志中索引 %d 的条目。", covered + done, covered + position)),
                state, [covered + position], returns = [covered + want])

def snapshot(c): # Snapshot must trim the log and save, unless the current snapshot already covers the index.
    check = checker(c, "Snapshot Integrity", "Snapshot")
    log = [1, 2, 3, 3]
    for role, covered, applied, index in [
        (server, 0, 4, 2), (leader, 0, 2, 1), (server, 0, 4, 4), (server, 10, 11, 11), (leader, 10, 13, 13), (server, 10, 14, 10), (server, 10, 14, 7),
    ]:
        state = role(snapshotIndex = covered, log = log, commitIndex = min(applied + 1, covered + 4), lastApplied = applied)
        event = text("The service gives it a snapshot up to index %d.", "服务交给它一个到索引 %d 为止的快照。", index)
        if index <= covered:
            log_case(check, state, event, [index, "new"], knows_snapshots = True)
            continue

        def wrong(got):
            fault = wrong_state(state, sets, got)
            if not fault and not got["rf.log"].split(",")[0].endswith(":"):
                return text("rf.log[0].Command should be nil, but it still has a command", "rf.log[0].Command 应为 nil，实际仍存有命令")
            return fault

        sets = dict(snapshotIndex = index, snapshot = "new", placeholder = log[index - covered - 1], log = log[index - covered:])
        log_case(check, state, event, [index, "new"], knows_snapshots = True, sets = sets, also = wrong, saves = True)

def install(c): # rf.install must ignore a snapshot of committed entries, and keep later entries if the log matches.
    check = checker(c, "Snapshot Integrity", "install", told = ["commitIndex"])
    for covered, more in [(0, [(6, 3, []), (3, 1, [])]), (10, [(0, 1, None), (-3, 1, None)])]:
        for position, term, kept in [(7, 4, []), (3, 2, [2, 3]), (4, 2, [3]), (5, 3, []), (3, 4, []), (2, 1, None), (1, 1, None)] + more:
            state, index = server(currentTerm = 5, votedFor = 1, snapshotIndex = covered, log = [1, 1, 2, 2, 3], commitIndex = covered + 2), covered + position
            event = text(
                "It has committed up to index %d. It gets a snapshot that ends with index %d and term %d.",
                "它已提交到索引 %d。它收到一个快照，其最后的索引为 %d、任期为 %d。", covered + 2, index, term)
            sets = {} if kept == None else dict(snapshotIndex = index, snapshot = "new", placeholder = term, log = kept, commitIndex = index)
            log_case(check, state, event, [index, term, "new"], knows_snapshots = True, sets = sets, saves = kept != None)

def own(check, title): # Declares the unit test of one exercise.
    test(check, title = title, component = "raft", servers = 1, seeds = 1, preempt = 0, within = LONGEST)

own(candidate, text("startElection makes a candidate", "startElection 使服务器成为候选人"))
own(timer, text("resetTimer draws a timeout", "resetTimer 随机选取超时"))
own(ask, text("askAll asks the other servers", "askAll 向其他服务器请求投票"))
own(term, text("seeTerm adopts a higher term", "seeTerm 采用更高的任期"))
own(count, text("countVote counts to a majority", "countVote 数到多数票"))
own(vote, text("RequestVote grants one vote", "RequestVote 只投一票"))
own(late, text("still compares role and term", "still 比较角色和任期"))
own(heartbeat, text("heartbeat sends when it is due", "heartbeat 到期才发送"))
own(follow, text("follow accepts the current leader", "follow 接受现任领导者"))
own(start, text("Start appends under the lock", "Start 持锁追加条目"))
own(send, text("replicate fills the request", "replicate 填写请求"))
own(store, text("store appends new entries", "store 追加新条目"))
own(confirm, text("confirm raises matchIndex", "confirm 提高 matchIndex"))
own(commit, text("advanceCommit needs a majority", "advanceCommit 需要多数派"))
own(learn, text("AppendEntries commits checked entries", "AppendEntries 提交已核对的条目"))
own(apply, text("apply waits without the lock", "apply 等待时不持有锁"))
own(match, text("has finds an entry", "has 查找条目"))
own(retry, text("sendEntries retries after a refusal", "sendEntries 被拒绝后重试"))
own(conflict, text("store deletes from a conflict on", "store 从冲突处开始删除"))
own(restrict, text("upToDate compares logs", "upToDate 比较日志"))
own(save, text("persist saves the state", "persist 保存状态"))
own(restore, text("restore reads the state", "restore 读回状态"))
own(figure8, text("advanceCommit counts only its own term", "advanceCommit 只统计本任期"))
own(skip, text("conflictIndex skips a term", "conflictIndex 跳过整个任期"))
own(snapshot, text("Snapshot shortens the log", "Snapshot 缩短日志"))
own(install, text("install takes a snapshot", "install 安装快照"))

# How to read a test:
#
# server(...) and leader(...) return a prepared state. By default, it is server 0 of three, in term 3. A log is the list
# of its entries' terms, and times are in ms from now. `covered` stands for snapshotIndex, and `done` for commitIndex.
#
# checker(c, property, method).case(description, state, arguments, ...) calls the method, and reports a mistake as a
# violation of the property. `more` adds fields to the request (see trial.star). The other keywords are expectations:
#   returns  the method's results, where None allows any value
#   sets     the new values of Raft fields, where None allows any value. Other fields must not change.
#   timer    whether the election timer must restart
#   asks     the servers that must get an RPC
#   saves    whether the state must be saved
#   also     an additional check. It gets the dict of observations `got`, and returns a fault or None.
#
# A fault is a sentence that describes the learner's mistake.
#
# The exercises "store" and "commit" share their method with a later exercise. Once the learner has written the later
# exercise, a failure of their tests names both exercises.
