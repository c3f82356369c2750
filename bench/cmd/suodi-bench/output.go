package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/pflag"

	"suodi/bench/report"
)

// output says where a report is written.
type output struct {
	json       bool   // write JSON to standard output instead of text
	save, page string // files for JSON and HTML; "": none
}

func (o *output) flags(flags *pflag.FlagSet) {
	flags.BoolVar(&o.json, "json", false, "write the report as JSON to standard output")
	flags.StringVar(&o.save, "save", "", "also write the report as JSON to `FILE`, for compare")
	flags.StringVar(&o.page, "report", "", "also write the report as an HTML page to `FILE`")
}

// write writes a report to all outputs, and returns an error when it is invalid.
func (o *output) write(in invocation, r *report.Report) error {
	write := r.WriteText
	if o.json {
		write = r.WriteJSON
	}
	return errors.Join(write(in.stdout), writeFile(o.save, r.WriteJSON), writeFile(o.page, r.WriteHTML), r.Err())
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
