# Links that no operation needs are cut, and fresh clerks must get their answers anyway. The labs kvraft and shardkv use
# this round.
#
# Other rounds repair the links before they wait, because a request may wait at a leader that is cut off. Here no leader
# is disturbed, so nothing has a reason to wait. But MIT's tests never cut these links, and common solutions stall. So
# a stall is only advice, unless it continues after the repair.

load("busy.star", "BUSY_LIMIT", "cut_between", "find_leader")
load("ending.star", "end_round", "settle")
load("sweep.star", "start_task")
load("walk.star", "others")
load("work.star", "say")

WAIT = 10 * s # enough for a slow move of shards, and for a clerk to time out at a server that doesn't answer

def first_operations(c, keys):
    """Returns a function for each client in the dict `keys`. Together, they cover each kind of operation."""
    kinds = [
        lambda client: c.get(client, keys[client], within = BUSY_LIMIT),
        lambda client: c.put(client, keys[client], say(client, 0), 0, within = BUSY_LIMIT),
        lambda client: c.append(client, keys[client], say(client, 0), within = BUSY_LIMIT),
    ]
    return [lambda n = n, client = client: kinds[n % len(kinds)](client) for n, client in enumerate(c.shuffle(keys))]

def cut_off_followers(c, groups):
    """Cuts one follower of each group off from its peers. It takes the first, which most clerks ask before the leader."""
    for servers in groups:
        follower = others(servers, find_leader(c, servers))[0]
        cut_between(c, [follower], others(servers, follower))

def spare_links(c, ending, description, cut, operations):
    """Plays a round that calls `cut`, and then runs the functions in the list `operations` concurrently.

    `description` completes the sentence "The test cuts only links that no operation needs".
    """
    def leaders():
        found = [c.leader(among = servers) for servers in ending.groups]
        return [(i, c.term(i)) for i in found if i != None]

    def play():
        c.describe_round(text("The test cuts only links that no operation needs: %s.", "测试只断开任何操作都不需要的链路：%s。", description))
        settle(c, ending.groups)
        before = leaders()
        cut()
        c.sleep(c.rand(200 * ms, 600 * ms)) # Periodic tasks run into the cut links.
        tasks = [start_task(c, operation) for operation in operations]
        returned = c.wait_until(lambda: all([task.done() for task in tasks]), within = WAIT)

        # A Raft may hold an election for reasons of its own, and a request may then wait.
        undisturbed = len(before) == len(ending.groups) and all([c.term(i) == term for i, term in before])
        c.expect(returned or not undisturbed, "Client Progress", harm = False, message = text(
            "an operation has not returned after %d s, although the test cut only links that it doesn't need: %s",
            "一个操作在 %d 秒后仍未返回，而测试断开的只是它不需要的链路：%s", WAIT // s, description))
        end_round(c, ending, tasks)

    c.round(play)
