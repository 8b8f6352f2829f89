package batch

import (
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/confine"
	"github.com/raftlab/raftlab/internal/i18n"
)

// LimitRules limit the resources for grading one submission. A zero field means the default.
type LimitRules struct {
	Work   float64  `toml:"work"`   // millions of loop iterations for 10 runs; one run may use a tenth
	CPU    Duration `toml:"cpu"`    // CPU time of the grading
	Time   Duration `toml:"time"`   // wall time
	Memory string   `toml:"memory"` // memory per process, such as "2GiB"
}

// limits returns the course's limits, or the defaults.
func (c *Course) limits() (confine.Limits, error) {
	l := DefaultLimits()
	if c.Limits.Work > 0 {
		l.Work = int64(c.Limits.Work * 1e6)
	}
	if d := c.Limits.CPU.Duration; d > 0 {
		l.CPU = int(max(1, math.Ceil(d.Seconds())))
	}
	if d := c.Limits.Time.Duration; d > 0 {
		l.Time = int(max(1, math.Ceil(d.Seconds())))
	}
	if s := c.Limits.Memory; s != "" {
		n, err := parseBytes(s)
		if err != nil || n < 512<<20 {
			return l, &CourseError{Key: "limits.memory", Msg: i18n.Sprintf(
				"expected a size of at least 512MiB, such as 2GiB, found %q",
				"应为至少 512MiB 的大小，例如 2GiB，实为 %q", s)}
		}
		l.Memory = n
	}
	return l, nil
}

func parseBytes(s string) (int64, error) {
	for unit, n := range map[string]float64{"MiB": 1 << 20, "GiB": 1 << 30, "MB": 1e6, "GB": 1e9} {
		if digits, ok := strings.CutSuffix(s, unit); ok {
			f, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
			if err != nil || isOutOfRange(&f, 0, (1<<50)/n) {
				return 0, errors.New("not a size")
			}
			return int64(f * n), nil
		}
	}
	return 0, errors.New("not a size")
}

// LimitsCompilerMemory reports whether the limit on memory also holds for the compilers, which depends on the system.
func LimitsCompilerMemory() bool { return confine.KernelLimitsMemory }

// DefaultLimits returns generous limits, which no legitimate submission is known to reach.
func DefaultLimits() confine.Limits {
	return confine.Limits{Work: grader.DefaultFuel, CPU: 300, Time: 1800, Memory: 2 << 30}
}
