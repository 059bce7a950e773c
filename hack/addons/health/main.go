// Command health reads one Kubernetes object as JSON from standard input, and prints its health as GitOps tools see it:
// Flux through kstatus, and Argo CD through the check in the file that the argument names. That file has the data of
// the ConfigMap argocd-cm.
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"path"

	lua "github.com/yuin/gopher-lua"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/yaml"
)

func main() {
	object := &unstructured.Unstructured{}
	check(object.UnmarshalJSON(must(io.ReadAll(os.Stdin))))
	flux := must(status.Compute(object))
	argo := must(runCheck(must(findCheck(os.Args[1], object)), object))
	fmt.Printf("Flux: %s (%s)\n", flux.Status, flux.Message)
	fmt.Printf("Argo CD: %s (%s)\n", argo.RawGetString("status"), lua.LVAsString(argo.RawGetString("message")))
}

func findCheck(file string, object *unstructured.Unstructured) (string, error) {
	var data map[string]string
	check(yaml.Unmarshal(must(os.ReadFile(file)), &data))
	var customizations map[string]map[string]string
	check(yaml.Unmarshal([]byte(data["resource.customizations"]), &customizations))
	kind := object.GroupVersionKind().Group + "/" + object.GetKind()
	for pattern, customization := range customizations {
		if must(path.Match(pattern, kind)) {
			return customization["health.lua"], nil
		}
	}
	return "", fmt.Errorf("%s has no health check for %s", file, kind)
}

// runCheck uses Argo CD's interpreter. By default, Argo CD does not give scripts the string library.
func runCheck(script string, object *unstructured.Unstructured) (*lua.LTable, error) {
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	lua.OpenBase(state)
	lua.OpenTable(state)
	state.SetGlobal("obj", toLua(state, object.Object))
	if err := state.DoString(script); err != nil {
		return nil, err
	}
	return state.CheckTable(-1), nil
}

func toLua(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch value := value.(type) {
	case map[string]any:
		for key, item := range value {
			table.RawSetString(key, toLua(state, item))
		}
		return table
	case []any:
		for _, item := range value {
			table.Append(toLua(state, item))
		}
		return table
	case string:
		return lua.LString(value)
	case bool:
		return lua.LBool(value)
	case int64:
		return lua.LNumber(value)
	case float64:
		return lua.LNumber(value)
	}
	return lua.LNil
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
