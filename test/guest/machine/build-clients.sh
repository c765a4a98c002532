#!/bin/bash
# build-clients.sh FOLDER installs the programs that reach the guest from outside. Debian 12 has no Compose v2.
set -euo pipefail
micromamba create --yes --quiet --prefix "$1/env" --channel conda-forge docker-cli docker-compose
