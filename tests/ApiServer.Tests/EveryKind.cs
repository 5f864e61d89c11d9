using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests;

/// <summary>All kinds with all subresources of Kubernetes, also those that this server does not serve yet.</summary>
internal static class EveryKind
{
    private static readonly string[] Verbs =
        ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

    public static ServedGroups Served { get; } = In(KubernetesVersion.Newest);

    /// <summary>Those of the version that the reference files describe.</summary>
    public static ServedGroups Recorded { get; } = In(KubernetesVersion.Oldest);

    private static ServedGroups In(KubernetesVersion version) => new(
        Scheme.Kinds.Where(kind => kind.Plural.Length > 0 && kind.Group != "metrics.k8s.io" && kind.Since <= version)
            .Select(kind => new ServedResource(kind, Verbs, _ => true)));
}
