package metrics

import (
	"reflect"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestEveryMetricIsRegistered(t *testing.T) {
	set := New()
	for field, value := range reflect.ValueOf(*set).Fields() {
		if field.Name != "Registry" && !set.Registry.Unregister(value.Interface().(prometheus.Collector)) {
			t.Errorf("%s is not registered", field.Name)
		}
	}
}
