# A cluster test for each exercise. An unfinished Raft is unsafe, so the tests choose the leader. S0 means server 0.

part("steps", title = text("Steps", "步骤"), points = 20)

def hold_all(c): # Holds back all messages.
    c.block(range(c.servers), range(c.servers))

def only_caller(c, server): # Holds back the requests of all other servers, so that only this one can be elected.
    c.block([i for i in range(c.servers) if i != server], range(c.servers), "call")

def wins(c, server):
    won = c.wait_until(lambda: c.leader(among = [server]) == server, within = 30 * s)
    c.expect(won, "Leader Elected", text("S%d can get a majority of the votes, but doesn't become leader", "S%d 能得到多数票，却没有成为领导者", server))

def first_leader(c):
    """Makes S0 the leader. The other servers stay down until S0 is a few terms ahead."""
    for i in range(1, c.servers):
        c.crash(i)
    c.wait_until(lambda: c.term(0) >= 3)
    only_caller(c, 0)
    for i in range(1, c.servers):
        c.restart(i)
    wins(c, 0)

def second_leader(c):
    """Cuts off S0, and makes S1 the leader."""
    c.isolate(0)
    c.unblock(1, range(c.servers))
    wins(c, 1)

def put(c, server, index, size = 0): # Starts a command, and checks that Start returns the given index.
    r = c.start(server, c.command(size = size))
    c.expect(r.leader and r.index == index, "Start Contract", text("Start on the leader S%d returned index %d and %s instead of index %d and true", "领导者 S%d 的 Start 返回了索引 %d 和 %s，而不是索引 %d 和 true", server, r.index, str(r.leader).lower(), index))

def candidate(c): # A server that hears nobody must keep starting elections, but never win one.
    hold_all(c)
    c.expect(c.wait_until(lambda: c.term(0) >= 2), "Leader Elected", text("S0 hears from no leader, but its term doesn't keep rising", "S0 没有收到领导者的消息，任期却没有持续增加"))
    c.no_leader([0], during = 100 * ms)

def timer(c): # Election timeouts must vary between about 300 and 600 ms.
    hold_all(c)
    waits = []
    for _ in range(12):
        old, since = c.term(0), c.now
        c.wait_until(lambda: c.term(0) > old, within = 2 * s)
        waits.append((c.now - since) // ms)
    low, high = min(waits), max(waits)
    c.expect(low >= 250 and high <= 700 and high - low > 40, "Leader Stability", text("S0's timeouts were %d to %d ms. They must vary between 300 and 600 ms", "S0 的超时为 %d 到 %d 毫秒，应在 300 到 600 毫秒之间随机变化", low, high))

def ask(c): # A candidate must ask both other servers for their votes.
    hold_all(c)
    c.wait_until(lambda: c.term(0) > 0)
    c.sleep(50 * ms)
    for i in [1, 2]:
        c.expect(c.deliver(0, i, "call"), "Leader Elected", text("S0 is a candidate, but hasn't asked S%d for its vote", "S0 是候选人，却没有向 S%d 请求投票", i))

def term(c): # A server must adopt the higher term of a request.
    c.crash(1)
    hold_all(c)
    c.wait_until(lambda: c.term(0) >= 5)
    c.restart(1)
    old = c.term(0)
    c.wait_until(lambda: c.term(0) > old)
    c.sleep(30 * ms)
    c.deliver(0, 1, "call", newest = True)
    c.sleep(20 * ms)
    c.expect(c.term(1) > old, "Leader Elected", text("S1 got a request of term %d, but is in term %d", "S1 收到了任期 %d 的请求，却仍处于任期 %d", old + 1, c.term(1)))

def count(c): # Two of four votes must not win an election, but three must.
    only_caller(c, 0)
    c.crash(2)
    c.crash(3)
    c.no_leader([0], during = 4 * s)
    c.restart(2)
    wins(c, 0)

def vote(c): # Two candidates ask for votes in the same term. At most one may win.
    hold_all(c)
    c.wait_until(lambda: max([c.term(i) for i in range(c.servers)]) > 0)
    c.wait_until(lambda: len([i for i in range(c.servers) if c.term(i) > 0]) >= 2)
    c.sleep(3 * ms)
    for what in ["call", "reply"]:
        for a in range(c.servers):
            for b in range(c.servers):
                if a != b:
                    c.deliver(a, b, what)
        c.sleep(3 * ms)
    for _ in range(5):
        c.leader() # The grader reports two leaders as a violation of Election Safety.
        c.sleep(5 * ms)

def late(c): # A vote from an earlier term must not count.
    c.crash(1)
    c.crash(2)
    c.wait_until(lambda: c.term(0) >= 3)
    c.block(1, 0)
    c.restart(1)
    c.wait_until(lambda: c.term(0) >= 5)
    c.sleep(30 * ms)
    c.deliver(1, 0, "reply")
    c.sleep(30 * ms)
    c.expect(c.leader() != 0, "Election Safety", text("S0 became leader with a vote from an earlier term", "S0 靠更早任期的选票成为了领导者"))

def heartbeat(c): # A leader must send each follower about ten heartbeats per second.
    first_leader(c)
    c.block([1, 2], 0)
    before = c.rpcs(0)
    c.sleep(1 * s)
    sent = c.rpcs(0) - before
    c.no_busy_loop()
    c.expect(sent >= 12 and sent <= 50, "Leader Stability", text("The leader sent %d requests in a second. Two followers need about 20", "领导者一秒内发送了 %d 个请求，两个跟随者大约需要 20 个", sent))

def start(c): # Only the leader may accept commands.
    first_leader(c)
    put(c, 0, 1)
    put(c, 0, 2)
    c.expect(not c.start(1, c.command()).leader, "Start Contract", text("The follower S1 accepted a command", "跟随者 S1 接受了命令"))

def send(c): # The leader must send a new entry to both followers.
    first_leader(c)
    c.sleep(150 * ms)
    before = c.bytes(0)
    put(c, 0, 1, size = 5000)
    c.sleep(250 * ms)
    c.expect(c.bytes(0) - before >= 10000, "Agreement", text("The leader didn't send its new entry to both followers", "领导者没有把新条目发给两个跟随者"))

def store(c): # A follower must store an entry only once.
    first_leader(c)
    put(c, 0, 1)
    c.sleep(350 * ms)
    second_leader(c)
    n = c.start(1, c.command()).index - 1 # S1 leads now, so Start reveals the length of its log.
    c.expect(n == 1, "Agreement", text("S0 sent one entry, but S1 has %d", "S0 发送了一个条目，S1 却有 %d 个", n))

def confirm(c): # The leader must stop sending an entry that the followers have acknowledged.
    send(c)
    before = c.bytes(0)
    c.sleep(250 * ms)
    c.expect(c.bytes(0) - before < 5000, "Byte Budget", text("The leader keeps sending an entry that both followers have confirmed", "两个跟随者都已确认的条目，领导者还在反复发送"))

def commit(c): # An entry is committed when three of four servers store it, but not when only two do.
    first_leader(c)
    c.isolate(3)
    put(c, 0, 1)
    c.wait_applied(1, servers = [0])
    c.isolate(2)
    put(c, 0, 2)
    c.not_applied(2, during = 500 * ms)

def learn(c): # A follower must apply the committed entry, but not the uncommitted one after it.
    commit(c)
    c.wait_applied(1, servers = [0, 1])

def apply(c): # The leader must keep accepting commands while its service isn't reading applyCh.
    first_leader(c)
    c.pause_apply(0)
    for index in range(1, 5):
        put(c, 0, index)
        c.sleep(250 * ms)
    c.resume_apply(0)
    c.wait_applied(4, servers = 3)

def diverge(c, extra, n = 1):
    """Makes S0 miss n entries of leader S1, and append `extra` conflicting ones. Then S2 leads, and S0 rejoins."""
    first_leader(c)
    c.sleep(150 * ms)
    c.isolate(0)
    for i in range(extra):
        put(c, 0, i + 1)
    second_leader(c)
    for i in range(n):
        put(c, 1, i + 1)
    c.wait_applied(n, servers = [1, 2])
    only_caller(c, 2)
    c.unblock(2, [0, 1])
    wins(c, 2)
    c.rejoin(0)
    put(c, 2, n + 1)

def match(c): # S0 lacks entry 1, so it must reject entry 2 instead of storing it at index 1.
    diverge(c, extra = 0)
    c.wait_applied(2, servers = [1, 2])
    c.sleep(500 * ms)

def retry(c): # A follower that missed an entry must catch up.
    diverge(c, extra = 0)
    c.wait_applied(2, servers = 3)

def conflict(c): # A follower must replace a conflicting entry.
    diverge(c, extra = 1)
    c.wait_applied(2, servers = 3)

def repeated(c): # Copies of old AppendEntries requests must not truncate a follower's log.
    first_leader(c)
    for index in [1, 2]:
        put(c, 0, index)
        c.wait_applied(index, servers = 3)
    c.block(0, 1)
    for back in range(8):
        c.repeat(0, 1, back)
        c.sleep(6 * ms)
    second_leader(c)
    n = c.start(1, c.command()).index - 1
    c.expect(n == 2, "Leader Completeness", text("S1 had 2 entries. After a copy of an old request, it has %d", "S1 原有 2 个条目，收到旧请求的副本后变成了 %d 个", n))

def skip(c): # Repairing a long conflict must take only a few requests.
    diverge(c, extra = 40, n = 80)
    before = c.rpcs(2)
    c.wait_applied(81, servers = 3, within = 20 * s)
    sent = c.rpcs(2) - before
    c.expect(sent <= 30, "RPC Budget", text("The leader needed %d requests to repair one log. 30 are plenty", "领导者用了 %d 个请求才修复一份日志，30 个就足够了", sent))

def save(c): # Every server must save its log.
    send(c)
    for i in range(c.servers):
        c.expect(c.state_size(i) >= 5000, "Recovery", text("S%d hasn't saved its entry", "S%d 没有保存它的条目", i))

def snapshot(c): # Snapshot must trim the saved log, keep later entries, and ignore an older snapshot.
    send(c)
    put(c, 0, 2)
    put(c, 0, 3)
    c.wait_applied(3, servers = 3)
    c.isolate(0) # Otherwise, the leader would repair S1's log, and hide a mistake.
    c.snapshot(1, back = 1) # a snapshot up to index 2
    c.sleep(50 * ms)
    c.expect(c.state_size(1) < 5000, "Log Size", text("S1's saved log still has an entry that its snapshot covers", "S1 保存的日志里仍有快照已涵盖的条目"))
    c.snapshot(1, back = 2, late = True) # an older snapshot, up to index 1
    c.sleep(50 * ms)
    c.restart(1)
    second_leader(c)
    put(c, 1, 4)
    c.wait_applied(4, servers = [1, 2])

def install(c): # A follower must install the leader's snapshot, and be able to lead afterwards.
    first_leader(c)
    c.crash(1)
    put(c, 0, 1)
    c.wait_applied(1, servers = [0, 2])
    c.snapshot(0)
    c.sleep(150 * ms)
    c.restart(1)
    c.expect(c.wait_until(lambda: c.snapshot_size(1) > 0), "Recovery", text("S1 hasn't saved the leader's snapshot", "S1 没有保存领导者的快照"))
    second_leader(c)
    put(c, 1, 2)
    c.wait_applied(2, servers = [1, 2])

test(candidate, title = text("a server starts elections", "服务器发起选举"))
test(timer, title = text("timeouts are random", "超时是随机的"))
test(ask, title = text("a candidate asks all servers", "候选人向所有服务器请求投票"))
test(term, title = text("a newer term spreads", "新任期得以传播"))
test(count, title = text("three of four votes win", "四票中得三票即当选"), servers = 4)
test(vote, title = text("two candidates in one term", "同一任期的两个候选人"), preempt = 0, seeds = 4)
test(first_leader, name = "win", title = text("a single candidate wins", "唯一的候选人当选"))
test(late, title = text("a vote arrives a term late", "选票迟到了一个任期"))
test(heartbeat, title = text("the leader sends heartbeats", "领导者发送心跳"))
test(start, title = text("only the leader takes commands", "只有领导者接受命令"))
test(send, title = text("the leader sends entries", "领导者发送条目"))
test(store, title = text("followers keep each entry once", "每个条目跟随者只存一份"))
test(confirm, title = text("confirmed entries aren't resent", "已确认的条目不再重发"))
test(commit, title = text("three of four copies commit", "四台中三台存有即提交"), servers = 4)
test(learn, title = text("a follower waits for the commit", "跟随者等待提交"), servers = 4)
test(apply, title = text("the service is slow", "服务很慢"))
test(match, title = text("a follower has missed an entry", "跟随者漏掉了一个条目"))
test(retry, title = text("the follower catches up", "跟随者追上进度"))
test(conflict, title = text("a wrong entry is replaced", "错误的条目被替换"))
test(repeated, title = text("an old request deletes nothing", "旧请求不会删除条目"))
test(skip, title = text("a long wrong log is repaired", "修复很长的错误日志"))
test(save, title = text("entries reach the disk", "条目写入磁盘"))
test(snapshot, title = text("a snapshot shortens the log", "快照使日志变短"))
test(install, title = text("a server with only a snapshot can lead", "只有快照的服务器也能当选"))
