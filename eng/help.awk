# Prints the Makefile's help from its comments: "##@ group", "target: ## description" and "## variables".
BEGIN { FS = ":.*## "; print "Usage: make TARGET [VARIABLE=value ...]" }
/^##@ / { printf "\n%s:\n", substr($0, 5) }
/^[a-z-]+:.*## / { printf "  %-19s%s\n", $1, $2 }
/^## / { printf "%23s%s\n", "", substr($0, 4) }
