package main

// The text `why` is printed after the tables, and explains the results.
const why = `Assumptions
- The paper gives a broadcast time of about 15 ms but not how it divides into
  requests and replies. We use 1-3 ms for requests, 5-12 ms for replies, and timers
  that fire up to 0.5 ms late. We chose these values because equal halves did not
  match the upper half of the small ranges. The close match of the small ranges is
  therefore partly a fit. The order of the ranges and the effect of randomness are
  not.

Differences from the paper
- 150-150 ms: without randomness, only chance ends a split vote: when each follower
  got the last heartbeat, and how late its timer fires. The paper does not say how
  large these differences were. Ours are at most 2 ms and 0.5 ms, and our median is 17
  times shorter. The lesson is the same: without randomness it takes seconds, and
  50 ms of randomness are enough to avoid that.
- 150-151 and 150-155 ms: our medians are shorter. The vote splits if two servers
  become candidates within the time that a request takes, which is 1-3 ms here. The
  paper's requests were probably slower.
- The other ranges agree within 10 ms up to the 95th percentile, except for the 90th
  of 150-175 ms, which is 25 ms lower. For 12-24 ms, 10 ms are up to 15 %. The maximum
  of 1000 trials depends on a single one.
- Wide area: our means are a tenth lower. We crash the leader at a random point of the
  heartbeat interval, which is half the minimum timeout. The dissertation may have done
  this differently.`
