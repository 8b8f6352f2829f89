# Targeted faults. If a run passes despite a wrong step (one that Raft forbids, such as granting an unsaved vote), the
# grader replays it to that step, and calls one of these functions. Only a safety violation or a panic counts.

load("aim.star", "elect", "go_on_alone", "strike", "under_load")
load("work.star", "others")

def open_links(c):
    """Ends all network faults. Unlike c.calm, this doesn't restart crashed servers."""
    c.heal()
    c.unblock(range(c.servers), range(c.servers))
    c.network(reliable)

def lose(c, step, restart): # step.without lists the servers whose disks lack the entry at step.index.
    open_links(c)
    without = step.without if len(step.without) >= c.majority else []
    strike(c, struct(server = step.server, index = step.index, without = without), restart)

def lose_entry(c, step):
    """Lets the entry at risk commit, and continues with a majority that lacks it."""
    lose(c, step, restart = False)

def lose_memory(c, step):
    """Like lose_entry, but restarts that majority first. If no majority lacks the entry, only step.server restarts."""
    lose(c, step, restart = True)

def rely_on_server(c, step):
    """Sends new entries to a bare majority with step.server, so that no spare replica can cover up its mistake."""
    c.calm()
    under_load(c, step.server, 6, lambda: None, restart = True)

def ask_again(c, step):
    """Restarts a voter. Its candidate wins with half of the other servers, and the other half asks for its vote."""
    x, term = step.server, c.term(step.peer)
    rivals = sorted(others(c, x, step.peer), key = c.term)[:c.majority - 1]
    rest = others(c, x, *rivals)
    open_links(c)
    c.block(rest, rivals + [x])
    c.block(rivals, rest + [x])
    c.wait_until(lambda: [i for i in rivals if c.term(i) >= term], within = 3 * s)
    c.restart(x)
    c.sleep(15 * ms)
    c.unblock(rivals, x)
    c.sleep(100 * ms)

def let_both_win(c, step):
    """Lets both candidates of a double vote receive their votes, while neither hears from the other."""
    term = c.term(step.server)
    open_links(c)
    c.block(range(c.servers), [i for i in range(c.servers) if c.term(i) >= term], "call")
    c.sleep(100 * ms)

def let_old_log_win(c, step):
    """Lets the candidate with the outdated log win, and overwrite the voter's entries."""
    c.calm()
    elect(c, step.peer, within = 1 * s)
    go_on_alone(c, [step.peer, step.server] + others(c, step.peer, step.server)[:c.majority - 2])

def use_old_term(c, step):
    """Resends old requests to a server whose term went back. It then forms a majority with the most outdated peers."""
    x = step.server
    behind = sorted(others(c, x), key = lambda i: (c.term(i), c.last_applied(i)))[:c.majority - 1]
    open_links(c)
    c.block(range(c.servers), behind + [x])
    for back in range(31, -1, -1):
        c.repeat(behind, x, back)
    c.sleep(15 * ms)
    go_on_alone(c, behind + [x])

def let_other_log_win(c, step):
    """Tries to elect a server that lacks the entry. As in Figure 8, it can win if its log ends in a later term."""
    rest = others(c, step.server)
    for candidate in step.without:
        c.calm(rest)
        if elect(c, candidate, within = 3 * s):
            break
    go_on_alone(c, rest)

on_wrong_step(lose_entry, ["entry-dropped", "applied-early"])
on_wrong_step(lose_memory, ["entry-dropped", "applied-early", "entry-unsaved", "log-gap"], crash = True)
on_wrong_step(rely_on_server, ["entry-dropped", "entry-unsaved"], restart = True)
on_wrong_step(let_both_win, ["second-vote"])
on_wrong_step(let_old_log_win, ["vote-for-old-log"])
on_wrong_step(use_old_term, ["term-back"])
on_wrong_step(let_other_log_win, ["early-commit"])

# Only the tests named "walk" get this fault. Every test has an election, so one unsaved vote would fail them all.
on_wrong_step(ask_again, ["vote-unsaved", "vote-forgotten"], crash = True, test = "walk")
