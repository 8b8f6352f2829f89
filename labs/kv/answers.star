# The basic answers of MIT's replicated services, kvraft and shardkv. Keys have versions since 2025 (c.versions).

load("sweep.star", "operation", "remaining_requests", "start_task")

def let_first_server_lead(c, servers):
    """Restarts leaders until the first of these servers leads. Most clerks ask that server first.

    A clerk that has first asked a follower may return ErrMaybe for that reason, which would hide a wrong answer.
    """
    for _ in range(20):
        c.wait_until(lambda: c.leader(among = servers) != None)
        leader = c.leader(among = servers)
        if leader in [None, servers[0]]:
            return
        c.restart(leader)

def expect_put(c, servers, key, version, want, rule):
    """Lets client 0 call Put, which must return `want`. `rule` is the message for any other result."""
    put = operation("Put", 0, lambda: c.put(0, key, "x" if want == "OK" else "y", version), servers)
    task = start_task(c, put.run)
    requests = remaining_requests(c, put, task)
    err = task.join()

    # A clerk that first tried another server has resent the Put, so it may return ErrMaybe.
    retried = len(requests) > 1
    c.expect(err == want or (err == "ErrMaybe" and retried), "Linearizability", rule, expected = want, found = err)

def expect_missing(c, key):
    g = c.get(0, key)
    c.expect(g.value == "", "Linearizability", text("Get of a missing key returned a value", "对不存在的键，Get 却返回了值"), expected = text("an empty value", "空值"), found = g.value)
    c.expect(not c.versions or g.err == "ErrNoKey", "Linearizability", text("Get of a missing key did not return ErrNoKey", "对不存在的键，Get 没有返回 ErrNoKey"), expected = "ErrNoKey", found = g.err)

def check_answers(c, servers):
    """Lets client 0 try every operation on missing and existing keys, with old, current and future versions.

    `servers` is the Raft group that has the keys.
    """
    if c.versions:
        let_first_server_lead(c, servers)
    expect_missing(c, "a")
    if c.versions:
        expect_put(c, servers, "a", 0, "OK", text("Put of a missing key with version 0 did not return OK", "对不存在的键，版本为 0 的 Put 没有返回 OK"))
        expect_put(c, servers, "a", 0, "ErrVersion", text("Put with an old version did not return ErrVersion. ErrMaybe is only for a Put that was retried", "版本过旧的 Put 没有返回 ErrVersion。ErrMaybe 只用于重试过的 Put"))
        expect_put(c, servers, "a", 2, "ErrVersion", text("Put with a version above the key's did not return ErrVersion", "版本高于键的当前版本，Put 却没有返回 ErrVersion"))
    else:
        c.put(0, "a", "x")

    g = c.get(0, "a")
    c.expect(g.value == "x", "Lost Update", text("a Put had returned, but a later Get doesn't show it", "Put 已经返回，但之后的 Get 看不到它"), expected = "x", found = g.value)
    c.expect(not c.versions or g.version == 1, "Linearizability", text("Get did not return version 1 for a new key", "Get 返回的新键的版本不是 1"), expected = "1", found = str(g.version))
    c.append(0, "a", "z")
    g = c.get(0, "a")
    c.expect(g.value == "xz", "Lost Update", text("an Append had returned, but a later Get doesn't show it", "Append 已经返回，但之后的 Get 看不到它"), expected = "xz", found = g.value)

    if c.versions:
        expect_put(c, servers, "b", 1, "ErrNoKey", text("Put of a missing key with a version above 0 did not return ErrNoKey", "对不存在的键，版本大于 0 的 Put 没有返回 ErrNoKey"))
        expect_missing(c, "b")
    else:
        # Append must create a missing key, and Put must replace a value. The linearizability check verifies both.
        c.append(0, "b", "<new>")
        c.get(0, "b")
        c.put(0, "a", "y")
        c.get(0, "a")
