using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>
/// Goal: a real Prometheus that finds its targets as kube-prometheus does gets the inputs of the usual alerts and
/// dashboards, with values that follow what pods really do.
/// </summary>
internal sealed class KubernetesMetricsTests : PageFixture
{
    /// <summary>An import lasts until <c>keelson setup</c> has said what it is waiting for.</summary>
    private const string PatientCtr = """
        #!/bin/sh
        until grep -q 'waiting for the import of /.*/box.tar' OUTPUT; do sleep 0.1; done
        exec /usr/bin/ctr "$@"
        """;

    private const string Pod = """
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: small}
        spec:
          accessModes: [ReadWriteOnce]
          capacity: {storage: 10Mi}
          local: {path: /var/small}
          nodeAffinity:
            required: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [m1]}]}]}
        ---
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: data}
        spec: {accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 10Mi}}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: busy}
        spec:
          terminationGracePeriodSeconds: 0
          volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
          containers:
          - name: main
            image: localhost/box:1
            command: [sh, -c, "httpd; head -c 10000k /dev/zero >/data/file; while true; do :; done"]
            resources: {limits: {cpu: 50m, memory: 64Mi}}
            readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
            volumeMounts: [{name: data, mountPath: /data}]
        """;

    private const string Main = "{pod=\"busy\",container=\"main\",image!=\"\"}";

    private static readonly string[] Queries =
    [
        "count(up == 1) == 10 and count(up) == 10",
        "count(count by (job) (kubernetes_build_info{minor=\"36\"})) == 4",
        $"increase(container_cpu_cfs_throttled_periods_total{Main}[1m])"
            + $" / increase(container_cpu_cfs_periods_total{Main}[1m]) > 0.25",
        $"rate(container_cpu_usage_seconds_total{Main}[5s]) > 0.01 < 0.1",
        $"container_memory_working_set_bytes{Main} > 10e6 < 64e6",
        "container_network_receive_packets_total{pod=\"busy\",interface=\"eth0\"} > 0",
        "kubelet_volume_stats_available_bytes{persistentvolumeclaim=\"data\"}"
            + " / kubelet_volume_stats_capacity_bytes < 0.03",
        "prober_probe_total{pod=\"busy\",probe_type=\"Readiness\",result=\"successful\"} > 1",
        "kubelet_running_pods == 1 and kubelet_pod_start_duration_seconds_count == 1",
        "kubelet_runtime_operations_total{operation_type=\"start_container\"} == 1",
        "scheduler_pod_scheduling_sli_duration_seconds_count{job=\"kube-scheduler\"} == 1",
        "rest_client_requests_total{job=\"kube-scheduler\",method=\"POST\",code=\"201\"} > 0",
        "workqueue_adds_total{job=\"kube-controller-manager\",name=\"persistent-volume-binder\"} > 0",
        "workqueue_queue_duration_seconds_count{job=\"apiserver\",name=\"crd_finalizer\"} > 0",
        "sum(workqueue_depth) == 0",
        "apiserver_request_sli_duration_seconds_bucket{resource=\"pods\",verb=\"POST\",le=\"60\"} > 0",
        "apiserver_client_certificate_expiration_seconds_count > 0",
        "aggregator_unavailable_apiservice{name=\"v1.apps\"} == 0",
        "kubernetes_healthcheck{name=\"etcd\",type=\"readyz\"} == 1",
    ];

    [Test]
    public void Prometheus_SeesAllComponents_AThrottledContainer_AndAFullVolume()
    {
        if (!File.Exists("/usr/bin/busybox") || !File.Exists("/usr/bin/containerd"))
        {
            Assert.Ignore("needs containerd and busybox-static");
        }

        PageMachine machine = Boot(runsPods: true);
        machine.Profile = ["export KUBECONFIG=/var/lib/keelson/admin.kubeconfig"];
        TestImage.Write(machine.PathOf("pause.tar"), "registry.k8s.io/pause:3.10", "/bin/sleep", "1000000");
        TestImage.Write(machine.PathOf("box.tar"), "localhost/box:1", "/bin/sh");
        machine.Write("pod.yaml", Pod);
        machine.Write("prometheus.yml", Configure());
        machine.Write("ctr", PatientCtr);
        // The other tests of `keelson setup` have the system's containerd.
        string peers = Path.GetDirectoryName(Path.GetDirectoryName(PeerPrograms.Etcdctl))!;
        machine.Run(
            $"cp {peers}/containerd-forky/usr/bin/* /usr/bin && sed -i \"s,OUTPUT,$PWD/setup.out,\" ctr",
            "install ctr /usr/local/bin",
            "mkdir images /var/small && mv *.tar images && mount -t tmpfs -o size=10m none /var/small",
            "keelson setup --component-metrics --images-dir images --metrics-bind-address 127.0.0.1:10249"
                + " | tee setup.out",
            "kubectl get nodes -o wide | grep containerd://2",
            "test -S /run/keelson/containerd/nri.sock -a ! -e /run/nri/nri.sock",
            "kubectl create serviceaccount prometheus && kubectl create token prometheus >token",
            "kubectl create clusterrolebinding prometheus --clusterrole system:monitoring"
                + " --serviceaccount default:prometheus",
            "kubectl create -f pod.yaml");
        machine.Start("prometheus --config.file prometheus.yml --storage.tsdb.path metrics");

        foreach (string query in Queries)
        {
            ProcessResult result = machine.Try(
                $"until promtool query instant http://localhost:9090 '{query}' | grep '=>'; do sleep 0.5; done");
            Assert.That(result.ExitCode, Is.Zero, query);
        }

        machine.Run("kubectl label pod busy app=busy", "kubectl expose pod busy --port 80");
        machine.Await("curl -s localhost:10249/metrics | grep 'network_programming_duration_seconds_count [1-9]'");
        machine.Run("curl -s localhost:10249/metrics | grep '^rest_client_requests_total'");

        const string Status = "curl -ks -o /dev/null -w '%{http_code} ' https://10.0.0.1:10259";
        Assert.That(
            machine.Run($"{Status}/metrics", $"{Status}/api -H \"Authorization: Bearer $(<token)\""),
            Does.Match("40[13] 404"));
        machine.Run("keelson uninstall");
    }

    private static string Configure() => "global: {scrape_interval: 1s}\nscrape_configs:\n" + string.Concat(
        from target in (string[])
        [
            "apiserver /metrics", "apiserver /metrics/slis", "kube-scheduler /metrics", "kube-scheduler /metrics/slis",
            "kube-controller-manager /metrics", "kube-controller-manager /metrics/slis", "kubelet /metrics",
            "kubelet /metrics/cadvisor", "kubelet /metrics/probes", "kubelet /metrics/slis",
        ]
        let job = target.Split(' ')[0]
        select $$"""
            - job_name: {{target}}
              metrics_path: {{target.Split(' ')[1]}}
              scheme: https
              tls_config: {ca_file: /var/lib/keelson/pki/serving-ca.crt}
              authorization: {credentials_file: token}
              kubernetes_sd_configs:
              - role: {{(job == "kubelet" ? "node" : "endpointslice")}}
                kubeconfig_file: /var/lib/keelson/admin.kubeconfig
              relabel_configs:
              - {{FilterOf(job)}}
              - {target_label: job, replacement: {{job}}}
              - {target_label: metrics_path, source_labels: [__metrics_path__]}

            """);

    private static string FilterOf(string job) => job switch
    {
        "kubelet" => "{action: keep, source_labels: [__meta_kubernetes_node_name], regex: m1}",
        "apiserver" => "{action: keep, source_labels: [__meta_kubernetes_service_label_component], regex: apiserver}",
        _ => "{action: keep, source_labels: [__meta_kubernetes_service_label_app_kubernetes_io_name, "
            + $"__meta_kubernetes_endpointslice_port_name], regex: {job};https-metrics}}",
    };
}
