# The rules that replicate, sendEntries and AppendEntries must follow. The servers have no disk yet, and a leader may
# still commit entries of earlier terms.

load("scenes.star", "HEARTBEATS", "MOMENT", "deliver", "elect", "everyone", "expect_election_despite", "expect_no_election", "expect_old_leader_to_learn",
     "first_command", "go_on_without", "hide", "leader_and_rival", "leads", "lost", "propose", "repeat_all", "replace_first_leader")

part("rules_agreement", title = text("The exam's rules", "测验的规则"), points = 1, uses = ["log"])

def old_leader(c):
    if not first_command(c):
        return
    _, follower = replace_first_leader(c)
    propose(c, 0)
    c.sleep(HEARTBEATS)
    expect_old_leader_to_learn(c, follower, "AppendEntries")
    c.calm()
    c.commit(servers = c.servers, within = 20 * s)

test(old_leader, title = text("a server refuses a leader of an older term, which then steps down", "服务器拒绝旧任期的领导者，后者随即退位"))

def old_heartbeats(c):
    if not first_command(c):
        return
    leader, follower = replace_first_leader(c)
    c.crash(0)
    c.crash(leader)
    expect_election_despite(c, 0, follower, text("heartbeats of an older term", "旧任期的心跳"))

test(old_heartbeats, title = text("only the current leader restarts the election timer", "只有当前的领导者才会重置选举计时器"), seeds = 1)

def refused_entries(c):
    if not first_command(c):
        return
    hide(c, 2)
    c.commit(servers = 2)
    c.crash(0)
    c.unblock([1, 2], [1, 2])
    c.network(link(min = 10 * ms, max = 10 * ms)) # This leaves time to stop the first refusal.
    if elect(c, 1):
        c.block(2, 1)
        c.sleep(2 * MOMENT)
        expect_no_election(c, 1, 2, text("a request from its leader that doesn't match its log", "领导者发来的、与它的日志不匹配的请求"))

test(refused_entries, title = text("the current leader restarts the election timer, even if the logs differ", "即使日志不一致，当前的领导者也会重置选举计时器"), seeds = 1)

def time_out_together(c):
    """Gives both followers a last heartbeat at the same time, and reports whether both then start an election at once."""
    c.calm()
    c.commit(servers = c.servers, within = 20 * s)
    leader = c.wait_leader(within = 20 * s)
    term = c.term(leader)
    followers = [i for i in everyone(c) if i != leader]
    hide(c, everyone(c))
    for i in followers:
        c.repeat(leader, i)
    c.wait_until(lambda: any([c.term(i) > term for i in followers]), every = 2 * ms)
    c.sleep(5 * ms)
    return all([c.term(i) > term for i in followers])

def random_timeouts(c):
    # Random timeouts can be equal by chance, especially if a server checks its timer rarely. But not 20 times in a row.
    for _ in range(20):
        if not time_out_together(c):
            return
    c.fail(
        "Leader Elected",
        text("after a heartbeat, both followers always time out at the same moment, and split the vote", "收到心跳之后，两个跟随者总是在同一时刻超时，导致选票瓜分"),
        expected = text("each restart of the timer picks a random timeout", "每次重置计时器都选取一个随机的超时时间"),
        found = text("the timeouts are equal in 20 of 20 tries", "20 次尝试中，超时时间每次都相同"),
    )

test(random_timeouts, title = text("a heartbeat restarts the election timer with a random timeout", "心跳会用随机的超时时间重置选举计时器"), seeds = 1)

def rival_hears_leader(c, term):
    """Delivers a heartbeat of the leader S0 to its rival S1, and reports whether both are still in the term."""
    if not c.wait_until(lambda: any(["AppendEntries" in r for r in c.requests(0, 1)[:1]]), within = HEARTBEATS):
        return False
    c.sleep(2 * ms)
    return deliver(c, 0, 1, "call", newest = True) and leads(c, 0) and c.term(0) == term and c.term(1) == term

# In this script, the replies to S1 grant the vote (see withGrantedVotes in changes.go). No other message can tell a
# candidate that has lost from a follower, because the winner has a majority of the real votes.
def rival_yields(c):
    if not leader_and_rival(c):
        return
    term = c.term(0)
    if not deliver(c, 1, 2, "call", newest = True) or not rival_hears_leader(c, term):
        return

    def late_vote():
        c.describe_round(text(
            "S1 was still a candidate after a heartbeat from the leader of its term. The test showed that by changing a late refusal into a vote, which a follower ignores.",
            "S1 收到本任期领导者的心跳之后，仍然是候选人。为了证明这一点，测试把一个迟到的拒绝改成了选票，而跟随者会忽略它。"))
        deliver(c, 2, 1, "reply", newest = True)
        c.expect(not leads(c, 1), "Election Safety", text("S0 and S1 both lead term %d", "S0 和 S1 都是任期 %d 的领导者", term), server = 1)

    c.round(late_vote)

test(rival_yields, title = text("a candidate yields to the leader of its own term", "候选人要让位给同一任期的领导者"))

def outdated_candidate(c):
    if not first_command(c):
        return
    hide(c, 2)
    c.commit(servers = 2)
    if not c.wait_until(lambda: c.term(2) > c.term(1), every = 1 * ms):
        return
    c.sleep(2 * ms)
    c.crash(0)
    c.crash(2)
    deliver(c, 2, 1, "call", newest = True)
    expect_election_despite(c, 2, 1, text("requests of a candidate whose log is older", "日志更旧的候选人发来的请求"))

test(outdated_candidate, title = text("a candidate with an older log gets no vote, and doesn't restart the timer", "日志更旧的候选人得不到选票，也不会重置计时器"), seeds = 1)

def half_of_the_copies(c):
    if not first_command(c):
        return
    hide(c, [2, 3])
    index = propose(c, 0)
    if index:
        c.not_applied(index, during = HEARTBEATS, why = text("only two of the four servers have it", "四台服务器中只有两台有这个条目"))

test(half_of_the_copies, title = text("a leader commits an entry only if more than half of the servers have it", "只有超过半数的服务器拥有某个条目，领导者才会提交它"), servers = 4, seeds = 1)

def wrong_entries(c):
    if not first_command(c):
        return
    hide(c, 0)
    for _ in range(3):
        propose(c, 0)
    leader = c.wait_leader(among = [1, 2], within = 20 * s)
    c.commit(servers = 2, within = 20 * s)

    # The next leader's first request has the index of one of the wrong entries as its PrevLogIndex.
    c.block(leader, everyone(c), "call")
    if elect(c, 3 - leader):
        c.unblock([0, 3 - leader], [0, 3 - leader])
    c.sleep(HEARTBEATS)
    c.calm()
    c.commit(servers = c.servers, within = 20 * s)

test(wrong_entries, title = text("a follower checks the entry before the new ones, and replaces wrong entries", "跟随者检查新条目之前的那个条目，并替换错误的条目"))

def set_links(c, servers, others, kind):
    """Sets the kind of the links between two groups of servers, in both directions."""
    for a in servers:
        for b in others:
            c.network(kind, source = a, target = b)
            c.network(kind, source = b, target = a)

def entries_after_conflict(c):
    if not first_command(c):
        return

    # Only S0 and S1 get five entries.
    set_links(c, [0, 1], [2, 3, 4], lost)
    for _ in range(5):
        propose(c, 0)
    c.sleep(HEARTBEATS)
    leader = c.wait_leader(among = [2, 3, 4], within = 20 * s)
    helper, outsider = [i for i in [2, 3, 4] if i != leader]

    # The next leader replaces the first of them in the log of S0, and commits its entry with that copy.
    set_links(c, [0], [1], lost)
    set_links(c, [outsider], [leader, helper], lost)
    set_links(c, [0], [leader, helper], reliable)
    c.commit(servers = 3, within = 20 * s)
    c.crash(leader)
    c.crash(helper)

    # If S0 has kept the other four, its log seems no newer than that of S1, which lacks the committed entry.
    rest = [0, 1, outsider]
    c.block([0, outsider], rest, "call")
    set_links(c, [0, 1], [1, outsider], reliable)
    c.wait_until(lambda: leads(c, 1), within = 5 * s)
    c.unblock(rest, rest)
    c.commit(servers = 3, within = 20 * s)

test(entries_after_conflict, title = text("a follower deletes a wrong entry and all entries after it", "跟随者删除错误的条目，以及它之后的所有条目"), servers = 5)

def late_requests(c):
    if not first_command(c):
        return
    hide(c, 2)
    for _ in range(2):
        c.commit(servers = 2)

    # S1 confirms one more entry, but doesn't learn that it is committed.
    index = propose(c, 0)
    c.wait_until(lambda: c.last_applied(0) >= index, within = 1 * s, every = 1 * ms)
    hide(c, 0)
    repeat_all(c, 0, 1)
    go_on_without(c, 0)

test(late_requests, title = text("a late request neither deletes nor repeats entries", "迟到的请求既不会删除条目，也不会重复添加条目"))

def confirmed_entries(c):
    if not first_command(c):
        return
    hide(c, 2)
    c.block(1, 0)
    propose(c, 0)
    c.sleep(HEARTBEATS)

    # S1 has confirmed the same entry several times, but never gets the next ones.
    c.block(0, 1)
    index = [propose(c, 0) for _ in range(5)][0]
    c.sleep(MOMENT)
    c.unblock(1, 0)
    if index:
        c.not_applied(index, during = HEARTBEATS, why = text("only S0 has it, and S1's replies are for earlier entries", "只有 S0 有这个条目，而 S1 的回复针对的是更早的条目"))

test(confirmed_entries, title = text("a reply confirms only the entries of its request", "回复只确认它对应的请求里的条目"), seeds = 1)

def commits_after(c, late_reply):
    """Reports whether S0 commits an entry that S1 and then S2 confirm. An older reply of S1 may arrive in between."""
    c.calm()
    c.commit(servers = c.servers, within = 20 * s)
    if not leads(c, 0):
        return None
    c.block(0, [2, 3, 4], "call")
    c.block([2, 3, 4], everyone(c), "call")
    c.block(1, 0)
    c.wait_messages(0, 1, 200 * ms)
    c.sleep(3 * ms)
    index = propose(c, 0)
    c.wait_messages(0, 1, 200 * ms)
    c.sleep(3 * ms)

    c.block(0, 1)
    deliver(c, 1, 0, "reply", newest = True)
    if late_reply:
        deliver(c, 1, 0, "reply")
    c.unblock(0, 2)
    committed = c.wait_until(lambda: c.last_applied(0) >= index, within = 120 * ms)
    return committed if leads(c, 0) else None

def reordered_replies(c):
    if not first_command(c):
        return

    # Some leaders wait for each reply, or send new entries later. So the late reply must make the difference each time.
    for _ in range(4):
        if commits_after(c, late_reply = False) != True or commits_after(c, late_reply = True) != False:
            return
    c.fail(
        "Agreement",
        text("S1 and S2 have confirmed an entry, but S0 doesn't commit it after it has got an older reply of S1", "S1 和 S2 都确认了一个条目，但 S0 收到 S1 的一个更早的回复后，就不提交它了"),
        server = 0,
        expected = text("a late reply doesn't lower matchIndex", "迟到的回复不会降低 matchIndex"),
        found = text("the entry is committed only if no late reply arrives", "只有在没有迟到的回复时，条目才会被提交"),
    )

test(reordered_replies, title = text("matchIndex only rises in a term", "matchIndex 在一个任期内只增不减"), servers = 5, seeds = 1)

def old_replies(c):
    if not first_command(c):
        return

    # Only S1 gets three entries, and its replies are held back.
    c.network(lost, source = 0)
    c.network(reliable, source = 0, target = 1)
    c.block(1, everyone(c))
    for _ in range(3):
        propose(c, 0)
    c.sleep(HEARTBEATS)
    c.crash(1)

    # Another leader replaces these entries in the log of S0. Then S0 leads again.
    c.wait_leader(among = [2, 3, 4], within = 20 * s)
    c.network(reliable)
    c.commit(servers = 4, within = 20 * s)
    if not elect(c, 0):
        return

    hide(c, [3, 4])
    index = propose(c, 0)
    c.sleep(MOMENT)
    c.unblock(1, 0)
    if index:
        c.not_applied(index, during = HEARTBEATS, why = text("only S0 and S2 have it, and S1's replies are from an earlier term", "只有 S0 和 S2 有这个条目，而 S1 的回复来自更早的任期"))

test(old_replies, title = text("a reply counts only in the term of its request", "回复只在它对应的请求的任期内有效"), servers = 5)

# In this script, the requests to S0 lose their entries (see withoutEntries in changes.go). No reply of S0 may arrive after
# it has led, because such a reply would confirm the missing entries.
def short_request(c):
    if not first_command(c):
        return
    c.network(lost, source = 0)
    c.network(lost, target = 0)
    index = propose(c, 0)
    leader = c.wait_leader(among = [1, 2], within = 20 * s)
    c.commit(servers = 2, within = 20 * s)
    c.sleep(HEARTBEATS)

    def heartbeat():
        c.describe_round(text(
            "S0 has an uncommitted entry at index %d. The test removed the entries from a request of the new leader, so the request ends before that index, but its LeaderCommit doesn't.",
            "S0 在索引 %d 有一个未提交的条目。测试去掉了新领导者的一个请求里的条目，所以请求在这个索引之前就结束了，而它的 LeaderCommit 并没有。", index))
        c.repeat(leader, 0)
        c.sleep(HEARTBEATS)

    c.round(heartbeat)

test(short_request, title = text("a follower commits nothing beyond the request's last entry", "跟随者的提交不会超出请求的最后一个条目"), seeds = 1)
