package main

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"suodi/bench"
	"suodi/control/client"
	"suodi/control/protocol/identity"
)

// tokenFile is the token file of a control plane that was started in this folder.
const tokenFile = "data/admin-token"

func (in invocation) smoke() *cobra.Command {
	var config bench.SmokeConfig
	var asJSON bool
	var ca string
	cmd := &cobra.Command{
		Use:   "smoke",
		Short: "Visit a few links with every sample user agent and check the responses",
		Long: `Creates four links tagged smoke: one without platform rules, one that allows
only ios, one that guards against wechat and qq, and one with both rules. Visits each link
with every sample user agent, prints a table of the responses by platform, and removes the
links. The exit status is 1 if a response does not match a link's rules.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var err error
			if config.Token, err = in.token(config.Token); err != nil {
				return err
			}
			if config.TLS, err = in.trust(ca); err != nil {
				return err
			}
			bar := newBar(in.stderr, "visits")
			config.Progress = bar.show
			report, err := bench.Smoke(cmd.Context(), config)
			bar.clear()
			if report == nil {
				return wayOut(err)
			}
			if asJSON {
				encoder := json.NewEncoder(in.stdout)
				encoder.SetIndent("", "  ")
				err = errors.Join(err, encoder.Encode(report))
			} else {
				err = errors.Join(err, report.WriteTable(in.stdout))
			}
			return errors.Join(report.Err(), err)
		},
	}
	flags := cmd.Flags()
	in.apiFlag(flags, &config.API)
	addCA(flags, &ca)
	flags.StringVar(&config.Edge, "edge", "http://127.0.0.1:8080", "`URL` of the edge")
	flags.StringVar(&config.Token, "token", "", "API token; default: SUODI_TOKEN, else the contents of ./"+tokenFile)
	flags.BoolVar(&asJSON, "json", false, "write the report as JSON")
	return cmd
}

// token returns the API token: from the flag, else the environment, else the file that
// `suodi dev` keeps in this folder.
func (in invocation) token(flag string) (string, error) {
	if flag != "" {
		return flag, nil
	}
	if token := in.getenv("SUODI_TOKEN"); token != "" {
		return token, nil
	}
	data, err := os.ReadFile(tokenFile)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("no API token: set --token or SUODI_TOKEN, or run this in the folder with ./%s", tokenFile)
	}
	if err != nil {
		return "", fmt.Errorf("API token: %w", err)
	}
	return strings.TrimSpace(string(data)), nil
}

// addCA adds the flag --ca.
func addCA(flags *pflag.FlagSet, ca *string) {
	flags.StringVar(ca, "ca", "", "`file` with the CA certificate to trust: the cluster's (identity/ca.pem in a node's data folder) or your own; default: SUODI_CA, else the CAs that this machine trusts")
}

// trust returns what connections to the control plane trust; nil: the system's authorities.
func (in invocation) trust(ca string) (*tls.Config, error) {
	if ca = cmp.Or(ca, in.getenv("SUODI_CA")); ca == "" {
		return nil, nil
	}
	return identity.TrustFile(ca)
}

// wayOut adds a solution to an error.
func wayOut(err error) error {
	switch {
	case errors.Is(err, client.ErrNotRunning), errors.Is(err, client.ErrNotControlPlane):
		return fmt.Errorf("cannot reach the control plane: %w; start one with `suodi dev`, or specify its address with --api", err)
	case errors.Is(err, bench.ErrNoEdge):
		return fmt.Errorf("%w; start one with `suodi dev` or `suodi-edge`, or specify its address with --edge", err)
	case errors.Is(err, client.ErrUnauthorized):
		return fmt.Errorf("the control plane rejected the token: %w; specify a valid one with --token or SUODI_TOKEN", err)
	}
	return err
}
