package recording

// This file describes the test's changes to the network. The simulator has a record for each direction of each link, so
// one partition of five servers takes twelve records. Its row describes the state that they lead to.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/wording"
)

// A network follows the links between the nodes. It gathers the changes that the test makes at one moment.
type network struct {
	servers int
	isCut   [][]bool  // by sender and receiver
	shown   i18n.Text // the latest description of the cuts

	longest [][]sim.Time // by sender and receiver: the longest delay that the link's setting allows
	isDown  []bool       // by node
	// mayHold is set, by sender and receiver, once a row has said that messages are held back or that the receiver is frozen.
	mayHold [][]bool

	time        sim.Time
	first, last int           // the numbers of the gathered records
	hasCuts     bool          // a link was cut or restored
	settings    []linkSetting // the other changes
}

// A linkSetting is a property that the test has given to some links, such as their rate of loss.
type linkSetting struct {
	what  i18n.Text
	links []string // such as "S0→S1"; nil for all links
}

var heldBack = i18n.New("some messages are held back", "部分消息被暂时扣住")

func newNetwork(servers, nodes int) network {
	n := network{servers: servers, isDown: make([]bool, nodes)}
	for range nodes {
		n.isCut = append(n.isCut, make([]bool, nodes))
		n.mayHold = append(n.mayHold, make([]bool, nodes))
		n.longest = append(n.longest, make([]sim.Time, nodes))
	}
	n.shown = n.describeCuts()
	return n
}

// continues reports whether a record can belong to the same action of the test as the gathered ones.
func (n *network) continues(r *sim.Record) bool {
	switch r.Kind {
	case sim.RecCut, sim.RecHeal, sim.RecLink, sim.RecArm, sim.RecLine:
		return r.T == n.time
	}
	return false
}

func (n *network) watch(r *sim.Record, number int) {
	if !n.hasCuts && n.settings == nil {
		n.first = number
	}
	n.time, n.last = r.T, number
	switch {
	case r.Kind == sim.RecCut, r.Kind == sim.RecHeal:
		n.isCut[r.Node][r.Peer] = r.Kind == sim.RecCut
		n.hasCuts = true
	case r.Kind == sim.RecLink:
		if r.Node < 0 && r.Peer < 0 { // this replaces the gathered settings before any message can notice them
			n.settings = slices.DeleteFunc(n.settings, func(s linkSetting) bool { return s.what != heldBack })
		}
		link := sim.ParseLink(string(r.Data))
		n.set(describeLink(link), r.Node, r.Peer)
		n.setDelays(r.Node, r.Peer, link)
	case r.Peer >= 0: // any other RecArm schedules a crash, which gets a row when it happens
		n.set(heldBack, r.Node, r.Peer)
		n.mayHold[r.Node][r.Peer] = true
	}
}

// watchNode follows the crashes and freezes, which decide the fate of the messages to a node.
func (n *network) watchNode(r *sim.Record) {
	switch r.Kind {
	case sim.RecBoot, sim.RecCrash, sim.RecFault:
		n.isDown[r.Node] = r.Kind != sim.RecBoot
	case sim.RecFreeze:
		for _, links := range n.mayHold {
			links[r.Node] = true
		}
	}
}

// setDelays notes the setting of the link between two nodes, where -1 stands for every node.
func (n *network) setDelays(from, to int, l sim.Link) {
	for a, links := range n.longest {
		for b := range links {
			if (from < 0 || from == a) && (to < 0 || to == b) {
				links[b] = max(l.Max, l.LateMax, sim.MinDelay) + sim.Microsecond // a record rounds the times down
			}
		}
	}
}

// set gathers a setting for the link between two nodes, where -1 stands for every node.
func (n *network) set(what i18n.Text, from, to int) {
	i := slices.IndexFunc(n.settings, func(s linkSetting) bool { return s.what == what })
	if i < 0 {
		i, n.settings = len(n.settings), append(n.settings, linkSetting{what: what})
	}
	link := n.name(from) + "→" + n.name(to)
	if s := &n.settings[i]; max(from, to) >= 0 && !slices.Contains(s.links, link) {
		s.links = append(s.links, link)
	}
}

// flush returns the rows for the gathered changes.
func (n *network) flush() (rows []entry) {
	add := func(text i18n.Text) {
		row := LogRow{Kind: FaultRow, Time: n.time, Node: -1, Step: grader.StepID{Record: n.first}, Text: text}
		rows = append(rows, entry{LogRow: row, record: n.last})
	}
	for _, s := range n.settings {
		if s.links == nil {
			add(i18n.Sprintf("network: %v", "网络：%v", s.what))
		} else {
			add(i18n.Sprintf("network %s: %v", "网络 %s：%v", strings.Join(s.links, " "), s.what))
		}
	}
	if n.hasCuts {
		// A test may heal all links and cut the same ones again.
		if cuts := n.describeCuts(); cuts != n.shown {
			n.shown = cuts
			add(cuts)
		}
	}
	n.settings, n.hasCuts = nil, false
	return rows
}

func describeLink(l sim.Link) i18n.Text {
	if l.Cut || l.Loss >= 1 {
		return i18n.New("all messages are lost", "所有消息都会丢失")
	}
	milliseconds := func(t sim.Time) string { return wording.Number(float64(t) / float64(sim.Millisecond)) }
	percent := func(probability float64) string { return fmt.Sprintf("%.0f%%", 100*probability) }

	parts := []i18n.Text{i18n.Sprintf("delays up to %s ms", "延迟至多 %s ms", milliseconds(l.Max))}
	if l.Late > 0 {
		parts = append(parts, i18n.Sprintf("some up to %s ms", "部分至多 %s ms", milliseconds(l.LateMax)))
	}
	if l.Loss > 0 {
		parts = append(parts, i18n.Sprintf("%s lost", "%s 丢失", percent(l.Loss)))
	}
	if l.Dup > 0 {
		parts = append(parts, i18n.Sprintf("%s duplicated", "%s 重复", percent(l.Dup)))
	}
	return i18n.Join(parts, wording.Comma)
}

// describeCuts describes all links that are cut now.
func (n *network) describeCuts() i18n.Text {
	var parts []i18n.Text
	if groups, isPartition := n.serverGroups(); !isPartition {
		parts = append(parts, i18n.Sprintf("links cut: %s", "断开的链路：%s", n.listCuts(n.allServers())))
	} else if len(groups) > 1 {
		parts = append(parts, i18n.Sprintf("partition: %s", "网络分区：%s", strings.Join(groups, " | ")))
	}
	parts = append(parts, n.describeClients()...)

	if parts == nil {
		return i18n.New("no link is cut", "没有断开的链路")
	}
	return i18n.Join(parts, i18n.New("; ", "；"))
}

// serverGroups returns the names of the servers in each side of a partition. It reports false if the cuts are no
// partition, as with a link that works in one direction, or a server that still reaches both sides.
func (n *network) serverGroups() (groups []string, isPartition bool) {
	for a := range n.servers {
		group := n.reachedBy(a)
		for b := range n.servers {
			isOneWay := n.isCut[a][b] != n.isCut[b][a]
			reachesOthers := !n.isCut[a][b] && !slices.Equal(n.reachedBy(b), group)
			if isOneWay || reachesOthers {
				return nil, false
			}
		}
		if group[0] == a {
			groups = append(groups, n.names(group))
		}
	}
	return groups, true
}

// describeClients describes the clients that have a cut link to a server. Those with the same links share a phrase.
func (n *network) describeClients() (parts []i18n.Text) {
	var reaches []i18n.Text
	clients := map[i18n.Text][]int{}
	for client := n.servers; client < len(n.isCut); client++ {
		reached := n.reachedBy(client)
		var reach i18n.Text
		switch {
		case slices.ContainsFunc(n.allServers(), func(s int) bool { return n.isCut[s][client] != n.isCut[client][s] }):
			parts = append(parts, i18n.Sprintf("links cut: %s", "断开的链路：%s", n.listCuts([]int{client})))
			continue
		case len(reached) == n.servers:
			continue
		case len(reached) == 0:
			reach = i18n.New("can reach no server", "连不上任何服务器")
		default:
			reach = i18n.Sprintf("can reach only %s", "只能连上 %s", n.names(reached))
		}
		if clients[reach] == nil {
			reaches = append(reaches, reach)
		}
		clients[reach] = append(clients[reach], client)
	}

	for _, reach := range reaches {
		parts = append(parts, i18n.Verbatim(n.names(clients[reach])+" ").Add(reach))
	}
	return parts
}

// listCuts lists the cut links between the given nodes and the servers with lower IDs, as in "S0↔S1 S2→S0".
func (n *network) listCuts(nodes []int) string {
	var links []string
	for _, b := range nodes {
		for a := range min(b, n.servers) {
			switch {
			case n.isCut[a][b] && n.isCut[b][a]:
				links = append(links, n.name(a)+"↔"+n.name(b))
			case n.isCut[a][b]:
				links = append(links, n.name(a)+"→"+n.name(b))
			case n.isCut[b][a]:
				links = append(links, n.name(b)+"→"+n.name(a))
			}
		}
	}
	return strings.Join(links, " ")
}

// reachedBy returns the servers to which a node can send. A server reaches itself.
func (n *network) reachedBy(node int) []int {
	return slices.DeleteFunc(n.allServers(), func(s int) bool { return n.isCut[node][s] })
}

func (n *network) allServers() []int {
	all := make([]int, n.servers)
	for s := range all {
		all[s] = s
	}
	return all
}

func (n *network) name(node int) string {
	if node < 0 {
		return "*"
	}
	return check.ShortName(node, n.servers)
}

func (n *network) names(nodes []int) string {
	var names []string
	for _, node := range nodes {
		names = append(names, n.name(node))
	}
	return strings.Join(names, " ")
}
