module sweep-traffic

go 1.27.0
