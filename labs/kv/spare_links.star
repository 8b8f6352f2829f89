# Links that no operation needs are cut, and fresh clerks must get their answers anyway. The labs kvraft and shardkv use
# this round.
#
# Other rounds repair the links before they wait, because a request may wait at a leader that is cut off. Here no leader
# is disturbed, so nothing has a reason to wait. But MIT's tests never cut these links, and common solutions stall. So
# a stall is only advice, unless it continues after the repair.

load("busy.star", "BUSY_LIMIT", "cut_between", "find_leader")
load("ending.star", "settle")
load("sweep.star", "start_task")
load("walk.star", "others")
load("work.star", "say")

def first_operations(c, keys, new_clerks = True):
    """Returns a function for each client in the dict `keys`. Together, they begin with each kind of operation."""
    def run(client, kind):
        c.sleep(c.rand(0, 500 * ms)) # A clerk may ask for the configuration as soon as it is made.
        if new_clerks:
            c.new_clerk(client)
        if kind == 0:
            c.get(client, keys[client], within = BUSY_LIMIT)
        elif kind == 1:
            c.put(client, keys[client], say(client, 0), 0, within = BUSY_LIMIT)
        else:
            c.append(client, keys[client], say(client, 0), within = BUSY_LIMIT)

    return [lambda n = n, client = client: run(client, n % 3) for n, client in enumerate(c.shuffle(keys))]

def cut_off_followers(c, groups):
    """Cuts one follower of each group off from its peers. It takes the first, which most clerks ask before the leader."""
    for servers in groups:
        follower = others(servers, find_leader(c, servers))[0]
        cut_between(c, [follower], others(servers, follower))

def spare_links(c, groups, description, cut, operations, end):
    """Plays a round that calls `cut`, runs the functions in `operations` concurrently, and passes their tasks to `end`.

    `groups` lists the servers of each Raft group, and `description` tells which links are cut.
    """
    # A clerk may wait 3 s for a server. Since 2025, a slow controller also moves the shards one after the other.
    wait = 10 * s if c.versions else 5 * s

    def play():
        c.describe_round(text("The test cuts only links that no operation needs: %s.", "测试只断开任何操作都不需要的链路：%s。", description))
        settle(c, groups)
        leaders = [find_leader(c, servers) for servers in groups]
        terms = [c.term(i) for i in leaders]
        cut()
        c.sleep(c.rand(200 * ms, 600 * ms)) # Periodic tasks run into the cut links.
        tasks = [start_task(c, operation) for operation in operations]
        returned = c.wait_until(lambda: all([task.done() for task in tasks]), within = wait)

        # A Raft may hold an election without a fault, and a request may then wait.
        undisturbed = all([c.leader(among = [i]) == i and c.term(i) == term for i, term in zip(leaders, terms)])
        c.expect(returned or not undisturbed, "Client Progress", harm = False, message = text(
            "an operation has not returned after %d s, although the test cut only links that it doesn't need: %s",
            "一个操作在 %d 秒后仍未返回，而测试断开的只是它不需要的链路：%s", wait // s, description))
        end(tasks)

    c.round(play)
