# The scenario that mirrors MIT's lock tests: clients take turns holding a lock, and write a key that it guards.

load("kv/mit.star", "read_written", "wait_for_boot")
load("work.star", "take")

# The lock names have twelve letters, as in MIT's tests since 2026.
FIRST, SECOND = "printerqueue", "scannerqueue"

# The lock guards this key. As in MIT's tests, the lock's name in 2025 ("l") is a prefix of the key.
GUARDED = "l0"

def take_turns(c, turns, within):
    """Lets each client take the lock repeatedly, for 2 s or this many turns. `within` limits each operation's time."""
    wait_for_boot(c)
    end = c.now + 2 * s
    lock = FIRST if c.year >= 2026 else "l"

    def work(client):
        if c.year >= 2026:
            for name in [FIRST, SECOND]:
                take(c, client, name, within = within)
            for name in [FIRST, SECOND]:
                c.release(client, name, within = within)

        c.put(client, GUARDED, "", 0, within = within, judge = False) # MIT's tests discard this result.
        for _ in range(turns):
            take(c, client, lock, within = within)
            use_guarded_key(c, client, within)
            c.release(client, lock, within = within)
            if c.now >= end:
                return

    for thread in [c.spawn(work, i) for i in range(c.clients)]:
        thread.join()

def use_guarded_key(c, client, within):
    """Stores the lock holder's ID in the guarded key for 10 ms. The Puts use the same clerk as the lock."""
    got = read_written(c, client, GUARDED, within)
    c.expect(got.value == "", "Lost Update",
        text("the lock's last holder has emptied the key %s, but the next one finds a value", "锁的上一个持有者已清空键 %s，下一个持有者却读到了值", GUARDED),
        expected = text("an empty value", "空值"), found = got.value)

    def put(value, version):
        err = c.put(client, GUARDED, value, version, within = within)
        c.expect(err in ["OK", "ErrMaybe"], "Linearizability",
            text("only the lock's holder writes the key %s, but its Put has failed", "只有锁的持有者会写键 %s，它的 Put 却失败了", GUARDED),
            expected = text("OK, or ErrMaybe if an earlier reply may have been lost", "OK；如果之前的回复可能丢失了，则返回 ErrMaybe"), found = err)

    put(str(client), got.version)
    c.sleep(10 * ms)
    put("", got.version + 1)
