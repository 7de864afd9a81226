# Container image for Greenwave. compose.yaml uses the image to run a lamp driver and a node.
# The build directory must contain this file and the tarball created by `npm pack` in a clone.
FROM node:26-slim
COPY greenwave-*.tgz /tmp/
RUN npm install -g /tmp/greenwave-*.tgz && rm /tmp/greenwave-*.tgz \
  && mkdir -p /run/greenwave /var/lib/greenwave \
  && chown node: /run/greenwave /var/lib/greenwave \
  && chmod 700 /run/greenwave
ENV TMPDIR=/run/greenwave
# Revocations, and the key that a board generates when it migrates, must be stored in a volume.
ENV STATE_DIRECTORY=/var/lib/greenwave
USER node
ENTRYPOINT ["greenwave"]
