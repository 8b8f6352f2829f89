# Time limits and helpers for the tests that mirror MIT's tests in the labs kvsrv, kvlock and kvraft.

# MIT's time limit for a whole test.
TEST_LIMIT = 120 * s

# Time limits for one operation, without and with faults. MIT's tests have no such limits. Ours let a report name the
# operation that hangs. The second limit is higher, because a slow clerk may lose several retries in a row.
CALM_LIMIT = 20 * s
FAULTY_LIMIT = 60 * s

def wait_for_boot(c):
    """Waits for the servers to start. An earlier request would be lost, which can't happen in MIT's tests."""
    c.sleep(50 * ms)

def new_contest(keys, within): # `within` is the time limit for each operation.
    """Returns a contest: the shared state of clients that race to Put these keys. It counts the Puts by result."""
    return struct(keys = keys, within = within, results = {"OK": 0, "ErrMaybe": 0, "ErrVersion": 0})

def new_contestant(client):
    """Returns the state of one client in a race of Puts: the last version that the client read of each key."""
    return struct(client = client, versions = {})

def compete(c, contest, contestant, attempts):
    """Repeats a Put with the last known version, followed by a Get. After ErrVersion, it retries the same key."""
    client, err, key = contestant.client, None, None
    for _ in range(attempts):
        if err != "ErrVersion":
            key = c.pick(contest.keys)

        version = contestant.versions.get(key, 0)
        err = c.put(client, key, "<%d.%d>" % (client, version), version, within = contest.within)
        c.expect(err in contest.results, "Linearizability",
            text("Put with version %d returned %s instead of OK, ErrVersion or ErrMaybe", "版本为 %d 的 Put 返回了 %s，而不是 OK、ErrVersion 或 ErrMaybe", version, err),
            expected = text("OK, ErrVersion or ErrMaybe", "OK、ErrVersion 或 ErrMaybe"), found = err)
        contest.results[err] += 1

        contestant.versions[key] = read_written(c, client, key, contest.within).version

def read_written(c, client, key, within):
    """Reads a key that must exist."""
    got = c.get(client, key, within = within)
    c.expect(got.err == "OK", "Lost Update",
        text("a Put had returned, but a later Get doesn't show it", "Put 已经返回，但之后的 Get 看不到它"),
        expected = "OK", found = got.err)
    return got

def check_version(c, contest, version, exact):
    """Checks that a key's version equals the number of successful Puts. The contest must have only this key."""
    ok, maybe = contest.results["OK"], contest.results["ErrMaybe"]
    most = ok if exact else ok + maybe # A Put that returned ErrMaybe may have succeeded.
    c.expect(ok <= version and version <= most, "Linearizability",
        text("the version that Get returned doesn't match the number of successful Puts", "Get 返回的版本与成功的 Put 的次数不符"),
        expected = text("each Put that raises the version returns OK, or ErrMaybe after a fault", "每个提高版本的 Put 都返回 OK，发生故障后也可以返回 ErrMaybe"),
        found = text("version %d; %d Puts returned OK, and %d ErrMaybe", "版本为 %d；%d 次 Put 返回 OK，%d 次返回 ErrMaybe", version, ok, maybe))
