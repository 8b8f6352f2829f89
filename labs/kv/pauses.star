# Single goroutines pause for up to 4.5 s, while clients go on working. Every lab with a key/value service uses this round.
#
# Students' timeouts are usually 2 or 3 s. So a handler can give up, or a leader can lose its office, between any two
# statements of another goroutine. That catches, for example, an applier that sends its result after unlocking, to a
# handler that has closed its channel meanwhile.

load("ending.star", "add_entry", "end_round", "ending")
load("freeze.star", "may_freeze")
load("sweep.star", "start_task")
load("work.star", "say")

THINK = 1200 * ms # between two operations of a client, at most. Each line pauses only every 3 s, so haste finds nothing.
LIMIT = 60 * s # for an operation: the whole round, and then as long as many moves of shards may take

def random_operation(c, client, key):
    tag = say(client, c.now // ms)
    kind = c.pick(["get", "put", "append"])
    if kind == "get":
        c.get(client, key, within = LIMIT)
    elif kind == "put":
        c.put(client, key, tag, c.get(client, key, within = LIMIT).version, within = LIMIT)
    else:
        c.append(client, key, tag, within = LIMIT)

def long_pauses(c, keys, duration, end, background = []):
    """Plays the round. The dict `keys` maps each working client to its key, and the grader checks the results.

    Each function in `background`, such as one that moves shards, is repeated like the clients' operations. After the
    pauses, `end` gets the tasks and the functions that read the keys back, for `end_round`.
    """
    def repeat_until(time, step):
        c.sleep(c.rand(0, THINK))
        while c.now < time:
            step()
            c.sleep(min(c.rand(0, THINK), max(0, time - c.now)))

    def play():
        c.describe_round(text(
            "While clients work, single goroutines pause for up to 4.5 s outside their critical sections.",
            "客户端工作期间，个别 goroutine 会在临界区之外暂停，最长 4.5 秒。"))
        steps = [lambda client = client: random_operation(c, client, keys[client]) for client in keys] + background
        c.hold_goroutines()
        tasks = [start_task(c, repeat_until, c.now + duration, step) for step in steps]
        c.sleep(duration)
        c.hold_goroutines(False)

        readers = {key: client for client, key in keys.items()}
        end(tasks, [lambda key = key: c.get(readers[key], key) for key in readers])

    c.round(play)

def pauses_in_one_group(c):
    """Plays the round in a service without shards. The last client writes only while the others finish."""
    servers, writer = range(c.servers), c.clients - 1
    keys = {client: "paused%d" % (client % 3) for client in range(writer)}
    after_pauses = ending([servers], lambda: add_entry(c, writer))
    if may_freeze(c, servers):
        long_pauses(c, keys, 20 * s, lambda tasks, reads: end_round(c, after_pauses, tasks, reads))
