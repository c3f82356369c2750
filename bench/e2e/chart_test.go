package e2e_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"
)

const chartFolder = "../../.package/helm"

func helmProgram() string {
	if _, err := exec.LookPath("helm"); err != nil {
		return "../../.tools/helm/bin/helm" // make deps puts it there
	}
	return "helm"
}

// kubernetes is an API server with the chart's two sets. Each has a letter for each pod: r is ready, d is down,
// t is ready but terminating, and m is missing.
type kubernetes map[string]string

func (k kubernetes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	object := k.objectAt(r.URL.Path)
	w.Header().Set("Content-Type", "application/json")
	if object == nil {
		w.WriteHeader(http.StatusNotFound)
		object = fields{"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "NotFound", "code": 404}
	}
	_ = json.NewEncoder(w).Encode(object) // the client notices
}

func (k kubernetes) objectAt(address string) fields {
	resources := func(version string, kinds ...string) fields {
		var list []fields
		for _, kind := range kinds {
			list = append(list, fields{"name": strings.ToLower(kind) + "s", "kind": kind, "namespaced": true})
		}
		return fields{"kind": "APIResourceList", "groupVersion": version, "resources": list}
	}
	group := func(name string) fields {
		return fields{"name": name, "versions": []fields{{"groupVersion": name + "/v1", "version": "v1"}}}
	}
	folder, name := path.Split(address)
	switch {
	case address == "/version":
		return fields{"major": "1", "minor": "34", "gitVersion": "v1.34.0"}
	case address == "/api":
		return fields{"kind": "APIVersions", "versions": []string{"v1"}}
	case address == "/apis":
		return fields{"kind": "APIGroupList", "groups": []fields{group("apps"), group("policy")}}
	case address == "/api/v1":
		return resources("v1", "Pod", "Service")
	case address == "/apis/apps/v1":
		return resources("apps/v1", "StatefulSet")
	case address == "/apis/policy/v1":
		return resources("policy/v1", "PodDisruptionBudget")
	case strings.HasSuffix(folder, "/statefulsets/"):
		return fields{"kind": "StatefulSet", "apiVersion": "apps/v1", "spec": fields{"replicas": len(k[name])}}
	case strings.HasSuffix(folder, "/pods/"):
		return k.pod(name)
	}
	return nil
}

func (k kubernetes) pod(name string) fields {
	set, number := name[:len(name)-len("-0")], name[len(name)-1]-'0'
	metadata, ready := fields{"name": name}, "True"
	switch k[set][number] {
	case 'm':
		return nil
	case 'd':
		ready = "False"
	case 't':
		metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z"
	}
	conditions := []fields{{"type": "Ready", "status": ready}, {"type": "PodScheduled", "status": "True"}}
	return fields{"kind": "Pod", "apiVersion": "v1", "metadata": metadata, "status": fields{"conditions": conditions}}
}

// upgrade has Helm prepare an upgrade, and returns what it says if it refuses.
func (k kubernetes) upgrade(t *testing.T, settings string) (refusal string) {
	t.Helper()
	server := httptest.NewServer(k)
	defer server.Close()
	dir := t.TempDir()
	config := filepath.Join(dir, "config")
	must(t, os.WriteFile(config, fmt.Appendf(nil, `{apiVersion: v1, kind: Config, current-context: test,
  clusters: [{name: test, cluster: {server: %q}}], contexts: [{name: test, context: {cluster: test}}]}`,
		server.URL), 0o600))
	helm := exec.CommandContext(t.Context(), helmProgram(), "template", "suodi", chartFolder, "--is-upgrade",
		"--dry-run=server", "--disable-openapi-validation", "--kubeconfig", config, "--set", settings)
	helm.Env = []string{"HOME=" + dir}
	said, err := helm.CombinedOutput()
	if err == nil {
		return ""
	}
	return fmt.Sprintf("%v: %s", err, said)
}

// Kubernetes replaces pods from the highest down, whether or not those below are ready.
func TestClusterChartUpgrade(t *testing.T) {
	t.Parallel()
	const two = "edges.count=2"
	for _, test := range []struct{ control, edges, settings, refusal string }{
		{"rrr", "rr", two, ""},
		{"rrr", "dr", two, "the last ready edge, because these pods are not ready: suodi-edge-0."},
		{"rrr", "mr", two, "the last ready edge"},
		{"rrr", "tr", two, "the last ready edge"},
		{"rrr", "dr", "allowDowntime=true", ""},
		{"rrr", "drr", "edges.count=3", ""},
		{"rrr", "drr", two, "the last ready edge"},
		{"rrr", "rr", "edges.count=5", ""},
		{"drr", "rr", two, "the quorum, because these pods are not ready: suodi-control-0."},
		{"rdr", "rr", two, "the quorum"},
		{"rrd", "rd", two, ""}, // A bad image has stopped the last upgrade, and this one mends it.
		{"ddd", "dd", two, ""},
	} {
		got := kubernetes{"suodi-control": test.control, "suodi-edge": test.edges}.upgrade(t, test.settings)
		if (got == "") != (test.refusal == "") || !strings.Contains(got, test.refusal) {
			t.Errorf("%+v: %s", test, got)
		}
	}
}

// statefulSet is what the tests read of one.
type statefulSet struct {
	Kind     string
	Metadata struct{ Name string }
	Spec     struct {
		ServiceName string `yaml:"serviceName"`
		Policy      string `yaml:"podManagementPolicy"`
		Selector    any
		Claims      any `yaml:"volumeClaimTemplates"`
		Template    struct {
			Spec struct {
				Grace      int `yaml:"terminationGracePeriodSeconds"`
				Containers []struct {
					Args      []string
					Lifecycle struct {
						PreStop struct{ Sleep struct{ Seconds int } } `yaml:"preStop"`
					}
				}
			}
		}
	}
}

// renderSets returns the chart's stateful sets by their names.
func renderSets(t *testing.T, flags ...string) map[string]statefulSet {
	t.Helper()
	args := append([]string{"template", "suodi", chartFolder}, flags...)
	rendered, err := exec.CommandContext(t.Context(), helmProgram(), args...).Output()
	must(t, err)
	sets := map[string]statefulSet{}
	for all := yaml.NewDecoder(bytes.NewReader(rendered)); ; {
		var object statefulSet
		err := all.Decode(&object)
		if errors.Is(err, io.EOF) {
			return sets
		}
		must(t, err)
		if object.Kind == "StatefulSet" {
			sets[object.Metadata.Name] = object
		}
	}
}

// Kubernetes refuses an upgrade that changes one of these fields, so they stay as they were released.
func TestClusterChartKeepsFixedFields(t *testing.T) {
	t.Parallel()
	sets := renderSets(t)
	for _, role := range []string{"control", "edge"} {
		spec := sets["suodi-"+role].Spec
		got, err := json.Marshal([]any{spec.ServiceName, spec.Policy, spec.Selector, spec.Claims})
		must(t, err)
		want := fmt.Sprintf(`["suodi-%s","Parallel",{"matchLabels":{"app.kubernetes.io/component":%[1]q,`+
			`"app.kubernetes.io/instance":"suodi","app.kubernetes.io/name":"suodi"}},[{"metadata":{"name":"data"},`+
			`"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"10Gi"}}}}]]`, role)
		if string(got) != want {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
}

// An edge serves until a balancer has seen three checks fail, ten seconds apart, and is not killed before it has ended.
func TestClusterChartDrains(t *testing.T) {
	t.Parallel()
	const noticed, lastRequests = 30 * time.Second, 15 * time.Second
	for _, version := range []string{"1.29.0", "1.30.0-eks-1"} {
		pod := renderSets(t, "--kube-version", version)["suodi-edge"].Spec.Template.Spec
		serves := time.Duration(pod.Containers[0].Lifecycle.PreStop.Sleep.Seconds) * time.Second
		if (serves > 0) != (version != "1.29.0") {
			t.Errorf("Kubernetes %s is asked to wait for %s", version, serves)
		}
		for _, arg := range pod.Containers[0].Args {
			if text, found := strings.CutPrefix(arg, "--drain-delay="); found {
				delay, err := time.ParseDuration(text)
				must(t, err)
				serves += delay
			}
		}
		if serves <= noticed || serves+lastRequests >= time.Duration(pod.Grace)*time.Second {
			t.Errorf("with Kubernetes %s an edge serves for %s, and has %d s", version, serves, pod.Grace)
		}
	}
}
