# This file runs a cluster through commits, leader changes and lagging followers, while the simulator pauses random
# goroutines for up to several seconds. That catches code that acts on stale state, and lost wake-ups. Each round ends
# without a new command, because a command would wake a goroutine that missed its signal.

load("aim.star", "hide", "lost")
load("work.star", "others")

def burst(c, commands): # Starts this many commands at the leader, with short random pauses.
    for _ in range(commands):
        c.start(c.leader(otherwise = 0), c.command(), wait = False)
        c.sleep(c.pick([0, 5, 60, 110]) * ms)

def replace_leader(c):
    """Gives the leader commands that reach no follower, and lets a new leader take over."""
    old = c.wait_leader(within = 20 * s)
    hide(c, old) # Hold back all messages to and from the old leader.
    for _ in range(c.rand(0, 4)):
        c.start(old, c.command(), wait = False)
    c.wait_leader(within = 20 * s)
    burst(c, c.rand(0, 2))
    c.calm()

def overtake(c):
    """Makes a follower miss so many commands that it may need a snapshot."""
    c.network(lost, target = others(c, c.leader())[0])
    burst(c, c.rand(2, 6))
    c.calm()

def held_rounds(c): # Runs five rounds with paused goroutines. After each, all committed entries must be applied.
    c.commit(servers = c.servers, within = 20 * s)
    for moves in c.shuffle([[], [], [overtake], [overtake, replace_leader], [replace_leader, replace_leader]]):
        c.hold_goroutines() # Start pausing random goroutines.
        burst(c, 2)
        for move in moves:
            move(c)
            burst(c, c.rand(0, 2))
        burst(c, 1)
        c.sleep(130 * ms) # Wait for a heartbeat to bring the commit index to the followers.
        c.quiet() # End the pauses, and wait until all committed entries are applied.
    c.commit(servers = c.servers, within = 20 * s)
