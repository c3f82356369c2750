package forecast

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"

	"suodi/control/feature/filters/model"
	"suodi/control/lib/accesslog"
	"suodi/wasm/rules"
)

// keptLines is how many requests the costs of rules are measured on.
const keptLines = 500

// reservoir keeps an even choice of any number of lines (Vitter, "Random sampling with a reservoir", 1985).
type reservoir struct {
	lines   []keptLine
	offered int
	// random is always seeded alike, so that the same log gives the same report.
	random rand.PCG
}

type keptLine struct {
	accesslog.Line
	// decidedBy is the number of the last rule that it reaches; 0: it reaches all.
	decidedBy int
}

func (r *reservoir) offer(line *accesslog.Line, decidedBy int) {
	r.offered++
	at := len(r.lines)
	if at < keptLines {
		r.lines = append(r.lines, keptLine{})
	} else {
		at = int(r.random.Uint64() % uint64(r.offered))
	}
	if at >= keptLines {
		return
	}
	kept := &r.lines[at]
	*kept = keptLine{Line: *line, decidedBy: decidedBy}
	borrowed := []*[]byte{&kept.Host, &kept.Method, &kept.Target, &kept.Referrer, &kept.UserAgent, &kept.Answer}
	for _, text := range borrowed {
		*text = bytes.Clone(*text)
	}
}

// addCosts runs each rule of the new version on its own. Rules that share a search cost less together.
func (r *replayRun) addCosts(ctx context.Context, report *Report) (err error) {
	if r.Rules == nil {
		return nil
	}
	for i, rule := range r.Rules.Rules {
		report.Rules[i].Line = rule.Line
	}
	if len(r.Rules.Rules) > rules.MaxRules { // A site's rules are searched together, not one by one.
		return nil
	}
	for i := range r.Rules.Rules {
		if report.Rules[i].Fuel, err = r.meanFuel(ctx, i); err != nil {
			return err
		}
	}
	return nil
}

// meanFuel returns what a rule, from 0, takes on the kept lines that reach it, or nil if none does.
func (r *replayRun) meanFuel(ctx context.Context, rule int) (_ *int, err error) {
	alone := r.New
	if alone.Module, err = r.Rules.CompileAlone(rule); err != nil {
		return nil, err
	}
	edge, err := model.Open(ctx, r.Setup.WithOnly(alone), model.Config{})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, edge.Close()) }()
	fuel, visits := 0, 0
	for i := range r.kept.lines {
		kept := &r.kept.lines[i]
		if kept.decidedBy != 0 && kept.decidedBy <= rule {
			continue
		}
		result, err := edge.Answer(ctx, r.requests.of(&kept.Line))
		if err != nil {
			return nil, err
		}
		fuel += int(result.Verdict.Fuel)
		visits++
	}
	if visits == 0 {
		return nil, nil
	}
	return new(fuel / visits), nil
}
