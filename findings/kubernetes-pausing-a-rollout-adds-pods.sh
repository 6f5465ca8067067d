#!/usr/bin/env bash
# In Kubernetes 1.34.3, pausing a rolling update can add pods of the new version, beyond the Deployment's `replicas`.
#
# The guess was that a pause freezes both ReplicaSets. A Deployment with 3 replicas, `maxSurge: 3` and
# `maxUnavailable: 2` is stuck at 1 old and 3 new pods, because no new pod becomes ready. Once it is paused, the
# controller scales it proportionally to `replicas` plus `maxSurge`, although `replicas` has not changed. The largest
# ReplicaSet gets the difference, so the broken version grows to 5 pods. Resuming shrinks it to 3 again.
# No scheduler or kubelet runs, so all pods stay pending.
set -euo pipefail

folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; sleep 1; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16 openssl >/dev/null
PATH="$folder/env/bin:$PATH"
export KUBECONFIG="$folder/kubeconfig"

token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens.csv
openssl genrsa -out signing.key 2048 2>/dev/null
etcd --listen-client-urls http://127.0.0.1:23791 --advertise-client-urls http://127.0.0.1:23791 \
  --listen-peer-urls http://127.0.0.1:23801 >etcd.log 2>&1 &
kube-apiserver --etcd-servers http://127.0.0.1:23791 --cert-dir certs --bind-address 127.0.0.1 --secure-port 26443 \
  --advertise-address 192.0.2.1 --endpoint-reconciler-type none --token-auth-file tokens.csv \
  --service-account-key-file signing.key --service-account-signing-key-file signing.key --service-account-issuer test \
  --service-cluster-ip-range 10.0.0.0/24 --disable-admission-plugins ServiceAccount >api.log 2>&1 &
{
  kubectl config set-cluster test --server https://127.0.0.1:26443 --certificate-authority "$folder/certs/apiserver.crt" \
    --tls-server-name kubernetes
  kubectl config set-credentials admin --token "$token"
  kubectl config set-context test --cluster test --user admin
  kubectl config use-context test
} >/dev/null
for _ in $(seq 120); do kubectl get namespace default >/dev/null 2>&1 && break || sleep 1; done
kube-controller-manager --kubeconfig "$KUBECONFIG" --controllers deployment,replicaset --leader-elect=false \
  --secure-port 0 >manager.log 2>&1 &

sizes() {
  sleep 8
  kubectl get replicasets --sort-by '.spec.template.spec.containers[0].image' \
    --output 'jsonpath={range .items[*]}{.spec.template.spec.containers[0].image}={.spec.replicas} {end}' | xargs
}
{
  kubectl create deployment shop --image v1 --replicas 3
  kubectl patch deployment shop --patch '{"spec":{"strategy":{"rollingUpdate":{"maxSurge":3,"maxUnavailable":2}}}}'
  kubectl wait deployment/shop --for 'jsonpath={.status.replicas}=3' --timeout 60s
  kubectl set image deployment/shop '*=v2'
} >/dev/null
stuck=$(sizes)
kubectl rollout pause deployment/shop >/dev/null
paused=$(sizes)
kubectl rollout resume deployment/shop >/dev/null
resumed=$(sizes)

echo "Kubernetes 1.34.3, replicas: 3"
printf '  stuck:   %s\n  paused:  %s\n  resumed: %s\n' "$stuck" "$paused" "$resumed"
if [ "$stuck, $paused, $resumed" != "v1=1 v2=3, v1=1 v2=5, v1=1 v2=3" ]; then
  echo "This has changed: the recorded pause grew v2 from 3 to 5 pods"
  exit 1
fi
# Observed output:
# Kubernetes 1.34.3, replicas: 3
#   stuck:   v1=1 v2=3
#   paused:  v1=1 v2=5
#   resumed: v1=1 v2=3
