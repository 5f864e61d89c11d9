using System.Text.Json;
using Keelson.Objects.AuthenticationV1;

namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>What a service account's token says (kubernetes, pkg/serviceaccount/claims.go).</summary>
internal sealed record TokenClaims
{
    /// <summary>The claim that has everything below.</summary>
    public const string Name = "kubernetes.io";

    private const string NamespaceKey = "namespace";
    private const string AccountKey = "serviceaccount";
    private const string WarnKey = "warnafter";

    public required string Namespace { get; init; }

    public required NamedUid Account { get; init; }

    /// <summary>The token is valid as long as this object exists; null if it is bound to none.</summary>
    public BoundObjectReference? Bound { get; init; }

    /// <summary>The node of a bound pod.</summary>
    public NamedUid? Node { get; init; }

    /// <summary>
    /// Clients should have a newer token by then, in seconds since 1970; 0 if the token expires then.
    /// </summary>
    public long WarnAfter { get; init; }

    public Dictionary<string, object> Write()
    {
        Dictionary<string, object> all = new()
        {
            [NamespaceKey] = Namespace,
            [AccountKey] = Account.Write(),
        };
        if (Bound is not null)
        {
            all[Bound.Kind.ToLowerInvariant()] = new NamedUid(Bound.Name, Bound.Uid).Write();
        }

        if (Node is not null)
        {
            all["node"] = Node.Write();
        }

        if (WarnAfter > 0)
        {
            all[WarnKey] = WarnAfter;
        }

        return all;
    }

    /// <returns>Null if it is no claim of a service account.</returns>
    public static TokenClaims? Read(JsonElement claim)
    {
        NamedUid? account = NamedUid.Read(claim, AccountKey);
        if (account is null || !claim.TryGetProperty(NamespaceKey, out JsonElement ns))
        {
            return null;
        }

        NamedUid? pod = NamedUid.Read(claim, "pod");
        NamedUid? node = NamedUid.Read(claim, "node");
        return new TokenClaims
        {
            Namespace = ns.GetString() ?? "",
            Account = account,
            Bound = Reference("Pod", pod)
                ?? Reference("Secret", NamedUid.Read(claim, "secret"))
                ?? Reference("Node", node),
            Node = pod is null ? null : node,
            WarnAfter = claim.TryGetProperty(WarnKey, out JsonElement time) && time.ValueKind == JsonValueKind.Number
                ? (long)time.GetDouble()
                : 0,
        };
    }

    private static BoundObjectReference? Reference(string kind, NamedUid? found) => found is null
        ? null
        : new BoundObjectReference { Kind = kind, ApiVersion = "v1", Name = found.Name, Uid = found.Uid };
}
