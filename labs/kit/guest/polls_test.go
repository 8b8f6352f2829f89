package guest

// This file tests the delays for loops that repeat an RPC. In these tests, a pause is a sleep of the student's code
// between two calls.

import (
	"math/rand"
	"testing"
	"time"
)

func TestOnlyLoopsWithoutPausesAreSlowed(t *testing.T) {
	for _, c := range []struct {
		name      string
		raft      bool
		pauses    float64       // the fraction of calls that follow a sleep
		saveEvery int           // the number of calls between two saves, or 0 for no saves
		want      time.Duration // the longest delay
	}{
		{"no pauses", false, 0, 0, longestDelay},
		{"another goroutine pauses", false, 0.05, 0, longestDelay},
		{"a pause after a few servers", false, 0.5, 0, 0},
		{"a service polls while its Raft saves", false, 0, 10, longestDelay},
		{"long repairs of logs", true, 0, 250, 0},
		{"an endless repair", true, 0, 0, longestDelay},
	} {
		random, longest := rand.New(rand.NewSource(1)), time.Duration(0)
		p := &poll{raft: c.raft, hasty: make([]int, 1)}
		for i := 0; i < 2000; i++ {
			// A quarter of the calls follow a sleep that the kit inserted. Such a sleep must not count as a pause.
			now, resumed := p.returned, random.Intn(4) == 0
			if resumed || random.Float64() < c.pauses {
				now += int64(time.Millisecond)
			}
			if c.saveEvery > 0 && i%c.saveEvery == 0 {
				polls{p}.progress(true)
			}
			if d := p.delay(0, now, resumed); d > longest {
				longest = d
			}
			p.returned = now + int64(time.Millisecond)
		}

		if longest != c.want {
			t.Errorf("%s: calls wait up to %v, want %v", c.name, longest, c.want)
		}
	}
}

// A clerk that tries all seven servers and then sleeps once must never be delayed.
func TestOnePauseForAllServersIsEnough(t *testing.T) {
	p := &poll{hasty: make([]int, 7)}
	for round := 0; round < 1000; round++ {
		now := p.returned + int64(10*time.Millisecond)
		for to := range p.hasty {
			if d := p.delay(to, now, false); d > 0 {
				t.Fatalf("in round %d, the call to server %d waits %v", round, to, d)
			}
			p.returned = now
		}
	}
}
