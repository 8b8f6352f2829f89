# Situations and checks that the scripts of several exams share. S0 means server 0.

lost = link(loss = 1.0) # Unlike a blocked link, this lets calls fail, so a sender that waits for each reply goes on.

GAP = 50 * ms # the time between repeated requests, which is shorter than any usable election timeout
MOMENT = 15 * ms # enough to boot a server, or to handle a message
HEARTBEATS = 350 * ms # enough for several heartbeats

def everyone(c):
    return range(c.servers)

def hide(c, servers):
    """Holds back all messages to and from the servers."""
    c.block(servers, everyone(c))
    c.block(everyone(c), servers)

def deliver(c, source, target, what, newest = False):
    """Delivers one held-back message, and waits until it is handled. Reports whether there was one."""
    found = c.deliver(source, target, what, newest = newest)
    c.sleep(MOMENT)
    return found

def boot(c, server):
    c.restart(server)
    c.sleep(MOMENT)

def leads(c, server):
    return c.leader(among = [server]) == server

def elect(c, server):
    """Holds back the requests of all other servers, and reports whether this server then wins an election."""
    c.block([i for i in everyone(c) if i != server], everyone(c), "call")
    return c.wait_until(lambda: leads(c, server), within = 30 * s, every = 5 * ms)

def first_leader(c):
    """Makes S0 the first leader, and reports whether that has worked."""
    rest = list(everyone(c))[1:]
    c.postpone(rest)
    c.wait_until(lambda: c.term(0) > 0)
    for i in rest:
        c.restart(i)
    if not elect(c, 0):
        return False
    c.unblock(rest, everyone(c))
    c.sleep(HEARTBEATS)
    return leads(c, 0)

def first_command(c):
    """Makes S0 the first leader, and lets all servers apply a command. Reports whether S0 still leads."""
    return first_leader(c) and c.commit(servers = c.servers) and leads(c, 0)

def propose(c, leader):
    """Starts a new command and returns its index, or 0 if the server doesn't lead."""
    r = c.start(leader, c.command())
    return r.index if r and r.leader else 0

def two_candidates(c):
    """Makes S0 and S1 candidates of one term, holds back all messages, and starts S2. Reports whether that has worked."""
    c.postpone([2])
    hide(c, everyone(c))
    for _ in range(50):
        c.wait_until(lambda: c.term(0) != c.term(1), every = 5 * ms)
        behind, ahead = sorted([0, 1], key = c.term)
        if c.term(ahead) > c.term(behind) + 1: # Help the slower server to catch up.
            deliver(c, ahead, behind, "call", newest = True)
        elif c.wait_until(lambda: c.term(0) == c.term(1), within = 100 * ms, every = 5 * ms):
            boot(c, 2)
            return c.term(0) == c.term(1)
    return False

def leader_and_rival(c):
    """Elects S0 with the vote of S2, and reports whether that has worked. S1 is a candidate of the same term."""
    if not two_candidates(c):
        return False
    deliver(c, 0, 2, "call", newest = True)
    deliver(c, 2, 0, "reply")
    return leads(c, 0) and c.term(1) == c.term(0)

def expect_election_despite(c, source, server, requests):
    """Repeats the source's latest request, which the server must refuse. The server must time out anyway."""
    term = c.term(server)
    calls = c.rpcs(server)
    for _ in range(10 * s // GAP):
        c.repeat(source, server)
        c.sleep(GAP)
        if c.term(server) > term or c.rpcs(server) > calls:
            return
    c.fail(
        "Leader Elected",
        text("S%d gets only %v, and starts no election for 10 s", "S%d 只收到%v，却在 10 秒内都没有发起选举", server, requests),
        server = server,
        expected = text("the election timer runs on after such a request", "收到这样的请求后，选举计时器继续计时"),
        found = text("each request restarts the timer", "每个请求都会重置计时器"),
    )

def fail_for_election(c, server, requests):
    c.fail(
        "Leader Stability",
        text("S%d starts an election, although it gets %v every %d ms", "S%d 发起了选举，尽管它不断收到%v（每 %d 毫秒一次）", server, requests, GAP // ms),
        server = server,
        expected = text("each of these requests restarts the election timer", "每个这样的请求都会重置选举计时器"),
        found = text("the timer runs on", "计时器继续计时"),
    )

def expect_no_election(c, leader, follower, requests):
    """Repeats the leader's latest request, and loses the replies. The follower must not time out."""
    c.network(lost, source = follower)
    term = c.term(leader)
    for _ in range(2 * s // GAP):
        if not leads(c, leader) or c.term(follower) != term:
            return
        c.repeat(leader, follower)
        c.sleep(GAP)
        if c.term(follower) > term and c.term(leader) == term:
            fail_for_election(c, follower, requests)

def replace_first_leader(c):
    """Drops the messages of S0 until another server leads. S0 doesn't hear of that. Returns (leader, follower)."""
    c.network(lost, source = 0)
    c.block([1, 2], 0, "call")
    leader = c.wait_leader(among = [1, 2], within = 20 * s)
    c.commit(servers = 2, within = 20 * s)
    return leader, 3 - leader

def expect_old_leader_to_learn(c, server, method):
    """Lets the requests of the old leader S0 reach a server of a newer term. S0 must step down."""
    term = c.term(server)
    c.network(reliable, source = 0, target = server)
    c.expect(
        c.wait_until(lambda: c.term(0) >= term or not leads(c, 0), within = 10 * s),
        "Leader Stability",
        text("S0 still leads term %d, although S%d is in term %d and answers its %s", "S0 仍是任期 %d 的领导者，尽管 S%d 已处于任期 %d，并且回复了它的 %s", c.term(0), server, term, method),
        server = 0,
        expected = text("the reply has the newer term, and S0 adopts it as a follower", "回复里带有更新的任期，S0 采用它并成为跟随者"),
        found = text("S0 stays the leader of its old term", "S0 仍是旧任期的领导者"),
    )

def go_on_without(c, server):
    """Lets the other servers commit a command, which exposes any committed entry that they have lost."""
    c.calm([i for i in everyone(c) if i != server])
    c.commit(servers = c.servers - 1, within = 20 * s)

def repeat_all(c, source, target):
    """Delivers copies of the source's earlier requests, the oldest last."""
    for back in range(len(c.requests(source, target))):
        c.repeat(source, target, back)
        c.sleep(2 * ms)
