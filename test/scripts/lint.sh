#!/bin/sh
# Lints the workflows, and every shell and Python file that exempt.txt does not list.
set -eu
cd -- "$(dirname -- "$0")/../.."

linters=$PWD/node_modules/.linters
cmp -s test/scripts/environment.yml "$linters/environment.yml" || {
  echo "the linters are missing or outdated: install micromamba, then run sh test/set-up.sh all" >&2
  exit 1
}
PATH=$linters/bin:$PATH

# All text files that git does not ignore, committed or not.
files=$(git -c core.quotePath=false grep --no-index --exclude-standard -Il '' | grep -vxFf test/scripts/exempt.txt)

# lint EXTENSION INTERPRETER COMMAND...: runs the command on the files whose name or #! line matches.
lint() {
  name="[.]$1\$" shebang="^#!.*[/ ]$2( |\$)"
  shift 2
  printf '%s\n' "$files" |
    awk -v name="$name" -v shebang="$shebang" '{ getline first <$0; close($0) } $0 ~ name || first ~ shebang' |
    xargs -d '\n' "$@"
}

status=0
lint '(ba)?sh' '(ba|da)?sh' shellcheck --source-path=SCRIPTDIR --external-sources || status=1
# No folder of this repository is a Python package, not even model/.
lint py 'python[0-9.]*' ruff check --isolated --config 'src = []' --no-cache --quiet || status=1
actionlint .github/workflows/*.yml || status=1
exit "$status"
