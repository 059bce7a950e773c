module sweep-traffic

go 1.24
