using System.Security.Cryptography;
using System.Text;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>A resource as clients discover it: with the verbs and subresources that are really served.</summary>
internal sealed class ServedResource
{
    /// <summary>In upstream's order.</summary>
    private static readonly string[] CustomVerbs =
        ["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"];

    private readonly IReadOnlyList<string> _verbs;

    /// <param name="kind">The kind's description has the verbs that Kubernetes allows.</param>
    /// <param name="verbs">The verbs that this server supports.</param>
    /// <param name="hasSubresource">Whether this server supports a subresource.</param>
    public ServedResource(KindDescription kind, IReadOnlyCollection<string> verbs, Func<string, bool> hasSubresource)
    {
        Kind = kind;
        _verbs = kind.Custom is null
            ? Intersect(kind.Verbs.Count == 0 ? verbs : kind.Verbs, verbs)
            : [.. CustomVerbs.Where(verbs.Contains)];
        Subresources =
        [
            .. kind.Subresources.Where(hasSubresource).Select(name => SubresourceTable.Describe(kind, name))
                .Select(found => found with { Verbs = Intersect(found.Verbs, verbs) })
                .Where(found => found.Verbs.Count > 0),
        ];
    }

    public KindDescription Kind { get; }

    /// <summary>The kind's definition is being deleted. The subresources keep their verbs.</summary>
    public bool IsTerminating { get; init; }

    /// <summary>A deletion responds with the object instead of a Status.</summary>
    public bool ReturnsDeleted { get; init; }

    public IReadOnlyList<string> Verbs =>
        IsTerminating ? [.. _verbs.Where(static verb => verb is not ("create" or "patch" or "update"))] : _verbs;

    public IReadOnlyList<ServedSubresource> Subresources { get; }

    /// <summary>
    /// Tells clients in which version objects are stored; empty for resources that are not stored (apiserver,
    /// pkg/endpoints/discovery/storageversionhash.go).
    /// </summary>
    public string StorageVersionHash
    {
        get
        {
            const int HashBytes = 8;
            byte[] name = Encoding.UTF8.GetBytes($"{StorageVersion}/{Kind.Name}");
            return Verbs.Contains("delete") ? Convert.ToBase64String(SHA256.HashData(name).AsSpan(0, HashBytes)) : "";
        }
    }

    /// <summary>These kinds are stored in another version or group.</summary>
    private string StorageVersion => (Kind.Group, Kind.Name) switch
    {
        ("events.k8s.io", "Event") => "/v1",
        ("autoscaling", "HorizontalPodAutoscaler") => "autoscaling/v2",
        ("resource.k8s.io", _) => "resource.k8s.io/v1",
        _ => $"{Kind.Group}/{Kind.Custom?.StorageVersion ?? Kind.Version}",
    };

    private static List<string> Intersect(IEnumerable<string> allowed, IReadOnlyCollection<string> supported) =>
        [.. allowed.Where(supported.Contains).Order(StringComparer.Ordinal)];
}
