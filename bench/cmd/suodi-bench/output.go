package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/pflag"

	"suodi/bench/load"
	"suodi/bench/report"
)

// output says where a report is written.
type output struct {
	json       bool   // write JSON to standard output instead of text
	save, page string // files for JSON and HTML; "": none
	required   []report.Requirement
}

func (o *output) flags(flags *pflag.FlagSet) {
	flags.BoolVar(&o.json, "json", false, "write the report as JSON to standard output")
	flags.StringVar(&o.save, "save", "", "also write the report as JSON to `FILE`, for compare")
	flags.StringVar(&o.page, "report", "", "also write the report as an HTML page to `FILE`")
	const usage = "exit with status 1 unless a `LIMIT` such as 'p99<50ms', 'rate>=20k' or 'failed<0.1%' holds; may be repeated"
	flags.Func("require", usage, func(text string) error {
		requirement, err := report.ParseRequirement(text, load.ParseRate)
		o.required = append(o.required, requirement)
		return err
	})
}

// write writes a report to all outputs, and returns an error when it is invalid or misses a limit.
func (o *output) write(in invocation, r *report.Report) error {
	missed := r.Require(o.required)
	write := r.WriteText
	if o.json {
		write = r.WriteJSON
	}
	return errors.Join(
		write(in.stdout),
		writeFile(o.save, r.WriteJSON),
		writeFile(o.page, r.WriteHTML),
		r.Err(),
		missed,
	)
}

func writeFile(name string, write func(io.Writer) error) error {
	if name == "" {
		return nil
	}
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	if err := errors.Join(write(f), f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return nil
}
