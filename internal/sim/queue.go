package sim

// This file implements the simulator's event queue, which is ordered by virtual time.

type itemKind uint8

const (
	qMessage    itemKind = iota + 1 // queueItem.msg arrives at a node
	qCallFailed                     // a node learns that its call failed
	qTimer                          // a node's timer fires
	qBoot                           // a node boots
	qFunc                           // queueItem.fn is called
)

// A queueItem is a scheduled event. A field whose comment starts with a kind, such as qMessage, is used only for that
// kind.
type queueItem struct {
	at          Time   // when the event happens
	earliest    Time   // qMessage: the message may be delivered early, but not before this time
	seq         uint64 // orders events that have the same time
	kind        itemKind
	node        int // the node that receives the event
	from        int // qMessage: the sender; qCallFailed: the callee
	incarnation int // the boot count of the caller (for a request or reply), or else of the node
	msg         Message
	fn          func()
	until       Change // qMessage: a change at the receiver, such as a new term, that ends the delay early; or 0
}

func (a *queueItem) before(b *queueItem) bool { return a.at < b.at || (a.at == b.at && a.seq < b.seq) }

// queue is a binary heap. It recycles items, so a running simulation does not allocate.
type queue struct {
	heap []*queueItem
	free []*queueItem
}

func (q *queue) push(it queueItem) {
	var p *queueItem
	if n := len(q.free); n > 0 {
		p = q.free[n-1]
		q.free = q.free[:n-1]
	} else {
		p = new(queueItem)
	}
	*p = it
	q.heap = append(q.heap, p)

	i := len(q.heap) - 1
	for i > 0 {
		up := (i - 1) / 2
		if !q.heap[i].before(q.heap[up]) {
			break
		}
		q.heap[i], q.heap[up] = q.heap[up], q.heap[i]
		i = up
	}
}

func (q *queue) pop() queueItem {
	p := q.heap[0]
	n := len(q.heap) - 1
	q.heap[0] = q.heap[n]
	q.heap[n] = nil
	q.heap = q.heap[:n]
	q.siftDown(0)

	it := *p
	*p = queueItem{}
	q.free = append(q.free, p)
	return it
}

func (q *queue) siftDown(i int) {
	n := len(q.heap)
	for {
		c := 2*i + 1
		if c >= n {
			return
		}
		if c+1 < n && q.heap[c+1].before(q.heap[c]) {
			c++
		}
		if !q.heap[c].before(q.heap[i]) {
			return
		}
		q.heap[i], q.heap[c] = q.heap[c], q.heap[i]
		i = c
	}
}

// sorted returns copies of all items, earliest first.
func (q *queue) sorted() []queueItem {
	all := make([]queueItem, len(q.heap))
	for i, p := range q.heap {
		all[i] = *p
	}
	return earliestFirst(all)
}

// earliestFirst returns the items in the order in which a queue delivers them, and zeroes its argument. It sorts with
// the heap, because package sort would add 6 kB to the download of the website's simulator.
func earliestFirst(items []queueItem) []queueItem {
	var q queue
	for i := range items {
		q.heap = append(q.heap, &items[i])
	}
	q.heapify()

	sorted := make([]queueItem, len(items))
	for i := range sorted {
		sorted[i] = q.pop()
	}
	return sorted
}

// remove removes the items that satisfy the predicate, and returns them, earliest first.
func (q *queue) remove(match func(*queueItem) bool) []queueItem {
	var out []queueItem
	keep := q.heap[:0]
	for _, p := range q.heap {
		if match(p) {
			out = append(out, *p)
		} else {
			keep = append(keep, p)
		}
	}
	clear(q.heap[len(keep):])
	q.heap = keep
	q.heapify()
	return earliestFirst(out)
}

// heapify turns items in any order into a heap.
func (q *queue) heapify() {
	for i := len(q.heap)/2 - 1; i >= 0; i-- {
		q.siftDown(i)
	}
}
