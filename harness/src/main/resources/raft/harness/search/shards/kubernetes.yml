# Runs each shard (one part of the work) in a pod of its own. If a pod fails, its shard runs again. This file was printed by
#   ./raft @OPTIONS@ --shards @SHARDS@ --on kubernetes --dry-run
@if secrets
# The shards take secret variables from a Secret. Export them, and create it first:
#   @CREATE_SECRET@
@end
# Save it as FILE. Then start the job, wait for it, and merge the results:
#   kubectl apply -f FILE
#   kubectl wait --for=condition=complete --timeout=24h job/raft-@NAME@
#   for pod in $(kubectl get pods -l job-name=raft-@NAME@ --field-selector=status.phase=Succeeded -o name); do
#     kubectl logs "$pod" >"${pod#pod/}.log"
#   done
#   ./raft @COMMAND@ --merge raft-@NAME@-*.log
apiVersion: batch/v1
kind: Job
metadata:
  name: raft-@NAME@
spec:
  completionMode: Indexed
  completions: @SHARDS@
  parallelism: @SHARDS@
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: raft
          image: @IMAGE@
          args: @ARGUMENTS@
@if secrets
          env:
            @SECRETS@
@end
