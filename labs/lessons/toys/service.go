package toys

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// service is what a replica makes of its log: a key/value store and one lock.
// It is a state machine: equal logs give equal services.
type service struct {
	values   map[string]string
	lastKey  string // the key that was written last
	holder   string // of the lock: a client's name, or "" for nobody
	leaseEnd int    // when the holder's lease ends, in ms; 0: never
	token    int    // the fencing token of the last lease
	// sessions is the last operation of each client, which has one at a time. Asked
	// again, it is answered again and not done again (section 8 of the paper).
	sessions map[string]session
}

type session struct{ serial, result string }

// Results of lock, unlock and write.
const (
	resultGranted  = "granted"
	resultRefused  = "refused"
	resultReleased = "released"
)

// guardedKey is the key that write changes: the file that the lock protects.
const guardedKey = "file"

func newService() service {
	return service{values: map[string]string{}, sessions: map[string]session{}}
}

// execute carries out a client's operation, "put x 1". If remember is set, it does so
// only once per serial.
func (s *service) execute(client, serial, op string, deduplicate bool) (result string) {
	if d := s.sessions[client]; deduplicate && d.serial == serial {
		return d.result
	}
	verb, rest, _ := strings.Cut(op, " ")
	key, value, _ := strings.Cut(rest, " ")
	result = "ok"
	switch verb {
	case "put":
		s.write(key, value)
	case "get":
		result = s.values[rest]
	case "add":
		result = strconv.Itoa(atoiOrZero(s.values[key]) + atoiOrZero(value))
		s.write(key, result)
	case "lock": // test-and-set
		result = s.lock(client, rest)
	case "unlock":
		if s.holder == client {
			s.holder = ""
		}
		result = resultReleased
	case "write": // a value, and the client's token if it sends one
		if value != "" && atoiOrZero(value) < s.token {
			result = resultRefused
			break
		}
		s.write(guardedKey, key)
	}
	s.sessions[client] = session{serial, result}
	return result
}

func (s *service) write(key, value string) { s.values[key], s.lastKey = value, key }

// summary is what a page shows of the state: "x = 3", or "" before the first write.
func (s *service) summary() string {
	if s.lastKey == "" {
		return ""
	}
	return s.lastKey + " = " + s.values[s.lastKey]
}

// lock gives the lock to a client if it is free. lease is when the request came
// and when a lease ends that begins then, "1200-3200", or "".
func (s *service) lock(client, lease string) string {
	from, until, leased := strings.Cut(lease, "-")
	if s.holder != "" && s.holder != client && (!leased || atoiOrZero(from) < s.leaseEnd) {
		return resultRefused
	}
	s.holder = client
	if !leased {
		return resultGranted
	}
	s.leaseEnd = atoiOrZero(until)
	s.token++
	return resultGranted + " " + strconv.Itoa(s.token)
}

// atoiOrZero reads a number; 0 if it is none.
func atoiOrZero(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

// snapshot writes the state as text, a line for each part of it. Without
// sessions, what was done for each client is left out.
func (s *service) snapshot(withSessions bool) []byte {
	var b strings.Builder
	line := func(words ...string) { b.WriteString(strings.Join(words, " ") + "\n") }
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		line("value", key, s.values[key])
	}
	line("lock", strconv.Itoa(s.leaseEnd), strconv.Itoa(s.token), s.holder)
	if withSessions {
		for _, client := range slices.Sorted(maps.Keys(s.sessions)) {
			line("done", client, s.sessions[client].serial, s.sessions[client].result)
		}
	}
	return []byte(b.String())
}

// restore replaces the state by one that snapshot wrote.
func (s *service) restore(snapshot []byte) {
	*s = newService()
	for line := range strings.SplitSeq(string(snapshot), "\n") {
		what, rest, _ := strings.Cut(line, " ")
		first, rest, _ := strings.Cut(rest, " ")
		switch what {
		case "value":
			s.write(first, rest)
		case "lock":
			token, holder, _ := strings.Cut(rest, " ")
			s.leaseEnd, s.token, s.holder = atoiOrZero(first), atoiOrZero(token), holder
		case "done":
			serial, result, _ := strings.Cut(rest, " ")
			s.sessions[first] = session{serial, result}
		}
	}
}
