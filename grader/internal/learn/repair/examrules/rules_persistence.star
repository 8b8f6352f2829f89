# The rules that applier, persist and restore must follow.

load("scenes.star", "HEARTBEATS", "MOMENT", "boot", "deliver", "elect", "everyone", "first_command", "go_on_without", "hide",
     "leads", "lost", "propose", "two_candidates")

part("rules_persistence", title = text("The exam's rules", "测验的规则"), points = 1, uses = ["log", "disk"])

def slow_service(c):
    if not first_command(c):
        return
    c.pause_apply(0)
    for _ in range(5):
        last = c.commit(servers = 2)
    c.sleep(2 * s)

    # No new commit wakes the applier.
    c.resume_apply(0)
    c.wait_applied(last, servers = c.servers, within = 20 * s, property = "Recovery")

test(slow_service, title = text("the applier waits for the service without the lock, and then catches up", "applier 等待服务时不持有锁，之后会补上进度"), preempt = 1)

def many_commands(c):
    if not first_command(c):
        return
    for _ in range(5):
        last = max([propose(c, 0) for _ in range(10)])
        c.wait_applied(last, servers = c.servers, within = 20 * s)

test(many_commands, title = text("the service gets each committed command once, and in order", "服务按顺序收到每条已提交的命令，且只收到一次"), preempt = 4)

def saved_vote(c):
    if not two_candidates(c):
        return
    first, second = c.shuffle([0, 1])
    deliver(c, first, 2, "call", newest = True)
    deliver(c, 2, first, "reply")
    boot(c, 2)
    deliver(c, second, 2, "call", newest = True)
    deliver(c, 2, second, "reply")

test(saved_vote, title = text("a server keeps its term and its vote after a crash", "崩溃之后，服务器仍保有它的任期和选票"), seeds = 4)

def next_election(c, server):
    """Waits until the server has asked for votes in a new term, and reports whether that has happened."""
    term = c.term(server)
    started = c.wait_until(lambda: c.term(server) > term, every = 1 * ms)
    c.sleep(2 * ms)
    return started

def wins_after_restart(c, candidate):
    """Restarts S2, and reports whether its reply elects the candidate. Returns None if that stays unknown."""
    term = c.term(candidate)
    boot(c, 2)
    deliver(c, candidate, 2, "call", newest = True)
    answered = deliver(c, 2, candidate, "reply", newest = True)
    if not answered or c.term(candidate) > term or c.term(2) > term:
        return None
    return leads(c, candidate)

def saved_free_vote(c):
    c.postpone([2])
    hide(c, everyone(c))

    # A server may refuse to vote right after a restart (§6), and a candidate may stop waiting for votes. So S0 must
    # first win an election with the same timing, in which S2 doesn't know the term yet.
    if not next_election(c, 0):
        return
    c.sleep(2 * MOMENT)
    if not wins_after_restart(c, 0):
        return
    term = c.term(0)
    c.crash(0)

    # S2 votes for itself, and then learns the term of S1 from a reply. It has no reason to save again before it restarts.
    c.crash(2)
    c.wait_until(lambda: c.term(1) >= term + 5, within = 20 * s)
    boot(c, 2)
    if not next_election(c, 2) or not next_election(c, 1):
        return
    term = c.term(1)
    deliver(c, 2, 1, "call", newest = True)
    deliver(c, 1, 2, "reply", newest = True)
    if c.term(1) != term or c.term(2) != term:
        return

    c.expect(
        wins_after_restart(c, 1) != False,
        "Leader Elected",
        text("S2 hasn't voted in term %d, but after a restart it refuses the candidate S1", "S2 在任期 %d 还没有投过票，重启之后却拒绝了候选人 S1", term),
        server = 2,
        expected = text("the free vote is saved together with the new term", "尚未投出的选票和新任期一起持久化"),
        found = text("after the restart, the vote is taken", "重启之后，选票已被占用"),
    )

test(saved_free_vote, title = text("a new term frees the vote, also on disk", "新任期会清空选票，磁盘上的也一样"))

def commits_at_first_reply(c):
    """Reports whether the reply of S1 to the request with a new entry commits it. Returns None if that stays unknown."""
    c.calm()
    c.commit(servers = c.servers, within = 20 * s)
    c.sleep(HEARTBEATS)
    hide(c, 2)
    size = c.state_size(1)
    r = c.start(0, c.command(size = 200))
    if not r or not r.leader or not c.wait_until(lambda: c.state_size(1) >= size + 200, within = HEARTBEATS, every = 1 * ms):
        return None
    c.block(0, 1, "call")
    committed = c.wait_until(lambda: c.last_applied(0) >= r.index, within = HEARTBEATS)
    return committed if leads(c, 0) else None

def first_reply(c):
    if not first_command(c):
        return

    # A leader may ignore a reply if it has sent another request since. That doesn't happen each time.
    for _ in range(5):
        if commits_at_first_reply(c) != False:
            return
    c.fail(
        "Agreement",
        text("S1 has saved and confirmed an entry, but S0 doesn't commit it, although two of three servers have it", "S1 已保存并确认了一个条目，三台服务器中已有两台拥有它，但 S0 没有提交它"),
        server = 0,
        expected = text("matchIndex rises to the last entry of the confirmed request", "matchIndex 升到被确认的请求的最后一个条目"),
        found = text("the reply doesn't commit the entry", "这个回复没有让条目被提交"),
    )

test(first_reply, title = text("a reply confirms all entries of its request", "回复确认它对应的请求里的全部条目"), seeds = 1)

def old_entry(c):
    if not first_command(c):
        return

    # Only S0 gets an entry. The next leader writes another one at that index, which would replace it if that server won again.
    c.network(lost, source = 0)
    index = propose(c, 0)
    rival = c.wait_leader(among = [1, 2], within = 20 * s)
    follower = 3 - rival
    c.network(lost, source = rival)
    if not index or propose(c, rival) != index:
        return
    c.sleep(MOMENT)
    c.crash(rival)

    # S0 leads again, and copies its old entry to the follower. A leader that appends a no-op commits it now.
    c.restart(0)
    c.network(reliable, source = 0)
    if not elect(c, 0):
        return
    c.sleep(HEARTBEATS)
    if c.last_applied(0) >= index:
        return

    # The follower confirms the old entry once more, but never gets the new one.
    c.block(follower, 0)
    c.sleep(HEARTBEATS // 2)
    c.block(0, follower)
    propose(c, 0)
    c.sleep(MOMENT)
    c.unblock(follower, 0)
    c.not_applied(index, during = HEARTBEATS, why = text("it is from an earlier term, and only S0 has an entry of the current term", "它来自更早的任期，而只有 S0 有当前任期的条目"))

test(old_entry, title = text("an entry of an earlier term is committed only together with one of the current term", "更早任期的条目只能随当前任期的条目一起提交"), seeds = 1)

def saved_log(c):
    if not first_command(c):
        return
    hide(c, 2)
    c.commit(servers = 2)
    c.crash(0)
    boot(c, 1)
    go_on_without(c, 0)

test(saved_log, title = text("a server keeps its log after a crash", "崩溃之后，服务器仍保有它的日志"), seeds = 1)

def restarted_leader(c):
    if not first_command(c):
        return
    hide(c, everyone(c))
    index = propose(c, 0)
    boot(c, 0)
    c.expect(not leads(c, 0), "Election Safety", text("S0 still leads after a restart", "S0 重启之后仍是领导者"), server = 0)
    c.not_applied(index, during = HEARTBEATS, why = text("only S0 has it", "只有 S0 有这个条目"))
    c.calm()
    c.commit(servers = c.servers, within = 20 * s)

test(restarted_leader, title = text("a server restarts as a follower, and applies only committed entries", "服务器以跟随者的身份重启，并且只应用已提交的条目"), seeds = 1)
