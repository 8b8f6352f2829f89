# A walk has no script. Each round draws a leader, who hears it, what it is given, and what else happens. It demands
# progress only while a majority is free of faults. The checks of every run and the strikes judge the rest.

load("aim.star", "go_on_alone", "hide", "lost")
load("work.star", "others")

usual = link(min = 3 * ms, max = 4 * ms) # slow enough to stop between a request and its reply

def connect(c, source, target, how):
    """The messages on a link "arrive", "wait" or "vanish"."""
    c.network(lost if how == "vanish" else usual, source = source, target = target)
    if how == "wait":
        c.block(source, target)
    elif how == "arrive":
        c.unblock(source, target)

def draw_commands(c):
    """Returns a function that gives commands to a leader. The seed chooses how many of them are equal."""
    favorite, share = c.command(), c.pick([0.2, 0.3, 0.7])
    taken = {}

    def give(leader, count):
        for _ in range(count):
            command = favorite if c.chance(share) else c.command()
            r = c.start(leader, command)
            if r != None and r.leader:
                c.expect((r.term, r.index) not in taken, "Start Contract", text("Start accepted the command %d twice in term %d, but returned index %d both times, so one of the two is lost", "Start 在任期 %[2]d 两次接受了命令 %[1]d，却都返回索引 %[3]d，因此其中一条丢失了", command, r.term, r.index), server = leader, expected = text("a new index for each call, even if the commands are equal", "每次调用都得到新的索引，即使命令相同"), found = text("index %d twice", "索引 %d 出现两次", r.index))
                taken[r.term, r.index] = True

    return give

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

def lead(c, leader, snapshots, give = None):
    """The leader gets commands, and reaches nobody, a bare majority, or all. Returns the followers that hear it."""
    followers = others(c, leader)
    hear = followers[:c.pick([0, 1, 1, 1, 1, 2]) * (c.servers // 2)]
    for i in followers:
        connect(c, leader, i, "arrive" if i in hear else c.pick(["vanish", "vanish", "wait"]))
        connect(c, i, leader, "arrive" if i in hear and c.chance(0.8) else c.pick(["vanish", "wait"]))
    (give or draw_commands(c))(leader, c.pick([0, 1, 1, 2, c.rand(3, 12)]))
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
    give = draw_commands(c)
    go_on_alone(c, range(c.servers))
    leader = c.wait_leader(within = 20 * s)
    for _ in range(rounds):
        heard = []
        for _ in range(c.rand(1, 3)):
            heard = lead(c, leader, snapshots, give)
        if c.chance(0.4):
            c.restart(c.pick(heard + [leader]))
            c.sleep(12 * ms)
        leader = next_leader(c, leader, heard)
    go_on_alone(c, range(c.servers))

def seesaw_walk(c):
    """Two of three servers lead in turns, and the messages of their earlier terms are still under way.

    The seed chooses the number of turns, and how far the logs diverge. The last leader is cut off as soon as it
    applies something.
    """
    give = draw_commands(c)
    go_on_alone(c, range(c.servers))
    leader = c.wait_leader(within = 20 * s)
    rival, voter = others(c, leader)
    sizes = [c.pick([3, 12, 20, 40, 70]), c.pick([0, 1, 3, 12])] + [c.rand(0, 2) for _ in range(c.pick([0, 0, 1, 2]))]
    for size in sizes:
        hide(c, leader)
        give(leader, size)
        leader, rival = rival, leader
        if not campaign(c, leader, [voter]):
            break
    applied = c.last_applied()
    give(leader, c.rand(0, 1))
    c.wait_until(lambda: c.last_applied() > applied, within = 500 * ms, every = 2 * ms)
    hide(c, leader)
    campaign(c, rival, [voter])
    go_on_alone(c, [rival, voter])
    go_on_alone(c, range(c.servers))
