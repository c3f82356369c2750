apiVersion: v2
name: suodi
description: Short links that arrive. Three control nodes and a set of edges.
type: application
# The chart that make package writes to dist/ has the version of the programs here.
version: 0.0.0
appVersion: 0.0.0
