package guest

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/labs/kit/labrpc"
)

func TestShuffledPicksEveryOrderAndDependsOnlyOnTheSeed(t *testing.T) {
	servers := []*labrpc.ClientEnd{{}, {}, {}}
	original := slices.Clone(servers)
	env, twin := &Env{random: 7}, &Env{random: 7}

	orders := map[[3]*labrpc.ClientEnd]bool{}
	for range 100 {
		order := env.Shuffled(servers)
		if !slices.Equal(order, twin.Shuffled(servers)) {
			t.Fatal("the same seed gave two orders")
		}
		orders[[3]*labrpc.ClientEnd(order)] = true
	}

	if len(orders) != 6 {
		t.Errorf("got %d orders of three servers, want 6", len(orders))
	}
	if !slices.Equal(servers, original) {
		t.Error("Shuffled has changed its argument")
	}
}
