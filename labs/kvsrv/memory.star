# This file measures how much memory the server keeps for each clerk that has written.
#
# MIT's test uses so many clerks that one-time allocations and fixed-size caches don't matter. We begin with 128 clerks,
# which is enough for most servers. While the memory per clerk is too high, we double the clerks and measure again.

load("kv/mit.star", "TEST_LIMIT")
load("work.star", "check_put")

# The number of new clerks in each measurement. With more clerks, the replay of a failure would be slow to open.
BATCHES = [128, 128, 256]
VALUE = "v" * 1000

# With a fixed delay, the time spent in the network can be subtracted from the time of a Put.
DELAY = 250 * us
fixed_delay = link(min = DELAY, max = DELAY)

def check_memory(c):
    course_clerks, limit = (20000, 10) if c.year >= 2026 else (100000, 200) # MIT's clerks, and bytes per clerk
    check_put(c, "k", VALUE, 0, "OK")

    first = 1
    for size in BATCHES:
        cost = measure(c, range(first, first + size))
        first += size

        # MIT's test sends two Puts per clerk, and all of them must fit into its time limit.
        c.budget("Client Progress", text("average time for a Put, without the network", "一次 Put 的平均时间（不含网络）"),
            cost.time // us / 1000, TEST_LIMIT / (2 * course_clerks) / ms, "ms")
        if cost.bytes <= limit:
            break

    c.budget("Memory", text("memory that the server keeps for each client", "服务器为每个客户端保留的内存"), cost.bytes, limit, "bytes")

def measure(c, clerks):
    """Returns the average heap growth and time of a successful Put. Clerk number n writes with version n."""

    # As in MIT's test, the memory that a clerk's first request allocates doesn't count.
    for n in clerks:
        c.use_clerk(0, n)
        check_put(c, "missing", "", 1, "ErrNoKey")
    c.sleep(1 * s)
    heap, start, rpcs = c.heap_size(0), c.now, c.client_rpcs(0)

    for n in clerks:
        c.use_clerk(0, n)
        check_put(c, "k", VALUE, n, "OK")
    waited = c.now - start - 2 * DELAY * (c.client_rpcs(0) - rpcs)

    c.sleep(1 * s)
    grown = c.heap_size(0) - heap
    return struct(bytes = max(grown, 0) // len(clerks), time = max(waited, 0) // len(clerks))
