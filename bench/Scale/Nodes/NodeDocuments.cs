using System.Diagnostics;
using Keelson.Objects.CoreV1;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>What nodes write, as JSON, with about the fields that a kubelet fills.</summary>
internal static class NodeDocuments
{
    public const string Image = "registry.example.com/web:1.4.2";

    private const string Digest = "4f1c0a9d7be2365c8d90e1f2a3b4c5d6e7f8091a2b3c4d5e6f708192a3b4c5d6";
    private const string Resources = """{"cpu":"32","memory":"128Gi","ephemeral-storage":"500Gi","pods":"110"}""";

    private static readonly string Images = string.Join(',', Enumerable.Range(0, 10).Select(static number => $$"""
        {"names":["registry.example.com/app-{{number}}@sha256:{{Digest}}","registry.example.com/app-{{number}}:1"],
        "sizeBytes":50000000}
        """));

    private static string Now => $"{DateTime.UtcNow:s}Z";

    public static string NewNode(NodeContext node) => $$"""
        {"metadata":{"name":"{{node.Name}}","labels":{"kubernetes.io/hostname":"{{node.Name}}",
        "kubernetes.io/os":"linux","kubernetes.io/arch":"amd64","beta.kubernetes.io/os":"linux",
        "beta.kubernetes.io/arch":"amd64"} },
        "status":{"capacity":{{Resources}},"allocatable":{{Resources}},"conditions":[{{NodeConditions()}}],
        "addresses":[{"type":"InternalIP","address":"{{node.Address}}"}],"images":[{{Images}}],
        "nodeInfo":{"machineID":"{{Guid.NewGuid():N}}","systemUUID":"{{Guid.NewGuid()}}","bootID":"{{Guid.NewGuid()}}",
        "kernelVersion":"6.12.0","osImage":"Debian GNU/Linux 13","containerRuntimeVersion":"containerd://2.1.0",
        "kubeletVersion":"v1.34.0","operatingSystem":"linux","architecture":"amd64"} } }
        """;

    public static string ReadyNode() => $$"""{"status":{"conditions":[{{NodeConditions()}}]} }""";

    public static string NewLease(Node node) => $$"""
        {"metadata":{"name":"{{node.Metadata.Name}}","ownerReferences":[{"apiVersion":"v1","kind":"Node",
        "name":"{{node.Metadata.Name}}","uid":"{{node.Metadata.Uid}}"}]},
        "spec":{"holderIdentity":"{{node.Metadata.Name}}","leaseDurationSeconds":40} }
        """;

    public static string Token(string pod, string uid) => $$"""
        {"spec":{"expirationSeconds":3607,
        "boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"{{pod}}","uid":"{{uid}}"} } }
        """;

    public static string PodEvent(NodeContext node, Pod pod, string reason) => $$"""
        {"metadata":{"name":"{{pod.Metadata.Name}}.{{Stopwatch.GetTimestamp():x}}"},"involvedObject":{"kind":"Pod",
        "apiVersion":"v1","namespace":"{{pod.Metadata.Namespace}}","name":"{{pod.Metadata.Name}}",
        "uid":"{{pod.Metadata.Uid}}","fieldPath":"spec.containers{web}"},"reason":"{{reason}}","type":"Normal",
        "message":"{{reason}} container web","source":{"component":"kubelet","host":"{{node.Name}}"},"count":1,
        "firstTimestamp":"{{Now}}","lastTimestamp":"{{Now}}"}
        """;

    /// <param name="phase">Pending, Running or Succeeded.</param>
    public static string PodInPhase(NodeContext node, string phase, string address)
    {
        string now = Now;
        (string ready, string condition) = phase == "Running" ? ("true", "True") : ("false", "False");
        string state = phase switch
        {
            "Pending" => """{"waiting":{"reason":"ContainerCreating"}}""",
            "Running" => $$"""{"running":{"startedAt":"{{now}}"} }""",
            _ => $$"""{"terminated":{"exitCode":0,"reason":"Completed","finishedAt":"{{now}}"} }""",
        };
        string progress = phase == "Pending"
            ? $"\"startTime\":\"{now}\""
            : $$""" "podIP":"{{address}}","podIPs":[{"ip":"{{address}}"}]""";
        return $$"""
            {"status":{"phase":"{{phase}}",{{progress}},"hostIP":"{{node.Address}}",
            "hostIPs":[{"ip":"{{node.Address}}"}],"conditions":[{"type":"PodScheduled","status":"True"},
            {"type":"PodReadyToStartContainers","status":"{{condition}}","lastTransitionTime":"{{now}}"},
            {"type":"Initialized","status":"True","lastTransitionTime":"{{now}}"},
            {"type":"ContainersReady","status":"{{condition}}","lastTransitionTime":"{{now}}"},
            {"type":"Ready","status":"{{condition}}","lastTransitionTime":"{{now}}"}],
            "containerStatuses":[{"name":"web","state":{{state}},"ready":{{ready}},"started":{{ready}},"restartCount":0,
            "image":"{{Image}}","imageID":"sha256:{{Digest}}","containerID":"containerd://{{Digest}}"}]} }
            """;
    }

    private static string NodeConditions() => string.Join(
        ',',
        NodeCondition("MemoryPressure", "False", "KubeletHasSufficientMemory"),
        NodeCondition("DiskPressure", "False", "KubeletHasNoDiskPressure"),
        NodeCondition("PIDPressure", "False", "KubeletHasSufficientPID"),
        NodeCondition("Ready", "True", "KubeletReady"));

    private static string NodeCondition(string type, string status, string reason) =>
        $$"""{"type":"{{type}}","status":"{{status}}","reason":"{{reason}}","lastHeartbeatTime":"{{Now}}"}""";
}
