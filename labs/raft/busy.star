# These scenarios check progress while commands keep arriving. Some mistakes stall a cluster only until the commands
# stop: for example, each Start postpones the next AppendEntries, or a reply is ignored because the log has grown.

load("aim.star", "lost", "next_scene")

PACE = 20 * ms # the time between two commands
slower_than_pace = link(min = 11 * ms, max = 12 * ms) # A command arrives during each RPC. MIT's delays reach 26 ms.

def while_busy(c, scenario, pace = PACE):
    """Runs scenario(c, leader, follower, third) as a round, while each server that claims to lead gets commands."""
    done = []

    def submit():
        while not done:
            for i in range(c.servers):
                if c.leader(among = [i]) == i:
                    c.start(i, c.command(), wait = False)
            c.sleep(pace)

    def play():
        servers = next_scene(c, commit = False)
        c.describe_round(text("Meanwhile, each leader got a new command every %d ms.", "在此期间，每个领导者每隔 %d 毫秒收到一条新命令。", pace // ms))
        c.network(slower_than_pace)
        client = c.spawn(submit)
        scenario(c, *servers)
        done.append(True)
        client.join()
        c.calm()
        drain(c)

    c.round(play)

def drain(c):
    """Waits until no more entries are applied, so that a slow Raft's backlog doesn't count against later time limits."""
    applied = lambda: [c.last_applied(i) for i in range(c.servers)]
    before = None
    while applied() != before:
        before = applied()
        c.sleep(200 * ms)

def advance(c, servers, entries = 1):
    """Waits until these servers apply new entries. The index is fixed, so a slow Raft need not keep up with the load."""
    c.wait_applied(c.last_applied() + entries, servers = servers, within = 20 * s)

def follower_returns(c, l, f, third):
    """A follower misses a dozen entries, and must catch up. In a test with snapshots, it needs one."""
    advance(c, [l, f, third])
    c.network(lost, source = f)
    c.network(lost, target = f)
    advance(c, [l, third], entries = 12)
    c.network(slower_than_pace)
    advance(c, [l, f, third])

def leader_falls_silent(c, l, f, third):
    """The leader's messages are lost. Its successor must commit, and replace the entries that only l has."""
    advance(c, [l, f, third])
    c.network(lost, source = l)
    c.wait_leader(among = [f, third], within = 20 * s)
    advance(c, [f, third])
    c.network(slower_than_pace)
    advance(c, [l, f, third])

def servers_restart(c, l, f, third):
    """A follower restarts, and then the leader. Each must catch up."""
    advance(c, [l, f, third])
    for server in [f, l]:
        c.restart(server)
        advance(c, [l, f, third])

def old_leader_talks_on(c, l, f, third):
    """A leader that receives nothing keeps sending new entries. They must not prevent an election in a later term."""
    c.network(lost)

    # With PreVote, the terms don't rise. Then l is still the rightful leader, and its followers may stay loyal.
    deposed = lambda: min(c.term(f), c.term(third)) > c.term(l)
    if c.wait_until(deposed, within = 2 * s):
        c.network(reliable, target = f)
        c.network(reliable, target = third)
        c.wait_leader(among = [f, third], within = 20 * s)
        advance(c, [f, third])
