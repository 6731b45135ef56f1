package flags

import (
	"time"

	"github.com/spf13/pflag"

	"reprise.dev/reprise/batch/base/schedule"
)

// DurationVar is pflag's DurationVar with the spellings of the configuration.
func DurationVar(f *pflag.FlagSet, d *time.Duration, name string, value time.Duration, usage string) {
	*d = value
	f.Var((*durationFlag)(d), name, usage)
}

type durationFlag time.Duration

func (*durationFlag) Type() string     { return "duration" }
func (f *durationFlag) String() string { return time.Duration(*f).String() }

func (f *durationFlag) Set(text string) error {
	d, err := schedule.ParseDuration(text)
	*f = durationFlag(d)
	return err
}
