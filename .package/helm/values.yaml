# The image with both programs, as make package writes it: push it to your registry.
image: suodi:latest
# How short links of the first domain begin; others are added with `suodi domain set`.
baseURL: https://s.example.com
# A Secret with SUODI_TOKEN, SUODI_CLUSTER_SECRET and SUODI_EDGE_CLUSTER_SECRET. Its other keys, such as
# SUODI_BACKUP_KEY, become environment variables of the control nodes.
secret: suodi
# Upgrade even if that takes the quorum or the last ready edge, because other pods are down.
allowDowntime: false

control:
  # More settings: `suodi serve --help` lists them.
  args: []
  disk: 10Gi
  resources: {requests: {cpu: 500m, memory: 1Gi}}
  service: {type: ClusterIP}   # of the console and the API
  # A ServiceAccount of yours, whose web identity may write the backups.
  serviceAccount: ""

edges:
  count: 2
  # More settings: `suodi-edge --help` lists them.
  args: []
  disk: 10Gi
  resources: {requests: {cpu: "1", memory: 512Mi}}
  # Local preserves visitors' addresses, which countries and limits per address depend on.
  service: {type: LoadBalancer, externalTrafficPolicy: Local}
