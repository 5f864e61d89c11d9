using Keelson.ApiServer.ChangeLog;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>Orders resources so that the creation of each object finds what its admission needs.</summary>
internal static class ApplyOrder
{
    /// <summary>
    /// A binding is checked against its role. A pod needs its service account, and has its limits already, while those
    /// that workloads make get them from a LimitRange. Policies are in place before any pod runs.
    /// </summary>
    private static readonly string[] First =
    [
        ChangedObject.Namespaces, "networkpolicies.networking.k8s.io", "configmaps", ChangedObject.Secrets,
        ChangedObject.Claims, "services", "roles.rbac.authorization.k8s.io",
        "rolebindings.rbac.authorization.k8s.io", "serviceaccounts", "pods", "limitranges",
    ];

    /// <summary>A new quota refuses creations until its controller has counted.</summary>
    private const string Last = "resourcequotas";

    public static IComparer<string> Comparer { get; } = Comparer<string>.Create(static (left, right) =>
        RankOf(left) == RankOf(right) ? string.CompareOrdinal(left, right) : RankOf(left) - RankOf(right));

    private static int RankOf(string resource)
    {
        int rank = Array.IndexOf(First, resource);
        return rank >= 0 ? rank : First.Length + (resource == Last ? 1 : 0);
    }
}
