package guest

import "github.com/raftlab/raftlab/labs/kit/labrpc"

// Shuffled returns a copy of servers in a random order. Until 2024, MIT's tests shuffle each clerk's servers like this.
// Each call picks a new order, which depends only on the run's seed and the node.
func (e *Env) Shuffled(servers []*labrpc.ClientEnd) []*labrpc.ClientEnd {
	shuffled := append([]*labrpc.ClientEnd(nil), servers...)
	for i := len(shuffled) - 1; i > 0; i-- {
		j := e.nextRandom() % uint64(i+1)
		shuffled[i], shuffled[j] = shuffled[j], shuffled[i]
	}
	return shuffled
}

// nextRandom returns the next number of a splitmix64 generator. It avoids math/rand, which the student's code may seed.
func (e *Env) nextRandom() uint64 {
	e.random += 0x9e3779b97f4a7c15
	z := e.random
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}
