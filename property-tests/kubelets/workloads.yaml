# Pods of web and agent need 60 s to get ready. /var/lib/agent/broken on a node breaks its agent, and legacy has always been broken.
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: main
          image: localhost/box:1
          command: [sh, -c, sleep 60 && httpd -f -p 8080]
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 5 }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent }
spec:
  selector: { matchLabels: { app: agent } }
  template:
    metadata: { labels: { app: agent } }
    spec:
      containers:
        - name: main
          image: localhost/box:1
          command: [sh, -c, test ! -e /host/broken && sleep 60 && httpd -f -p 8080]
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 5 }
          volumeMounts: [{ name: host, mountPath: /host }]
      volumes: [{ name: host, hostPath: { path: /var/lib/agent, type: DirectoryOrCreate } }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: legacy }
spec:
  selector: { matchLabels: { app: legacy } }
  template:
    metadata: { labels: { app: legacy } }
    spec:
      containers:
        - name: main
          image: localhost/box:1
          readinessProbe: { tcpSocket: { port: 8080 } }
