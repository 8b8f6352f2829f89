# Kubernetes: a NATS server with JetStream, and workers that grade what a batch sends.
# The image needs Go and grade. Create the password first:
#
#	kubectl create secret generic queue --from-literal=password="$(openssl rand -hex 24)"
#	kubectl apply -f kubernetes-queue.yaml
#	kubectl port-forward service/queue 4222 &
#	QUEUE=nats://grade:PASSWORD@127.0.0.1:4222 grade batch submissions/ roster.csv --course grade.toml --out results/ --queue env:QUEUE
#
# grade.toml must name the lab, as in lab = "raft". For a semester, prefer a course folder
# (../semester.md), and pass it instead of the submissions, the roster and --course.
# To add workers at any time: kubectl scale deployment/grade-worker --replicas=20
apiVersion: v1
kind: Service
metadata:
  name: queue
spec:
  selector: {app: queue}
  ports: [{name: nats, port: 4222}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: queue
spec:
  serviceName: queue
  replicas: 1
  selector: {matchLabels: {app: queue}}
  template:
    metadata:
      labels: {app: queue}
    spec:
      automountServiceAccountToken: false
      containers:
        - name: nats
          image: nats:2.15.2-alpine
          args: ["-js", "-sd", "/data", "--user", "grade", "--pass", "$(PASSWORD)"]
          env:
            - name: PASSWORD
              valueFrom: {secretKeyRef: {name: queue, key: password}}
          ports: [{containerPort: 4222}]
          readinessProbe: {tcpSocket: {port: 4222}}
          resources:
            requests: {cpu: 200m, memory: 256Mi}
            limits: {memory: 1Gi}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: grade-worker
spec:
  replicas: 4
  selector: {matchLabels: {app: grade-worker}}
  template:
    metadata:
      labels: {app: grade-worker}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: grade
          image: registry.example/grade:1 # needs the same versions of grade and Go as the batch
          args: ["batch", "worker", "--queue", "env:QUEUE", "--workers", "2", "--cache", "/scratch/cache"]
          command: ["grade"]
          env:
            - name: PASSWORD
              valueFrom: {secretKeyRef: {name: queue, key: password}}
            - {name: QUEUE, value: "nats://grade:$(PASSWORD)@queue:4222"}
            - {name: TMPDIR, value: /scratch}
            - {name: HOME, value: /scratch}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          resources: # two gradings of at most 2 GiB each, and the worker itself
            requests: {cpu: "2", memory: 1Gi}
            limits: {cpu: "2", memory: 5Gi}
          volumeMounts: [{name: scratch, mountPath: /scratch}]
      volumes:
        - {name: scratch, emptyDir: {sizeLimit: 4Gi}}
---
# Workers can only reach the queue and the cluster's DNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: grade-worker
spec:
  podSelector: {matchLabels: {app: grade-worker}}
  policyTypes: [Ingress, Egress]
  egress:
    - to: [{podSelector: {matchLabels: {app: queue}}}]
      ports: [{port: 4222}]
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
