# A walk has no script. Each round draws a leader, who hears it, what it is given, and what else happens. It demands
# progress only while a majority is free of faults. The checks of every run and the strikes judge the rest.

load("aim.star", "go_on_alone", "lost")
load("work.star", "others")

usual = link(min = 3 * ms, max = 4 * ms) # slow enough to stop between a request and its reply

def connect(c, source, target, how):
    """The messages on a link "arrive", "wait" or "vanish"."""
    c.network(lost if how == "vanish" else usual, source = source, target = target)
    if how == "wait":
        c.block(source, target)
    elif how == "arrive":
        c.unblock(source, target)

def campaign(c, server, voters):
    """Only this server's requests arrive, and only at the voters. Reports whether it has won."""
    for i in others(c, server):
        how = "arrive" if i in voters else c.pick(["wait", "vanish"])
        connect(c, server, i, how)
        connect(c, i, server, how)
        c.block(i, range(c.servers), "call")
    return c.wait_until(lambda: c.leader(among = voters + [server]) == server, within = 3 * s, every = 3 * ms)

def surprise(c, x):
    """Old requests, waiting messages and commands reach a server, sometimes in one step."""
    repeat = lambda: c.repeat(c.pick(others(c, x)), x, c.pick([0, 0, 1, 2, 3, 5, 8]))
    deliver = lambda: c.deliver(c.pick(others(c, x)), x, c.pick(["any", "call", "reply"]), newest = c.chance(0.5))
    start = lambda: c.start(x, c.command(), wait = False)
    if c.chance(0.5):
        c.gather(x)
    for _ in range(c.rand(1, 3)):
        c.pick([repeat, repeat, deliver, deliver, start])()
    c.sleep(c.pick([1, 6]) * ms)

def lead(c, leader, snapshots):
    """The leader gets commands, and reaches nobody, a bare majority, or all. Returns the followers that hear it."""
    followers = others(c, leader)
    hear = followers[:c.pick([0, 1, 1, 1, 1, 2]) * (c.servers // 2)]
    for i in followers:
        connect(c, leader, i, "arrive" if i in hear else c.pick(["vanish", "vanish", "wait"]))
        connect(c, i, leader, "arrive" if i in hear and c.chance(0.8) else c.pick(["vanish", "wait"]))
    for _ in range(c.pick([0, 1, 1, 2, 5])):
        c.start(leader, c.command())
    c.sleep(c.pick([7, 15, 130, 130, 250]) * ms)
    for i in range(c.servers):
        if snapshots and c.chance(0.25):
            c.snapshot(i, back = c.pick([0, 0, 0, 1]))
            c.sleep(1 * ms)
    if c.chance(0.3):
        surprise(c, c.rand(0, c.servers - 1))
    return hear

def next_leader(c, old, heard):
    """A server that may have the newest log takes over, with a bare majority. Returns the leader."""
    new = c.pick(2 * heard + [old, c.rand(0, c.servers - 1)])
    if new == c.leader(among = [new]):
        c.restart(new)
    without_old = new != old and c.chance(0.5)
    voters = (others(c, new, old) if without_old else others(c, new))[:c.servers // 2]
    if campaign(c, new, voters) and c.chance(0.7):
        return new
    go_on_alone(c, voters + [new])
    return c.wait_leader(within = 20 * s)

def random_walk(c, rounds, snapshots):
    go_on_alone(c, range(c.servers))
    leader = c.wait_leader(within = 20 * s)
    for _ in range(rounds):
        heard = []
        for _ in range(c.rand(1, 3)):
            heard = lead(c, leader, snapshots)
        if c.chance(0.4):
            c.restart(c.pick(heard + [leader]))
            c.sleep(12 * ms)
        leader = next_leader(c, leader, heard)
    go_on_alone(c, range(c.servers))
