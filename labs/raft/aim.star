# Helpers for precisely timed faults. The next heartbeat repairs most mistakes, so each scenario steers a server into a
# risky state, and injects a fault immediately. If the server never reaches that state, the test simply goes on.

load("work.star", "others")

lost = link(loss = 1.0) # a network that loses every message

def next_scene(c, commit = True): # With commit = True, all servers must also apply a new command.
    """Ends all faults, and waits for a leader. Returns all servers, with the leader first."""
    c.calm()
    c.wait_leader(within = 20 * s)
    c.wait_until(lambda: c.leader() != None and len({c.term(i): i for i in range(c.servers)}) == 1, within = 2 * s)
    if commit:
        c.commit(servers = c.servers, within = 20 * s)
    l = c.wait_leader(within = 20 * s)
    return [l] + others(c, l)

def hide(c, servers):
    """Holds back all messages to and from these servers. Unlike c.isolate, this makes no RPC fail."""
    c.block(servers, range(c.servers))
    c.block(range(c.servers), servers)

def wait_send(c, server, within = 150 * ms):
    """Waits until the server sends a request or a reply. Given a list of servers, it waits for any one of them."""
    sent = c.bytes(server)
    c.wait_until(lambda: c.bytes(server) > sent, within = within, every = 2 * ms)

def deliver_all(c, source, target, what = "any"): # Delivers all held-back messages, oldest first.
    while c.deliver(source, target, what):
        pass

def wait_index(c, server, index): # Waits up to 250 ms for the server to apply index. A timeout is not a failure.
    c.wait_until(lambda: c.last_applied(server) >= index, within = 250 * ms, every = 1 * ms)

def propose(c, leader):
    """Starts a new command and returns its index, or 0 if the server is down or not the leader."""
    r = c.start(leader, c.command())
    return r.index if r != None and r.leader else 0

def offer(c, leader, follower):
    """Starts a new command, waits until the follower sends a reply, and returns the command's index or 0."""
    index = propose(c, leader)
    wait_send(c, follower)
    return index

def leave_behind(c, leader, follower, commands = 2):
    """Lets the leader commit commands while its messages to the follower are lost."""
    c.network(lost, source = leader, target = follower)
    wait_index(c, leader, max([propose(c, leader) for _ in range(commands)]))
    c.network(reliable, source = leader, target = follower)

def elect(c, server, within = 8 * s):
    """Holds back the requests of all other servers, and reports whether this server then wins an election."""
    rest = others(c, server)
    c.block(rest, range(c.servers), "call")
    return c.wait_until(lambda: c.leader(among = [server]) == server, within = within)

def go_on_alone(c, majority):
    """Makes this majority commit a command without the other servers, which exposes any lost committed entry."""
    c.calm(majority)
    c.wait_leader(within = 20 * s)
    c.commit(servers = len(majority), within = 20 * s)

def strike(c, risk, restart): # With restart = True, the affected servers crash first.
    """Tries to lose the entry at risk.index: lets it commit, and continues with a majority from risk.without."""
    leader = c.leader()
    majority = sorted(risk.without, key = lambda i: (i != risk.server, i == leader))[:c.majority]
    if restart:
        for i in majority or [risk.server]:
            c.crash(i)
    if majority:
        c.block(range(c.servers), majority, "call")
        c.wait_until(lambda: c.last_applied() >= risk.index, within = 500 * ms)
    go_on_alone(c, majority or list(range(c.servers)))

def late_copies(c, l, f, third, disturb = None): # l is the leader. f and third are the followers.
    """Lets f acknowledge new entries. Before f learns that they are committed, it gets copies of older requests."""
    hide(c, third)
    if c.chance(0.7):
        c.block(f, l)
    else:
        c.network(link(min = 3 * ms, max = 3 * ms)) # Some leaders wait for each reply, so let the replies through.
    offer(c, l, f)
    index = offer(c, l, f)
    c.block(l, f)
    c.unblock(f, l)
    wait_index(c, l, index)
    if disturb: # The caller can inject another fault before the copies arrive.
        disturb()
    for back in range(c.pick([1, 3]), 12): # back = 0 would be the latest request.
        c.repeat([third, l], f, back)
        if c.wait_risk(1 * ms): # Stop as soon as a mistake puts an entry at risk.
            break
    c.sleep(15 * ms)
    go_on_alone(c, [f, third])

def under_load(c, f, rounds, disturb, restart): # Each round starts one command, and calls disturb().
    """Replicates to a bare majority that includes server f, with reordering. Then checks that no entry was lost."""
    l = c.wait_leader(within = 20 * s)
    behind = others(c, l, f)[:c.servers // 2]
    hide(c, behind)
    c.network(link(max = 10 * ms, dup = 0.2, late = 0.25, late_min = 20 * ms, late_max = 250 * ms))
    for _ in range(rounds):
        propose(c, c.leader(otherwise = l))
        disturb()
        risk = c.wait_risk(c.rand(1, 60) * ms) # None, unless a server's mistake puts an entry at risk
        if risk:
            strike(c, risk, restart)
            return
    if restart:
        c.crash(f)
    go_on_alone(c, behind + [f])

def out_of_turn(c, role, elections, snapshots):
    """Lets server x miss elections and commits. Then x, in the given role, gets missed requests in any order."""
    x, f, third = next_scene(c)
    hide(c, x)
    for _ in range(c.pick([0, 2, 5, 5])):
        propose(c, x)
    if role != "leader":
        c.crash(x)
    new = c.wait_leader(within = 20 * s)
    if elections > 1:
        wait_index(c, new, propose(c, new))
        c.restart(new)
        new = c.wait_leader(within = 20 * s)
    c.network(lost, target = x)
    for _ in range(2):
        wait_index(c, new, propose(c, new))
    if snapshots:
        c.snapshot(new, back = c.rand(0, 1))
    c.sleep(130 * ms) # Wait for a heartbeat.
    if role != "leader":
        c.restart(x)
        c.sleep(15 * ms) # Wait for x to boot.
    if role == "candidate":
        wait_send(c, x, within = 2 * s)
    c.network(reliable)
    for back in c.pick([[0], [0], [0] + c.shuffle(range(5))]): # 0 is the latest request, 1 the one before it.
        c.repeat(new, x, back)
        c.sleep(6 * ms)
    if c.chance(0.7):
        c.restart(x)
    if c.chance(0.5):
        go_on_alone(c, [x, others(c, x, new)[0]])

def in_each_role(c, snapshots): # Runs out_of_turn for a leader, a follower and a candidate.
    for role, elections in [("leader", c.rand(1, 2)), ("follower", c.rand(1, 2)), ("candidate", 1), ("candidate", 2)]:
        out_of_turn(c, role, elections, snapshots)
    next_scene(c)

def meet(c, x, snapshots):
    """Makes server x handle Start calls, held-back messages and perhaps a Snapshot call concurrently."""
    start = lambda: c.start(x, c.command(), wait = False)
    deliver = lambda: c.deliver(others(c, x), x, c.pick(["any", "call", "reply"]), newest = c.chance(0.5))
    events = c.rand(1, 3) * [start] + c.rand(2, 3) * [deliver]

    # A real service doesn't read applyCh while it takes a snapshot, so the test stops reading too.
    snapshot = snapshots and c.chance(0.8)
    if snapshot:
        c.pause_apply(x)
        events.append(lambda: c.snapshot(x))
    c.gather(x) # The following events reach x at the same instant.
    for event in c.shuffle(events):
        event()
    if snapshot:
        c.sleep(1 * ms)
    c.resume_apply(x)
    c.sleep(3 * ms)

def meetings(c, rounds, snapshots):
    """Causes concurrent calls in a leader, in a follower, and in a leader that is being deposed."""
    for _ in range(rounds):
        l, f, third = next_scene(c)
        if snapshots:
            leave_behind(c, l, f)
            c.snapshot(l)
        c.block(l, f)
        c.sleep(30 * ms) # Wait until the lost RPCs have failed.
        c.block([f, third], l)
        for _ in range(2):
            offer(c, l, third)
        for x in [f, l, f]:
            meet(c, x, snapshots)

        c.calm()
        wait_index(c, l, propose(c, l))
        c.block([f, third], l)
        offer(c, l, third)
        hide(c, l)
        new = c.wait_leader(among = [f, third], within = 20 * s)
        wait_index(c, new, propose(c, new))
        if c.chance(0.3):
            c.deliver(l, new, newest = True) # The old leader can then also learn the new term from a reply.
            c.sleep(2 * ms)
        meet(c, l, snapshots)
    next_scene(c)
