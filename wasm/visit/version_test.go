package visit_test

import (
	"slices"
	"strings"
	"testing"

	"suodi/wasm/abi"
	"suodi/wasm/visit"
	"suodi/wasm/visit/samples"
)

func TestFullVersions(t *testing.T) {
	t.Parallel()
	classifier, err := visit.NewClassifier(visit.Config{})
	if err != nil {
		t.Fatal(err)
	}
	const iPhone = "Mozilla/5.0 (iPhone; CPU iPhone OS 16_3_1 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) "
	const android = "Mozilla/5.0 (Linux; Android 13; Pixel 7) AppleWebKit/537.36 (KHTML, like Gecko) "
	for agent, want := range map[string]string{
		iPhone + "Mobile/15E148 MicroMessenger/8.0.49(0x18003137) NetType/WIFI": "8.0.49|16.3.1||WebView",
		iPhone + "Mobile/15E148 wxwork/4.1.30 MicroMessenger/7.0.1":             "4.1.30|16.3.1||WebView",
		iPhone + "Mobile/15E148 aweme_270100 app_version/27.1.0":                "27.1.0|16.3.1||WebView",
		iPhone + "GSA/440.2.984637025 Mobile/15E148 Safari/604.1":               "440.2.984637025|16.3.1|440.2.984637025|Google",
		iPhone + "Version/16.3 Mobile/15E148 Safari/604.1":                      "|16.3.1|16.3|Safari",
		iPhone + "CriOS/90.0.4430.78 Mobile/15E148 Safari/604.1":                "|16.3.1|90.0.4430|Chrome",
		android + "Chrome/90.0.4430.91 Mobile Safari/537.36":                    "|13|90.0.4430|Chrome",
		"curl/8.5.0": "|||Other",
	} {
		var v abi.Visit
		classifier.Classify(&visit.Evidence{UserAgent: []byte(agent)}, abi.FactFullVersions, &v)
		got := []string{string(v.AppVersion), string(v.OSVersion), string(v.BrowserVersion), string(v.BrowserFamily)}
		if strings.Join(got, "|") != want {
			t.Errorf("%s: %q, want %s", agent, got, want)
		}
	}
	var without []string
	for _, agent := range samples.All() {
		var v abi.Visit
		classifier.Classify(&visit.Evidence{UserAgent: []byte(agent.UserAgent)}, abi.FactFullVersions, &v)
		if app, _ := visit.Shipped().ByNumber(v.App); app.Kind == visit.App && v.AppVersion == nil {
			without = append(without, agent.Name)
		}
	}
	t.Logf("apps without a version: %v", without)
	for _, name := range without {
		if slices.Contains(
			[]string{"wechat", "qq", "alipay", "dingtalk", "instagram"},
			strings.TrimSuffix(strings.TrimSuffix(name, "-ios"), "-android"),
		) {
			t.Errorf("%s has no version", name)
		}
	}
}

// An AI agent is a robot, whatever browser it names, and stays the crawler that it was.
func TestAIAgents(t *testing.T) {
	t.Parallel()
	const chrome = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/132.0.0.0 Safari/537.36 "
	for name, want := range map[string][2]string{
		"GPTBot/1.2":             {"gptbot", visit.AITraining},
		"OAI-SearchBot/1.0":      {"gptbot", visit.AISearch},
		"ChatGPT-User/1.0":       {"gptbot", visit.AIAssistant},
		"meta-externalagent/1.1": {"facebookbot", visit.AITraining},
		"Manus-User/1.0":         {visit.OtherBot, visit.AIAssistant},
	} {
		platform, all := visit.Shipped().Judge(chrome + name)
		purposes := slices.DeleteFunc(slices.Clone(all), func(id string) bool { return !strings.HasPrefix(id, "ai-") })
		if platform != want[0] || !slices.Equal(purposes, want[1:]) || !slices.Contains(all, visit.Bot) {
			t.Errorf("%s: %s of %v, want %v", name, platform, all, want)
		}
	}
}
