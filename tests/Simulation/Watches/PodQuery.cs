using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.Watches;

/// <summary>What a watch selects. Null stands for any.</summary>
internal sealed record PodQuery(string? Namespace, string? Name, string? Node, string? App)
{
    /// <summary>All pods as the network of every node sees them. Of what changes here, that is their labels.</summary>
    public static PodQuery Redacted { get; } = new(null, null, null, null) { IsRedacted = true };

    public bool IsRedacted { get; private init; }

    /// <param name="isNarrow">Of one pod or one node.</param>
    public static PodQuery Draw(SeededRandom random, bool isNarrow)
    {
        string? Maybe(string prefix) => random.Below(3) == 0 ? PodHistory.Draw(random, prefix) : null;
        string? ns = Maybe("s");
        return !isNarrow ? new(ns, ns is null ? Maybe("p") : null, null, Maybe("a"))
            : random.Below(2) == 0 ? new(ns, null, random.Below(4) == 0 ? "" : PodHistory.Draw(random, "n"), Maybe("a"))
            : new(PodHistory.Draw(random, "s"), PodHistory.Draw(random, "p"), Maybe("n"), Maybe("a"));
    }

    public bool Matches(Pod? pod) => pod is not null
        && Allows(Namespace, pod.Metadata.Namespace) && Allows(Name, pod.Metadata.Name)
        && Allows(Node, pod.Spec.NodeName) && Allows(App, pod.Metadata.Labels!["app"]);

    /// <summary>Tells apart all states of a pod that the watch can.</summary>
    public string? StateOf(Pod? pod) => pod is null ? null
        : IsRedacted ? $"{pod.Metadata.Labels!["app"]} on {pod.Spec.NodeName}"
        : $"#{pod.Metadata.Generation}";

    public string Describe(string type, Pod pod, long revision) =>
        $"{type} {pod.Metadata.Namespace}/{pod.Metadata.Name} {StateOf(pod)} at {revision}";

    /// <summary>Labels repeat a pod's name and node, so that a fault can select by them without the index.</summary>
    public string ToPath(WatchFault fault)
    {
        List<string> fields = [];
        List<string> labels = App is not null ? [$"app={App}"]
            : IsRedacted && fault == WatchFault.ViewNotCompared ? ["app"]
            : [];
        if (Name is not null)
        {
            bool isPrefix = fault == WatchFault.NameTakenAsPrefix && Name == "p1";
            (isPrefix ? labels : fields).Add(isPrefix ? "name!=p2" : $"metadata.name={Name}");
        }

        if (Node is not null)
        {
            bool isAlone = fault == WatchFault.CatchUpNotShared;
            (isAlone ? labels : fields).Add(isAlone ? $"node={Node}" : $"spec.nodeName={Node}");
        }

        bool isEverywhere = Namespace is null || (fault == WatchFault.NamespaceIgnored && Node is not null);
        return $"/api/v1/{(isEverywhere ? "" : $"namespaces/{Namespace}/")}pods?watch=1&allowWatchBookmarks=true"
            + $"&fieldSelector={string.Join(',', fields)}&labelSelector={string.Join(',', labels)}";
    }

    private static bool Allows(string? wanted, string value) => wanted is null || wanted == value;
}
