# Targeted faults turn a wrong step (an action that Raft forbids, such as granting an unsaved vote) into a visible
# failure. The notes at the end of this file explain when the functions run, and their parameter `step`.

load("aim.star", "elect", "go_on_alone", "next_scene", "propose", "strike", "under_load")
load("work.star", "others")

def open_links(c):
    """Ends all network faults. Unlike c.calm, this doesn't restart crashed servers."""
    c.heal()
    c.unblock(range(c.servers), range(c.servers))
    c.network(reliable)

def lose(c, step, restart): # The common part of lose_entry and lose_memory.
    open_links(c)
    without = step.without if len(step.without) >= c.majority else [] # A minority can't go on alone.
    strike(c, struct(server = step.server, index = step.index, without = without), restart)

def lose_entry(c, step):
    """Lets the entry at step.index commit, and continues with a majority that lacks the entry."""
    lose(c, step, restart = False)

def lose_memory(c, step):
    """Like lose_entry, but first restarts the majority that lacks the entry, or else only step.server."""
    lose(c, step, restart = True)

def rely_on_server(c, step):
    """Sends new entries to a bare majority that includes step.server, so that no spare replica hides a lost entry."""
    c.calm()
    under_load(c, step.server, 6, lambda: None, restart = True) # six commands, and no additional fault between them

def ask_again(c, step):
    """Restarts a voter that may forget its vote, and lets rival candidates ask for a second vote in the same term."""
    x, term = step.server, c.term(step.peer) # x is the voter, and step.peer got its vote.
    rivals = sorted(others(c, x, step.peer), key = c.term)[:c.majority - 1] # Together with x, they are a majority.
    rest = others(c, x, *rivals)
    open_links(c)
    c.block(rest, rivals + [x])
    c.block(rivals, rest + [x])
    c.wait_until(lambda: [i for i in rivals if c.term(i) >= term], within = 3 * s)
    c.restart(x)
    c.sleep(15 * ms) # Wait for x to boot.
    c.unblock(rivals, x)
    c.sleep(100 * ms)

def let_both_win(c, step):
    """A server voted twice in one term. Lets both candidates get their votes before they hear from each other."""
    term = c.term(step.server)
    open_links(c)
    c.block(range(c.servers), [i for i in range(c.servers) if c.term(i) >= term], "call")
    c.sleep(100 * ms)

def let_old_log_win(c, step):
    """A server voted for a candidate with an outdated log. Lets the candidate win and overwrite the voter's log."""
    c.calm()
    elect(c, step.peer, within = 1 * s)
    go_on_alone(c, [step.peer, step.server] + others(c, step.peer, step.server)[:c.majority - 2])

def use_old_term(c, step):
    """A server may accept an old term. Resends old requests to it, and continues with it and its most outdated peers."""
    x = step.server
    behind = sorted(others(c, x), key = lambda i: (c.term(i), c.last_applied(i)))[:c.majority - 1]
    open_links(c)
    c.block(range(c.servers), behind + [x])
    for back in range(31, -1, -1): # The simulator can repeat the last 32 requests. Start with the oldest.
        c.repeat(behind, x, back)
    c.sleep(15 * ms)
    go_on_alone(c, behind + [x])

def let_other_log_win(c, step):
    """An entry was committed too early. Tries to elect a server that lacks the entry, as in Figure 8."""
    rest = others(c, step.server)
    for candidate in step.without:
        c.calm(rest)
        if elect(c, candidate, within = 3 * s):
            break
    go_on_alone(c, rest)

def vote_with_stale_tail(c, step):
    """A server kept entries after a conflict. Makes such a log end in an old term, so that it votes for a shorter one."""
    open_links(c)
    x = next_scene(c)[0]
    rest = others(c, x)
    c.calm(rest)
    for _ in range(6): # Only x gets these entries.
        propose(c, x)
    go_on_alone(c, rest)

    # A bare majority commits an entry, which replaces one of the stale entries of x.
    leader = c.wait_leader(among = rest, within = 20 * s)
    followers = others(c, x, leader)
    c.calm([leader, x] + followers[:c.majority - 2])
    index = propose(c, leader)
    c.wait_until(lambda: c.last_applied(x) >= index, within = 2 * s)
    go_on_alone(c, [x] + followers[1 - c.majority:])

def spread_log(c, step):
    """A log or a request was wrong. Lets its server lead if it can, and makes all servers apply their entries."""
    c.calm()
    elect(c, step.server, within = 2 * s)
    next_scene(c)

on_wrong_step(lose_entry, ["entry-dropped", "applied-early", "no-match", "wrong-commit"])
on_wrong_step(vote_with_stale_tail, ["tail-kept"])
on_wrong_step(spread_log, ["no-match", "wrong-entry", "wrong-request"])
on_wrong_step(lose_memory, ["entry-dropped", "applied-early", "entry-unsaved", "log-gap"], crash = True)
on_wrong_step(rely_on_server, ["entry-dropped", "entry-unsaved"], restart = True)
on_wrong_step(let_both_win, ["second-vote"])
on_wrong_step(let_old_log_win, ["vote-for-old-log"])
on_wrong_step(use_old_term, ["term-back", "old-request"])
on_wrong_step(let_other_log_win, ["early-commit"])

# Only the tests named "walk" get this fault. Otherwise, an unsaved vote would fail every test that has an election.
on_wrong_step(ask_again, ["vote-unsaved", "vote-forgotten"], crash = True, test = "walk")

# If a run passes despite a wrong step, the grader replays the run up to that step. It then calls a function that
# on_wrong_step registered for that kind of step. From there on, only a safety violation or a panic fails the test.
# restart = True declares that the function restarts servers, so it runs only in parts that require persistence.
# crash = True also crashes the server right after the wrong step, before it can save anything else.
#
# The parameter `step` has these fields:
#   server   the server that took the wrong step
#   peer     the receiver of that server's reply or vote
#   index    the index of the entry that could now be lost, or 0
#   without  the servers whose disks lack that entry
#
# These helpers come from aim.star:
#   elect        lets only the given server ask for votes, and reports whether it wins
#   go_on_alone  makes the given majority commit a command while the other servers are cut off
#   next_scene   ends all faults, makes all servers apply a command, and returns them with the leader first
#   propose      starts a command, and returns its index
#   strike       lets an entry commit, and then continues with a majority that lacks the entry
#   under_load   replicates commands to a bare majority while messages are reordered, and checks that none is lost
