package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestServiceUnits(t *testing.T) {
	t.Parallel()
	packaged := func(name string) string { return readFile(t, "../../packaging/"+name) }
	setting := func(text, name string) string {
		match := regexp.MustCompile(`(?m)^` + name + `=(.*)$`).FindStringSubmatch(text)
		if match == nil {
			t.Fatalf("%s is not set", name)
		}
		return strings.Trim(match[1], `"`)
	}
	_, sandbox, _ := strings.Cut(packaged("milepost.service"), "\nNoNewPrivileges=yes")

	for _, server := range []string{"desk", "web", "monitor"} {
		name := "milepost-" + server
		unit := packaged(name + ".service")
		if setting(unit, "User") != name || !strings.Contains(packaged("milepost.sysusers"), "\nu "+name+" ") {
			t.Errorf("%s does not run as its own user", name)
		}
		if !strings.HasSuffix(strings.ReplaceAll(unit, "=CAP_NET_BIND_SERVICE", "="), "\nNoNewPrivileges=yes"+sandbox) {
			t.Errorf("the sandbox of %s differs from the node's", name)
		}
		command := strings.Replace(setting(unit, "ExecStart"), "$OPTIONS", setting(packaged(server+".env"), "OPTIONS"), 1)
		if _, err := reorder(newApp(nil, nil, nil), strings.Fields(command)); err != nil {
			t.Errorf("%s: %v", command, err)
		}
	}
}
