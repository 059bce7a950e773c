// Queries ClickHouse with the options that Grafana's official plugin uses for HTTP.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"os"
	"reflect"
	"strings"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
)

func main() {
	db := clickhouse.OpenDB(&clickhouse.Options{
		Addr:        []string{strings.TrimPrefix(os.Args[1], "http://")},
		Protocol:    clickhouse.HTTP,
		Compression: &clickhouse.Compression{Method: clickhouse.CompressionGZIP},
	})
	for _, query := range os.Args[2:] {
		printRows(db, query)
	}
}

func printRows(db *sql.DB, query string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	rows, err := db.QueryContext(ctx, query)
	check(err)
	columns, err := rows.ColumnTypes()
	check(err)
	cells := make([]any, len(columns))
	for index, column := range columns {
		fmt.Printf("%q %s, ", column.Name(), column.DatabaseTypeName())
		cells[index] = new(any)
	}
	for rows.Next() {
		check(rows.Scan(cells...))
		for _, cell := range cells {
			fmt.Print(describe(reflect.ValueOf(cell)), " ")
		}
	}
	check(rows.Err())
	fmt.Println(".")
}

// Follows the pointers of nullable values, also within arrays and tuples.
func describe(value reflect.Value) string {
	switch value.Kind() {
	case reflect.Invalid:
		return "NULL"
	case reflect.Pointer, reflect.Interface:
		return describe(value.Elem())
	case reflect.Slice:
		elements := make([]string, value.Len())
		for index := range elements {
			elements[index] = describe(value.Index(index))
		}
		return fmt.Sprint(elements)
	default:
		return fmt.Sprintf("%q", fmt.Sprint(value.Interface()))
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
