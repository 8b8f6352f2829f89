# These helpers lose several requests of a clerk in a row. On a network with random losses, that is too rare to catch a
# clerk that gives up after a few attempts.

load("ending.star", "expect_effect")
load("sweep.star", "next_requests", "operation", "remaining_requests", "start_task")

IN_A_ROW = 12

# The losses also end after this time, because a correct clerk may double its pause after each attempt.
LONGEST = 5 * s

# The time limit for an operation that loses requests: LONGEST, a pause of the same length, and the usual 20 s.
LOSS_LIMIT = 30 * s

def drop_requests(c, op, stopped, count = IN_A_ROW):
    """Drops the operation's next requests, unless stopped() becomes true first. Returns how many it dropped."""
    lost, end = 0, c.now + LONGEST
    while lost < count and c.now < end and not stopped():
        for request in next_requests(c, op):
            c.intercept(request.source, request.target, "drop")
            lost += 1
    return lost

def wait_for_silence(c, op):
    """Waits until no message is in flight between the operation's client and its servers. Returns False on timeout."""
    end = c.now + 300 * ms
    while c.now < end:
        if not c.wait_messages(c.client(op.client), op.servers, 30 * ms):
            return True
    return False

def lose_requests(c, name, client, run, servers, count = IN_A_ROW):
    """Calls `run`, which performs an operation of the client, and drops its first requests to `servers`.

    Call it within a round. `servers` are those that can execute the operation. A sharded service's clerk may ask for
    the configuration first, and those requests must not use up the losses.

    Returns the operation's `result` and `duration`, the number of requests that were `lost`, and whether the clerk
    `gave_up`.
    """
    c.describe_round(text("The test drops the first requests of %s, up to %d in a row.", "测试丢弃 %s 最先发出的请求，最多连续 %d 个。", name, count))

    # c.intercept drops the oldest message on a link, so let the requests of earlier operations arrive.
    op = operation(name, client, run, servers)
    was_quiet = wait_for_silence(c, op)

    began = c.now
    task = start_task(c, run)
    lost = drop_requests(c, op, task.done, count)
    delivered = remaining_requests(c, op, task)
    gave_up = was_quiet and lost > 0 and not delivered
    return struct(result = task.join(), duration = c.now - began, lost = lost, gave_up = gave_up)

def put_with_losses(c, key, servers, count = IN_A_ROW, sharded = False):
    """Lets client 0 create a key, and drops the Put's first requests."""
    put = lose_requests(c, "Put", 0, lambda: c.put(0, key, "<put>", 0, within = LOSS_LIMIT), servers, count)

    # A shardkv clerk must leave a silent group, and some return ErrMaybe then instead of retrying elsewhere.
    if sharded and put.result == "ErrMaybe":
        return expect_effect(c, 0, put.duration, c.get(0, key).version)

    c.expect(not put.gave_up, "Client Progress",
        text("Put gives up after attempt %d, although no server has answered", "还没有任何服务器回复，Put 就在第 %d 次尝试之后放弃了", put.lost),
        expected = text("a clerk that sends the request again until it gets a reply", "clerk 不断重发请求，直到收到回复"),
        found = text("Put returned", "Put 返回了") if not c.versions else put.result)
    found = c.get(0, key).value
    c.expect(found == "<put>", "Lost Update", text("a Put had returned, but a later Get doesn't show it", "Put 已经返回，但之后的 Get 看不到它"), expected = "<put>", found = found)

def get_with_losses(c, key, servers): # The grader checks the result of the Get.
    c.append(0, key, "<before>")
    lose_requests(c, "Get", 0, lambda: c.get(0, key, within = LOSS_LIMIT), servers)

def append_with_losses(c, key, servers):
    lose_requests(c, "Append", 0, lambda: c.append(0, key, "<append>", within = LOSS_LIMIT), servers)
    c.get(0, key)

def check_losses(c, servers, sharded = False):
    """Loses several requests in a row of client 0's Put and Get, and of MIT's Append. There must be no other faults."""
    c.round(put_with_losses, c, "lost.put", servers, sharded = sharded)
    c.round(get_with_losses, c, "lost.get", servers)
    if not c.versions:
        c.round(append_with_losses, c, "lost.append", servers)
