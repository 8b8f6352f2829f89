# Helpers that write and read one key at a time. They work with versioned keys (c.versions, since 2025) and without.

load("kv/mit.star", "CALM_LIMIT")
load("rounds.star", "newest_term")

def write(c, client, key, value, version = 0, within = CALM_LIMIT):
    """Sets a key, trying this version and then later ones. Returns the key, value and new version for check_read."""
    for v in range(version, version + 20):
        # Like MIT's tests, accept a clerk that returns ErrVersion where it should return ErrMaybe.
        err = c.put(client, key, value, v, within = within, judge = False)
        if err == "OK":
            return struct(key = key, value = value, version = v + 1)
        if err == "ErrNoKey":
            break
    c.fail("Linearizability",
        text("no Put with a version from %d to %d returned OK", "版本从 %d 到 %d 的 Put 都没有返回 OK", version, v),
        expected = text("OK for the key's current version", "对键的当前版本返回 OK"), found = err)

def check_read(c, client, written, within = CALM_LIMIT):
    got = c.get(client, written.key, within = within)
    c.expect(got.value == written.value, "Lost Update",
        text("a Put had returned, but a later Get doesn't show it", "Put 已经返回，但之后的 Get 看不到它"),
        expected = written.value, found = got.value)
    c.expect(not c.versions or got.version == written.version, "Linearizability",
        text("Get returned the wrong version", "Get 返回了错误的版本"),
        expected = str(written.version), found = str(got.version))

def check_speed(c):
    """Checks that one client averages three writes per 100 ms. This catches writes that wait for a heartbeat."""
    n = 200
    c.get(0, "x", judge = False) # This only waits for a leader. MIT's test discards the result.
    start, term, slowest = c.now, newest_term(c), 0

    # An election can delay a write of a correct service, and make its clerk return ErrMaybe.
    same_leader = lambda: newest_term(c) == term

    for k in range(n):
        before = c.now
        err = c.put(0, "k", str(k), k) if c.versions else c.append(0, "k", ",%d" % k)
        slowest = max(slowest, c.now - before)
        c.expect(err == "OK" or (err == "ErrMaybe" and not same_leader()), "Linearizability",
            text("Put with version %d returned %s instead of OK", "版本为 %d 的 Put 返回了 %s，而不是 OK", k, err),
            expected = "OK", found = err)

    c.budget("Client Progress", text("time for %d operations in a row", "依次执行 %d 次操作的时间", n), (c.now - start) // ms, n * 100 // 3, "ms")
    if c.year >= 2026 and same_leader():
        c.budget("Client Progress", text("time for the slowest Put", "最慢的一次 Put 的时间"), slowest // ms, 500, "ms")

    value = c.get(0, "k").value
    want = str(n - 1) if c.versions else "".join([",%d" % k for k in range(n)])
    c.expect(value == want, "Lost Update",
        text("the last write had returned, but a later Get doesn't show it", "最后一次写入已经返回，但之后的 Get 看不到它"),
        expected = want, found = value)
