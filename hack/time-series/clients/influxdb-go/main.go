// Prints the records of each Flux query on one line.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	influxdb2 "github.com/influxdata/influxdb-client-go/v2"
)

func main() {
	api := influxdb2.NewClient(os.Args[1], "lab:lab").QueryAPI("lab")
	for _, query := range os.Args[2:] {
		result, err := api.Query(context.Background(), query)
		if err != nil {
			log.Fatal(err)
		}
		var records []map[string]any
		for result.Next() {
			records = append(records, result.Record().Values())
		}
		if result.Err() != nil {
			log.Fatal(result.Err())
		}
		fmt.Printf("%#v\n", records)
	}
}
