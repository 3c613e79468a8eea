package dtr

// Roles returns the entry points of this package's containers, by the first argument of the program.
func Roles() map[string]func(args []string) int {
	roles := map[string]func([]string) int{"dtr": Bootstrap}
	for _, component := range components {
		roles["dtr-"+component] = Idle
	}
	roles["dtr-rethinkdb"], roles["dtr-nginx"], roles["dtr-registry"] = Rethink, Nginx, Registry
	return roles
}
