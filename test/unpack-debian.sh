#!/bin/sh
# unpack-debian.sh RELEASE FOLDER PACKAGE...: makes FOLDER with the files of these packages of a release of Debian.
# They come from the mirror that apt uses here, with package lists of their own: the machine's apt stays as it is.
set -eu
release=$1 folder=$(realpath -m "$2")
shift 2
# shellcheck disable=SC2016 # apt expands it.
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -m 1 '/debian/$') ||
  { echo "apt has no mirror of Debian on this machine" >&2; exit 1; }

work=$folder.$$
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial"
cd "$work"
chown _apt .
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $release main contrib non-free" >sources.list
own_apt() {
  apt-get -qq -o Dir::Etc::sourcelist="$work/sources.list" -o Dir::Etc::sourceparts=- \
    -o Dir::State::lists="$work/lists" -o Dir::State::status=/dev/null -o Dir::Cache="$work" "$@"
}
own_apt update
own_apt download "$@"
for package in *.deb; do dpkg -x "$package" files; done
mv -T files "$folder"
