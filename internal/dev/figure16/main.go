// Command figure16 reproduces Figure 16 of the Raft paper and the wide-area
// simulation in chapter 9 of the dissertation. It measures how long a cluster of five
// servers has no leader after a crash, for several election timeouts. It prints the
// percentiles next to the published ones and draws the plot as SVG.
package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/raftlab/raftlab/internal/sim/trial"
)

const ms = time.Millisecond

// experiment is one curve of the figure.
type experiment struct {
	trial.Experiment
	trials int
	// paper holds the published min, p10, p50, mean, p90, p95, p99 and max in ms, or
	// 0 if a value was not published.
	paper [8]float64
}

// wan is the wide-area network of the dissertation.
var wan = trial.Network{Request: [2]time.Duration{30 * ms, 40 * ms}, Answer: [2]time.Duration{30 * ms, 40 * ms}}

// broadcast returns an experiment on the paper's network (trial.Broadcast). The election timeouts range from `lowest`
// to `highest`, in ms. The last argument holds the published results.
func broadcast(lowest, highest, trials int, paper [8]float64) experiment {
	return experiment{trial.Experiment{
		Min: time.Duration(lowest) * ms, Max: time.Duration(highest) * ms,
		Network: trial.Broadcast, Down: 1, Behind: 2,
	}, trials, paper}
}

// figure lists the curves of Figure 16. The figure's upper plot (the first six curves) varies the maximum timeout. Its
// lower plot shortens both the minimum and the maximum. The published values were read from the paper's plots.
var figure = []experiment{
	broadcast(150, 150, 100, [8]float64{9865, 19969, 41104, 54780, 84933, 121426, 0, 527964}),
	broadcast(150, 151, 1000, [8]float64{86, 434, 1199, 1537, 3132, 4007, 6013, 8231}),
	broadcast(150, 155, 1000, [8]float64{85, 119, 287, 345, 609, 764, 1242, 2143}),
	broadcast(150, 175, 1000, [8]float64{84, 107, 141, 164, 291, 314, 467, 610}),
	broadcast(150, 200, 1000, [8]float64{87, 110, 146, 156, 194, 296, 352, 512}),
	broadcast(150, 300, 1000, [8]float64{93, 125, 171, 181, 244, 265, 415, 603}),
	broadcast(100, 200, 1000, [8]float64{66, 85, 120, 125, 166, 182, 277, 335}),
	broadcast(50, 100, 1000, [8]float64{37, 48, 67, 71, 96, 120, 169, 253}),
	broadcast(25, 50, 1000, [8]float64{24, 31, 43, 48, 74, 83, 119, 276}),
	broadcast(12, 24, 1000, [8]float64{15, 20, 30, 35, 53, 67, 87, 152}),
}

// wide lists the experiments on the dissertation's wide-area network. The dissertation gives only the mean (index 3 of
// the published values), and the time within which 99.9 % of the trials ended.
var wide = []experiment{
	{trial.Experiment{Min: 300 * ms, Max: 600 * ms, Network: wan, Down: 1}, 10000, [8]float64{3: 475}},
	{trial.Experiment{Min: 300 * ms, Max: 600 * ms, Network: wan, Down: 2}, 10000, [8]float64{3: 650}},
}

func (e experiment) name() string {
	s := fmt.Sprintf("%d-%d ms", e.Min/ms, e.Max/ms)
	if e.Down > 1 {
		s += fmt.Sprintf(", %d down", e.Down)
	}
	return s
}

// run returns the results of all trials in ms, sorted.
func (e experiment) run(seed uint64) []float64 {
	times := make([]float64, e.trials)
	for i := range times {
		times[i] = float64(e.Run(rand.New(rand.NewPCG(seed, uint64(i))))) / float64(ms)
	}
	slices.Sort(times)
	return times
}

// summary returns min, p10, p50, mean, p90, p95, p99 and max of sorted times.
func summary(times []float64) (s [8]float64) {
	at := func(p float64) float64 { return times[min(len(times)-1, int(p*float64(len(times))))] }
	sum := 0.0
	for _, t := range times {
		sum += t
	}
	mean := sum / float64(len(times))
	return [8]float64{times[0], at(.1), at(.5), mean, at(.9), at(.95), at(.99), times[len(times)-1]}
}

func main() {
	seed := flag.Uint64("seed", 1, "seed of all trials")
	out := flag.String("o", "figure16.svg", "write the plot to this file; empty for no plot")
	flag.Parse()

	print := func(name string, values [8]float64) {
		fmt.Printf("%-20s", name)
		for _, v := range values {
			if v == 0 {
				fmt.Printf(" %7s", "-")
			} else {
				fmt.Printf(" %7.0f", v)
			}
		}
		fmt.Println()
	}

	var curves []curve
	lines := func(title string, experiments []experiment) {
		fmt.Printf("%s: ms without a leader\n%-20s %7s %7s %7s %7s %7s %7s %7s %7s\n", title,
			"election timeout", "min", "p10", "p50", "mean", "p90", "p95", "p99", "max")
		for _, e := range experiments {
			times := e.run(*seed)
			print(e.name(), summary(times))
			print("    published", e.paper)
			if e.Network == wan {
				fmt.Printf("    99.9 %% within %.0f ms\n", times[len(times)*999/1000])
			} else {
				curves = append(curves, curve{e.name(), times})
			}
		}
		fmt.Println()
	}

	lines("Figure 16", figure)
	lines("Wide area, 30-40 ms one way (published: the mean; 99.9 % within 1.5 s with one server down, 3 s with two)",
		wide)
	fmt.Println(why)
	if *out != "" {
		if err := os.WriteFile(*out, plot(curves), 0o666); err != nil {
			fmt.Fprintln(os.Stderr, "figure16:", err)
			os.Exit(1)
		}
		fmt.Println("Wrote the plot to", *out)
	}
}
