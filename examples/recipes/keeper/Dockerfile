# Docker's default seccomp profile blocks the browser's sandbox. Put Playwright's seccomp_profile.json, which allows user
# namespaces (https://playwright.dev/docs/docker), tabraft's archive and links.txt next to this file, and run:
#
#   docker build --tag keeper .
#   docker run --rm --interactive --volume keeper:/data keeper sh -c 'umask 077 && cat > /data/links.txt' < links.txt
#   docker run --detach --name keeper --restart always --stop-timeout 60 --security-opt seccomp=seccomp_profile.json --volume keeper:/data keeper
#
# A replacement container may have a different host name, but remove the old container before you start it.

FROM debian:13-slim
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates nodejs npm chromium-headless-shell chromium-sandbox tini
RUN useradd --create-home keeper && install -d -o keeper -m 700 /data
USER keeper
WORKDIR /home/keeper
COPY --chown=keeper tabraft-*.tgz .
RUN npm install ./tabraft-*.tgz playwright-core
# tini reaps the zombie processes of a crashed browser. The keeper warns if it runs as PID 1.
ENTRYPOINT ["tini", "--"]
CMD ["node_modules/.bin/tabraft", "keep", "--profile", "/data/profile", "--links", "/data/links.txt"]
