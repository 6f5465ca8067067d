# The retry policy of the recorded shop, written as Kubernetes and Istio objects.
apiVersion: apps/v1
kind: Deployment
metadata: { name: stock }
spec:
  replicas: 1
  selector: { matchLabels: { app: stock } }
  template:
    metadata: { labels: { app: stock } }
    spec:
      containers: [{ name: stock, image: stock }]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: { name: stock }
spec:
  hosts: [stock]
  http:
    - route: [{ destination: { host: stock } }]
      retries: { attempts: 2, perTryTimeout: 800ms, retryOn: 5xx, backoff: 200ms }
