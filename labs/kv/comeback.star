# A leader is deposed, keeps its memory, and leads again. The labs kvraft and shardkv use this fault.
#
# It catches state that a leader keeps outside the log, such as a table of waiting requests or a flag for work in
# progress. That state is outdated once another leader has replaced the entries, and a restart would erase it.

load("busy.star", "RIVAL", "STEADY", "cut_between", "find_leader", "prepare_operations", "reads_of")
load("ending.star", "add_entry", "end_round", "ending")
load("sweep.star", "start_task")
load("walk.star", "others")

def depose(c, servers, leader):
    """Cuts the leader off from its followers, and waits until they have elected another one."""
    followers = others(servers, leader)
    cut_between(c, [leader], followers)
    find_leader(c, followers)

def reconnect(c, servers, old):
    """Ends `depose`, and gives the old leader time to step down and catch up. Other links stay as they are."""
    for i in others(servers, old):
        c.heal(i, old)

    # With only this direction, it learns of the new term together with the new entries.
    c.wait_until(lambda: c.leader(among = [old]) == None, within = 1 * s)
    for i in others(servers, old):
        c.heal(old, i)
    c.sleep(150 * ms)

def elect(c, servers, heir):
    """Delays the requests of the other servers, so that only `heir` can win an election.

    Raft doesn't promise that it wins, for example if its log is behind, so no check may depend on that.
    """
    rest = others(servers, heir)
    c.block(rest, servers, "call")
    c.wait_until(lambda: c.leader(among = servers) == heir, within = 2 * s)
    c.unblock(rest, servers)
    c.sleep(10 * ms) # A delayed request for votes may cause another election.
    find_leader(c, servers)

def ask_returning_leader(c, servers, runs, overtake, work, read_back):
    """Plays a round in which a leader loses the entries of some operations, leads again, and gets their retries.

    `runs` maps clients other than RIVAL to their operations. `overtake` lets RIVAL commit an entry at the interim
    leader. At the end, RIVAL repeats `work` until all operations return, so its requests reuse their log indexes.
    `read_back` is as in `end_round`.
    """
    c.describe_round(text(
        "Requests reach a leader that is cut off, and another leader commits an operation. The test then tries to get the first leader elected again, without a restart.",
        "请求到达了一个已断开的领导者，另一个领导者提交了一个操作。随后测试试图让前一个领导者不经重启再次当选。"))
    old = find_leader(c, servers)
    cut_between(c, [old], [c.client(RIVAL)])
    cut_between(c, others(servers, old), [c.client(client) for client in runs])
    tasks = [start_task(c, run) for run in runs.values()]
    depose(c, servers, old)
    overtake()

    reconnect(c, servers, old)
    elect(c, servers, old)

    # Even if the operations return by themselves, a new request must reuse one of their indexes.
    c.heal()
    work()
    end_round(c, ending([servers], work), tasks, read_back)

def keys_at_returning_leader(c, servers):
    """Sends operations of MIT's clerks to a leader that is deposed and leads again. The grader checks the results."""
    keys = {client: "returning%d" % client for client in range(1, c.clients)}

    def play():
        overtake = lambda: c.put(RIVAL, "interim", "x", 0)
        runs = prepare_operations(c, keys)
        ask_returning_leader(c, servers, runs, overtake, lambda: add_entry(c, RIVAL), reads_of(c, keys))

    c.network(STEADY)
    c.round(play)
