using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authorization;

/// <summary>
/// From 1.36 on, a user may act as another for some requests only: with impersonate:MODE on the identity, and
/// impersonate-on:MODE:VERB on what is asked for (apiserver, pkg/endpoints/filters/impersonation/mode.go).
/// </summary>
internal static class ConstrainedImpersonation
{
    private const string NodePrefix = "system:node:";
    private const string NodeKey = "authentication.kubernetes.io/node-name";
    private const string ExtraKeysKey = "authentication.kubernetes.io/associated-node-keys";
    private const string AssociatedNode = "associated-node";

    /// <summary>The node that a name stands for; null if none.</summary>
    public static string? NodeOf(string name) => name.StartsWith(NodePrefix, StringComparison.Ordinal)
        && Names.FaultsOfSubdomain(name[NodePrefix.Length..]).Count == 0 ? name[NodePrefix.Length..] : null;

    /// <summary>Nodes and service accounts have fixed groups, and nobody gets system:masters this way.</summary>
    public static string[] ModesFor(UserInfo client, UserInfo wanted)
    {
        bool isPlain = wanted is { Uid: "", Groups.Count: 0, Extra.Count: 0 };
        if (NodeOf(wanted.Name) is { } node)
        {
            bool isOwn = ServiceAccountName.TrySplit(client.Name, out _, out _)
                && client.Extra.GetValueOrDefault(NodeKey) is [var own] && own == node;
            return !isPlain ? [] : isOwn ? [AssociatedNode, "arbitrary-node"] : ["arbitrary-node"];
        }

        return ServiceAccountName.TrySplit(wanted.Name, out _, out _) ? (isPlain ? ["serviceaccount"] : [])
            : wanted.IsMember("") || wanted.IsMember(UserInfo.Masters) || !wanted.Extra.All(IsValid) ? []
            : ["user-info"];
    }

    public static string VerbOf(string mode) => $"impersonate:{mode}";

    /// <summary>All that must be allowed in a mode.</summary>
    /// <param name="request">By the client's own user.</param>
    /// <param name="node">The node to act as; null for other users.</param>
    /// <param name="identity">What unconstrained impersonation would need.</param>
    public static IEnumerable<AccessRequest> QuestionsFor(
        string mode, AccessRequest request, string? node, AccessRequest[] identity)
    {
        UserInfo client = mode == AssociatedNode ? WithoutExtraValues(request.User) : request.User;
        yield return request with { User = client, Verb = $"impersonate-on:{mode}:{request.Verb}" };
        foreach (AccessRequest part in identity)
        {
            yield return part with
            {
                User = client,
                Verb = VerbOf(mode),
                Group = Impersonation.Group,
                Resource = node is null ? part.Resource : "nodes",
                Name = mode == AssociatedNode ? "*" : node ?? part.Name,
            };
        }
    }

    /// <summary>So a webhook's cached decision holds for the pods of all nodes.</summary>
    private static UserInfo WithoutExtraValues(UserInfo user) => user with
    {
        Extra = new Dictionary<string, List<string>>
        {
            [ExtraKeysKey] = [.. user.Extra.Keys.Order(StringComparer.Ordinal)],
        },
    };

    private static bool IsValid(KeyValuePair<string, List<string>> extra) =>
        extra.Key.Length > 0 && Names.FaultsOfDomainPath(extra.Key).Count == 0 && !extra.Key.Any(char.IsUpper)
        && extra.Value.Count > 0 && !extra.Value.Contains("");
}
