namespace Keelson.Compatibility.Manual;

/// <summary>
/// The ways come from public bug reports and from operators' mistakes. Models wrote them down before they had read the
/// diagnosis, which was then improved until it found them.
/// </summary>
internal sealed partial class BrokenClusterTests
{
    private const string Pods = "10.244.0.0/16";
    private const string Cut = "FAULT +pod network +pods cannot connect between";
    private const string UnitFile = "/etc/systemd/system/keelson.service";
    private const string RuntimeFile = "/var/lib/keelson/containerd/config.toml";
    private const string TokenKey = "/var/lib/keelson/pki/service-accounts.key";
    private const string NoPod = "FAULT +new pods +no pod starts on m2";

    /// <summary>Runs a command in the network of the machine's web server.</summary>
    private const string InPod = "nsenter --net --target $(pgrep -of '^httpd -f -p 8080')";

    private static readonly Dictionary<string, Way[]> Ways = new()
    {
        ["firewalls"] =
        [
            Firewall("forward", $"ip saddr {Pods} drop", $"{Cut} m2 and"),
            Firewall("prerouting", $"ip saddr {Pods} th dport 53 drop", "FAULT +DNS +pods on m2 resolve no name"),
            Firewall("prerouting", $"ip saddr {Pods} notrack", "FAULT +services +pods on m2"),
            Firewall("forward", "tcp dport 6443 drop", "FAULT +services +pods on m2 do not reach the API's Service"),
            Firewall("forward", "ip daddr 10.0.0.0/24 tcp dport != 6443 drop", "FAULT +outgoing +pods on m2 do not"),
            Firewall("prerouting", "iifname eth0 tcp dport 30000-32767 drop", "FAULT +node ports .* but not on m2")
                with { Cause = "" },
            Firewall("output", "udp dport 53 drop", "FAULT +outside DNS +pods on m2") with { Cause = "" },
            Firewall("output", "tcp dport 6443 drop", "cause +Keelson runs on m2, but seems not to reach the masters")
                with { Cause = "" },
            new(
                "m2",
                "nft 'add table ip old; add chain ip old c { type nat hook prerouting priority -110; }'; "
                    + "nft add rule ip old c ip daddr $(cat web-m3) dnat to 10.0.0.77",
                "nft delete table ip old",
                "FAULT +services +pods on m2 reach the pods of default/web-m3 .* but not the Service")
            {
                Cause = "on m2, the firewall's table ip old has the rule .*dnat",
            },
        ],
        ["paths"] =
        [
            Path($"ip saddr {Pods} drop", $"{Cut} m2 and"),
            Path($"ip saddr {Pods} meta l4proto tcp drop", $"{Cut} m2 and"),
            Path($"ip saddr {Pods} meta l4proto udp drop", "but not their UDP, between m2 and"),
            Path($"ip saddr {Pods} meta length > 1300 drop", "full-size packets are lost between m2 and"),
            Path($"ip saddr {Pods} numgen inc mod 5 < 2 drop", "many packets of pods are lost between m2 and"),
            new(Lan, "ip link set m2 down", "ip link set m2 up", "cause +m2 may be off or without a network"),
            new(
                Lan,
                "ip address add 10.0.0.2/24 dev lan; "
                    + "nft 'add table netdev own; add chain netdev own c { type filter hook ingress device m2 "
                    + "priority 0; }; add rule netdev own c meta protocol ip drop'",
                "ip address del 10.0.0.2/24 dev lan; nft delete table netdev own",
                "FAULT +cause +several devices answer for the address of m2"),
            Setting("ipv4.conf.eth0.forwarding", 0, 1, $"{Cut} m2 and") with { Cause = "on m2, forwarding is off" },
            new("m2", $"ip route add {Pods} via 10.0.0.254 table 52; ip rule add table 52", "ip rule del table 52", Cut)
            {
                Cause = "on m2, the routing table 52",
            },
            new(
                "m2",
                "ip link add docker0 up type bridge; ip address add $(cut -d . -f 1-3 pod-m3).126/25 dev docker0",
                "ip link del docker0",
                $"{Cut} m2 and|from m2 to m3")
            {
                Cause = "on m2, the route to .* on the link docker0",
            },
            new("m2", "ip route add $(cut -d . -f 1-3 pod-m3).0/25 dev lo", "ip route flush dev lo proto boot", "FAULT")
            {
                Cause = "on m2, the route to .* on the link lo",
            },
            new(
                "m2",
                "ip route replace default via 10.0.0.1; keelson status >/dev/null; ip route del default",
                "ip route add default via 10.0.0.1",
                "FAULT +outgoing +pods on m2 .* lost its default route"),
            new(
                "m2",
                $"{InPod} ip route show default >route; {InPod} ip route del default",
                $"{InPod} ip route add $(cat route)",
                "cut off .* default/web-m2 on m2 .*default route"),
        ],
        ["nodes"] =
        [
            Unit("stop", "start", "keelson", "FAULT +cause +Keelson has exited on m2"),
            Signal("keelson", "FAULT +cause +Keelson seems to hang on m2"),
            Unit("stop", "start", "keelson-containerd", "on m2: the container runtime is down"),
            Signal("keelson-containerd", "on m2: the container runtime hangs"),
            new(
                "m2",
                $"cp {RuntimeFile} .; sed -i '2a disabled_plugins = [\"io.containerd.grpc.v1.cri\"]' {RuntimeFile}; "
                    + "systemctl restart keelson-containerd",
                $"cp config.toml {RuntimeFile}; systemctl restart keelson-containerd",
                "on m2: the container runtime runs no pods: .* its CRI plugin is off"),
            Hidden("$(command -v runc)", $"{NoPod}.*OCI runtime"),
            Hidden("/opt/cni/bin/keelson", $"{NoPod}.*(plugin|network)"),
            Hidden("$(command -v nft)", "FAULT +services +a new Service does not work on m2"),
            ReadOnly("/var/log/pods", $"{NoPod}.*read-only"),
            ReadOnly("/var/lib/keelson/node/volumes", "FAULT +volumes +no new volume can be made on m2.*Read-only"),
            new(
                "m2",
                "file=$(find /sys/fs/cgroup -path '*/kubepods*' -name pids.max | awk '{ print length, $0 }' | sort -n "
                    + "| awk 'NR == 1 { print $2 }'); echo $file >limit; echo 1 >$file",
                "echo max >$(cat limit)",
                NoPod)
            {
                Cause = "on m2, pods have reached their limit of processes",
            },
            new(
                "m2",
                $"sed -i '/^ExecStart/s/$/ --max-pod=9/' {UnitFile}; systemctl daemon-reload; "
                    + "systemctl restart keelson || true",
                $"sed -i 's/ --max-pod=9//' {UnitFile}; systemctl daemon-reload; systemctl restart keelson",
                "FAULT +cause +Keelson has exited on m2 with: .*--max-pod=9"),
            new(
                "m1",
                $"cp {TokenKey} .; openssl genrsa -out {TokenKey}; systemctl restart keelson",
                $"cp service-accounts.key {TokenKey}; systemctl restart keelson",
                "FAULT +pods' access +the API on m1 refuses running pods on m2, m3"),
            new("m1", "kubectl delete node m3", "", "the Node was deleted: m3") { Restarts = "m3" },
        ],
        ["objects"] =
        [
            Webhook("pods", "FAULT +admission +the API takes no new Pod.*gate.example.com"),
            Webhook("deployments", "FAULT +admission +the API takes no new Deployment.*gate.example.com"),
            Webhook("secrets", "FAULT +webhooks .*gate.example.com .*does not exist"),
            new("m1", "kubectl cordon m1 m2 m3", "kubectl uncordon m1 m2 m3", "every ready node is cordoned"),
            new(
                "m1",
                "kubectl taint nodes --all oops:NoSchedule; kubectl run late --image localhost/shell:1; sleep 11",
                "kubectl delete pod late; kubectl taint nodes --all oops-",
                "WARN +new pods +default/late fits no node, and every ready node has a taint"),
            new(
                "m1",
                "kubectl create quota none --hard pods=0; sleep 2; kubectl create deployment late --image x; sleep 2",
                "kubectl delete deployment/late quota/none",
                "WARN +new pods +the namespace default refuses the pods of .*exceeded quota"),
            new(
                "m1",
                "kubectl set selector service web-m3 app=wb-m3; sleep 2",
                "kubectl set selector service web-m3 app=web-m3",
                "WARN +applications +no running pod matches the selector of the Service default/web-m3"),
            new(
                "m1",
                Apply("{apiVersion: v1, kind: Pod, metadata: {name: late}, spec: {containers: [{name: main, "
                    + "image: 'localhost/shell:1', envFrom: [{secretRef: {name: gone}}]}]}}") + "; sleep 11",
                "kubectl delete pod late",
                "WARN +applications +default/late cannot start on .*gone"),
            new(
                "m1",
                Apply("{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, "
                    + "spec: {podSelector: {}, policyTypes: [Egress]}}"),
                "kubectl annotate networkpolicy closed status.keelson/intended=true; keelson status; "
                    + "kubectl delete networkpolicy closed",
                "WARN +policies +the pods that default/closed selects resolve no name"),
            new(
                "m1",
                "kubectl expose pod web-m3 --name named --port 80 --target-port htpp; sleep 2",
                "kubectl delete service named",
                "WARN +applications +the pods of the Service default/named have no port"),
            new(
                "m1",
                "kubectl create deployment late --image x --replicas 0; kubectl set sa deployment late gone; "
                    + "kubectl scale deployment late --replicas 1; sleep 2",
                "kubectl delete deployment late",
                "WARN +applications +the Deployment default/late cannot create its pods: .*gone"),
            new(
                "m1",
                "kubectl run late --image localhost/shell:1 --command /gone; sleep 30",
                "kubectl delete pod late",
                "WARN +applications +on m., containers of default/late keep crashing"),
            Lease("scheduler", "FAULT +scheduler +it makes no progress, although stranger has the lease"),
            Lease("controller", "FAULT +controllers +they make no progress, although stranger has the lease"),
            new(
                "m1",
                "kubectl create service clusterip dns --clusterip 10.96.0.10 --tcp 53:5353; "
                    + "kubectl patch service dns -p "
                    + """'{"spec": {"selector": {"app": "web-m3"}, "ports": [{"port": 53, "protocol": "UDP"}]}}' """
                    + "--type merge",
                "kubectl delete service dns",
                "FAULT +DNS")
            {
                Cause = "the Service default/dns has the address of the cluster's DNS",
            },
            Slice("kubernetes", "https", "10.0.0.77"),
            Slice("web-m3", "", "$(cut -d . -f 1-3 pod-m3).99"),
            Binding("system:discovery", "FAULT +pods' access .* m1 .*403"),
            Binding("system:controller:job-controller", "FAULT +roles .*system:controller:job-controller"),
            new(
                "m1",
                "pem=$(sed 's/$/\\\\n/' /var/lib/keelson/pki/node-ca.crt | tr -d '\\n'); "
                    + "kubectl patch configmap kube-root-ca.crt -p "
                    + """'{"immutable": true, "data": {"ca.crt": "'"$pem"'"}}'""",
                "kubectl delete configmap kube-root-ca.crt",
                "FAULT +pods' access .* m1 .*certificate"),
            new(
                "m1",
                "kubectl annotate storageclass --all storageclass.kubernetes.io/is-default-class-; " + Apply(
                    "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, "
                    + "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}"),
                "kubectl delete pvc data",
                "WARN +volumes +no StorageClass is the default, so these claims wait: default/data"),
        ],
    };

    private static string Apply(string yaml) => $"printf -- '---\\n%s' \"{yaml}\" | kubectl apply -f -";

    private static Way Firewall(string hook, string rule, string line) => new(
        "m2",
        $"nft 'add table ip own; add chain ip own c {{ type filter hook {hook} priority -300; }}; "
            + $"add rule ip own c {rule}'",
        "nft delete table ip own",
        line)
    {
        Cause = "on m2, the firewall's table ip own has the rule",
    };

    /// <summary>The switch drops some of what m2 sends.</summary>
    private static Way Path(string rule, string line) => new(
        Lan,
        "nft 'add table netdev own; add chain netdev own c { type filter hook ingress device m2 priority 0; }; "
            + $"add rule netdev own c {rule}'",
        "nft delete table netdev own",
        line);

    private static Way Setting(string name, int wrong, int right, string line) =>
        new("m2", $"sysctl -w net.{name}={wrong}", $"sysctl -w net.{name}={right}", line);

    private static Way Unit(string damage, string repair, string unit, string line) =>
        new("m2", $"systemctl {damage} {unit}", $"systemctl {repair} {unit}", line);

    private static Way Signal(string unit, string line) =>
        Unit("kill --kill-who main --signal STOP", "kill --kill-who main --signal CONT", unit, line);

    /// <summary>The program is replaced by one that does nothing.</summary>
    private static Way Hidden(string program, string line) =>
        new("m2", $"echo {program} >hidden; mount --bind /usr/bin/true $(cat hidden)", "umount -l $(cat hidden)", line);

    private static Way ReadOnly(string folder, string line) => new(
        "m2",
        $"mkdir -p {folder}; mount --bind {folder} {folder}; mount -o remount,bind,ro {folder}",
        $"umount -l {folder}",
        line);

    private static Way Webhook(string resource, string line) => new(
        "m1",
        Apply("{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, "
            + "metadata: {name: gate}, webhooks: [{name: gate.example.com, admissionReviewVersions: [v1], "
            + "sideEffects: None, clientConfig: {service: {name: gone, namespace: default}}, "
            + $"rules: [{{apiGroups: ['*'], apiVersions: ['*'], operations: [CREATE], resources: [{resource}]}}]}}]}}"),
        "kubectl delete validatingwebhookconfiguration gate",
        line);

    private static Way Lease(string work, string line)
    {
        string Hold(string holder, int seconds) =>
            $"kubectl -n kube-system patch $(kubectl -n kube-system get lease -o name | grep {work}) --type merge -p "
            + $$$"""'{"spec": {"holderIdentity": "{{{holder}}}", "leaseDurationSeconds": {{{seconds}}}}}'""";

        return new("m1", $"{Hold("stranger", 3600)}; sleep 15", Hold("", 1), line);
    }

    private static Way Slice(string service, string port, string address) => new(
        "m1",
        Apply("{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, "
            + $"metadata: {{name: old, labels: {{kubernetes.io/service-name: {service}}}}}, "
            + $"ports: [{{name: '{port}', port: 8080}}], endpoints: [{{addresses: [{address}]}}]}}"),
        "kubectl delete endpointslice old",
        $"FAULT +endpoints +the Service default/{service} leads to .* The EndpointSlice old");

    private static Way Binding(string name, string line) =>
        new("m1", $"kubectl delete clusterrolebinding {name}", "", line) { Restarts = "m1" };

    /// <param name="Place">The machine on which the commands run, or <see cref="Lan"/>.</param>
    /// <param name="Line">A pattern of what the status has to say.</param>
    private sealed record Way(string Place, string Damage, string Repair, string Line)
    {
        /// <summary>A pattern of a line with the topic "cause"; empty if the first line says it.</summary>
        public string Cause { get; init; } = "";

        /// <summary>The machine whose restart mends it, as the advice says; null if none is needed.</summary>
        public string? Restarts { get; init; }
    }
}
