using System.Text;
using Keelson.Bench.Api.Clients;

namespace Keelson.Bench.Api.Servers;

/// <summary>The pods that a server is filled with: 3 KB each, spread over namespaces and applications.</summary>
internal static class Pods
{
    public const int Namespaces = 20;

    /// <summary>Number of distinct labels: of 10,000 pods, 200 share each.</summary>
    public const int Applications = 50;

    public const string All = "/api/v1/pods";

    private const int Nodes = 333;

    private const string Template = """
        {"kind":"Pod","apiVersion":"v1","metadata":{"name":"NAME","generateName":"web-7d4b9c6f5d-",
        "labels":{"app":"APP","pod-template-hash":"7d4b9c6f5d"},"annotations":{"prometheus.io/scrape":"true",
        "prometheus.io/port":"8080","kubectl.kubernetes.io/restartedAt":"2025-12-01T10:00:00Z"},
        "ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web-7d4b9c6f5d",
        "uid":"6c2b5a7e-0000-4d5b-9d3f-3a1f0b9c2d11","controller":true,"blockOwnerDeletion":true}]},
        "spec":{"volumes":[{"name":"kube-api-access-x2x4v","projected":{"sources":[{"serviceAccountToken":{
        "expirationSeconds":3607,"path":"token"}},{"configMap":{"name":"kube-root-ca.crt","items":[{"key":"ca.crt",
        "path":"ca.crt"}]}},{"downwardAPI":{"items":[{"path":"namespace","fieldRef":{"apiVersion":"v1",
        "fieldPath":"metadata.namespace"}}]}}],"defaultMode":420}},{"name":"cache","emptyDir":{}}],
        "containers":[{"name":"web","image":"registry.example.com/web:1.4.2","ports":[{"containerPort":8080,
        "protocol":"TCP"}],"env":[{"name":"MODE","value":"production"},{"name":"LOG_LEVEL","value":"info"},
        {"name":"DATABASE_HOST","value":"postgres.databases.svc.cluster.local"},{"name":"CACHE_SIZE",
        "value":"64Mi"},{"name":"OTEL_EXPORTER_OTLP_ENDPOINT",
        "value":"http://collector.tracing.svc.cluster.local:4317"},
        {"name":"FEATURES","value":"search,checkout-v2,recommendations"},{"name":"POD_NAME","valueFrom":{
        "fieldRef":{"apiVersion":"v1","fieldPath":"metadata.name"}}},{"name":"POD_IP","valueFrom":{"fieldRef":{
        "apiVersion":"v1","fieldPath":"status.podIP"}}}],"resources":{"limits":{"cpu":"500m","memory":"256Mi"},
        "requests":{"cpu":"100m","memory":"128Mi"}},"volumeMounts":[{"name":"cache","mountPath":"/var/cache/web"},
        {"name":"kube-api-access-x2x4v","readOnly":true,
        "mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"}],"livenessProbe":{"httpGet":{"path":"/healthz",
        "port":8080,"scheme":"HTTP"},"timeoutSeconds":1,"periodSeconds":10,"successThreshold":1,"failureThreshold":3},
        "readinessProbe":{"httpGet":{"path":"/ready","port":8080,"scheme":"HTTP"},"timeoutSeconds":1,
        "periodSeconds":5,"successThreshold":1,"failureThreshold":3},"terminationMessagePath":"/dev/termination-log",
        "terminationMessagePolicy":"File","imagePullPolicy":"IfNotPresent"}],"restartPolicy":"Always",
        "terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst","serviceAccountName":"default",
        "serviceAccount":"default","nodeName":"node-17","securityContext":{},"schedulerName":"default-scheduler",
        "tolerations":[{"key":"node.kubernetes.io/not-ready","operator":"Exists","effect":"NoExecute",
        "tolerationSeconds":300},{"key":"node.kubernetes.io/unreachable","operator":"Exists","effect":"NoExecute",
        "tolerationSeconds":300}],"priority":0,"enableServiceLinks":true,"preemptionPolicy":"PreemptLowerPriority"}}
        """;

    private static readonly string Compact = Template.ReplaceLineEndings("");

    public static string NamespaceOf(long number) => $"bench-{number % Namespaces:D2}";

    public static string ApplicationOf(long number) => $"web-{number % Applications}";

    public static ApiRequest Create(long number)
    {
        string text = Compact.Replace("NAME", NameOf(number), StringComparison.Ordinal)
            .Replace("APP", ApplicationOf(number), StringComparison.Ordinal)
            // As in a cluster, no two pods have the same spec: a server could profit from that.
            .Replace("x2x4v", $"{number:x5}", StringComparison.Ordinal)
            .Replace("node-17", $"node-{number % Nodes}", StringComparison.Ordinal);
        return new ApiRequest("POST", $"/api/v1/namespaces/{NamespaceOf(number)}/pods")
        {
            Body = Encoding.UTF8.GetBytes(text),
        };
    }

    public static ApiRequest Get(long number) => new("GET", PathOf(number));

    /// <summary>Changes a container's image, as <c>kubectl set image</c> does.</summary>
    /// <param name="version">Must differ from the previous one, or the patch has no effect.</param>
    public static ApiRequest Patch(long number, long version) => new("PATCH", PathOf(number))
    {
        ContentType = "application/strategic-merge-patch+json",
        Body = Encoding.UTF8.GetBytes(
            $$$"""{"spec":{"containers":[{"name":"web","image":"registry.example.com/web:1.5.{{{version}}}"}]}}"""),
    };

    public static ApiRequest DropOwners(long number) => new("PATCH", PathOf(number))
    {
        ContentType = "application/merge-patch+json",
        Body = """{"metadata":{"managedFields":[{}]}}"""u8.ToArray(),
    };

    private static string NameOf(long number) => $"web-7d4b9c6f5d-{number:D6}";

    private static string PathOf(long number) => $"/api/v1/namespaces/{NamespaceOf(number)}/pods/{NameOf(number)}";
}
