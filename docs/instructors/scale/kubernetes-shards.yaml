# Kubernetes: an indexed Job with eight pods that grade one share each, and a Job that
# combines them. All pods mount the volume claim "course" (ReadWriteMany), which contains
# grade.toml, submissions/ and tables, such as roster.csv. The image needs Go and grade.
# Every table in that folder is read, and enrolls the people in it, so keep no others there.
# grade.toml must name the lab, as in lab = "raft".
# Keep the folder shards/ between runs, because it has the earlier attempts.
# These Jobs grade a single lab. For a semester, prefer a course folder (../semester.md) and
# kubernetes-queue.yaml.
#
#	kubectl apply -f kubernetes-shards.yaml -l step=share
#	until kubectl get job/grade-share -o jsonpath='{.status.conditions[*].type}' | grep -qE 'Complete|Failed'; do sleep 30; done
#	kubectl apply -f kubernetes-shards.yaml -l step=merge
#	until kubectl get job/grade-merge -o jsonpath='{.status.conditions[*].type}' | grep -qE 'Complete|Failed'; do sleep 5; done
#	kubectl logs job/grade-merge
#
# Merge even if the first Job failed. It also fails if one submission is "not graded".
# To run a lost share again, delete both Jobs and repeat all commands. Nothing is graded twice.
#
#	kubectl delete job grade-share grade-merge
apiVersion: batch/v1
kind: Job
metadata:
  name: grade-share
  labels: {step: share}
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 3 # a lost pod continues where it stopped
  template:
    metadata:
      labels: {app: grade}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: grade
          image: registry.example/grade:1 # all pods need the same version
          workingDir: /course
          command: ["sh", "-euc"]
          args:
            - |
              share=$((JOB_COMPLETION_INDEX + 1))
              mkdir -p shards
              # Pass every table in this folder, except for Excel's lock files.
              set -- submissions/
              for file in ./[!~]*.*; do
                case $file in *.[cC][sS][vV] | *.[tT][sS][vV] | *.[xX][lL][sS] | *.[xX][lL][sS][xX] | *.ods) set -- "$@" "$file" ;; esac
              done
              exec grade batch "$@" --course grade.toml --shard "$share/8" --out "shards/$share" --workers 2 --cache "$TMPDIR/cache"
          env:
            - {name: TMPDIR, value: /scratch}
            - {name: HOME, value: /scratch}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          resources: # two gradings of at most 2 GiB each, and grade itself
            requests: {cpu: "2", memory: 1Gi}
            limits: {cpu: "2", memory: 5Gi}
          volumeMounts:
            - {name: course, mountPath: /course}
            - {name: scratch, mountPath: /scratch}
      volumes:
        - {name: course, persistentVolumeClaim: {claimName: course}}
        - {name: scratch, emptyDir: {sizeLimit: 4Gi}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: grade-merge
  labels: {step: merge}
spec:
  backoffLimit: 2
  podFailurePolicy: # another try can't help if a share is missing (2), or a submission is "not graded" (4)
    rules: [{action: FailJob, onExitCodes: {operator: In, values: [2, 4]}}]
  template:
    metadata:
      labels: {app: grade}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: grade
          image: registry.example/grade:1
          workingDir: /course
          command: ["sh", "-euc"]
          args: ["exec grade batch merge --out results --course grade.toml shards/*"]
          env:
            - {name: TMPDIR, value: /scratch}
            - {name: HOME, value: /scratch}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          resources:
            requests: {cpu: "1", memory: 512Mi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: course, mountPath: /course}
            - {name: scratch, mountPath: /scratch}
      volumes:
        - {name: course, persistentVolumeClaim: {claimName: course}}
        - {name: scratch, emptyDir: {sizeLimit: 1Gi}}
---
# Grading needs no network.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: grade-alone
  labels: {step: share}
spec:
  podSelector: {matchLabels: {app: grade}}
  policyTypes: [Ingress, Egress]
