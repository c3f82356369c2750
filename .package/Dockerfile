# A container with both programs, which runs as an unprivileged user:
#
#   docker build -f .package/Dockerfile -t suodi .
#
# It runs `suodi up` by default; see compose.yaml beside this file.
FROM golang:1.26-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends nodejs npm
WORKDIR /src
COPY . .
RUN make build worker && mkdir -p /root-of/usr/bin /root-of/usr/share/suodi /root-of/etc/suodi /root-of/var/lib/suodi /root-of/tmp \
    && cp bin/suodi bin/suodi-edge /root-of/usr/bin/ \
    && cp bin/suodi-edge.wasm /root-of/usr/share/suodi/ \
    && mkdir -p /root-of/usr/share/doc/suodi \
    && .package/notices ./control/cmd/suodi ./edge/cmd/suodi-edge >/root-of/usr/share/doc/suodi/THIRD-PARTY-NOTICES

FROM scratch
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build --chown=10001:10001 /root-of/ /
USER 10001:10001
WORKDIR /var/lib/suodi
VOLUME /var/lib/suodi
EXPOSE 8080
HEALTHCHECK CMD ["/usr/bin/suodi-edge", "--check-ready", "--config", "/var/lib/suodi/edge.yaml"]
ENTRYPOINT ["/usr/bin/suodi"]
CMD ["up", "--data", "/var/lib/suodi", "--listen", ":8080"]
