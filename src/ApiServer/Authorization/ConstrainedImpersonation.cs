using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authorization;

/// <summary>
/// From 1.36 on, a user may act as another for some requests only: with impersonate:MODE on the identity, and
/// impersonate-on:MODE:VERB on what is asked for (apiserver, pkg/endpoints/filters/impersonation/mode.go).
/// </summary>
internal sealed class ConstrainedImpersonation(Authorizer authorizer)
{
    private const string NodePrefix = "system:node:";
    private const string NodeKey = "authentication.kubernetes.io/node-name";
    private const string AssociatedNode = "associated-node";

    /// <summary>The node that a name stands for; null if none.</summary>
    public static string? NodeOf(string name) => name.StartsWith(NodePrefix, StringComparison.Ordinal)
        && Names.FaultsOfSubdomain(name[NodePrefix.Length..]).Count == 0 ? name[NodePrefix.Length..] : null;

    /// <param name="request">By the client's own user.</param>
    /// <param name="wanted">As the headers name it.</param>
    /// <param name="identity">What unconstrained impersonation would need: the name first.</param>
    public async ValueTask<bool> AllowsAsync(
        AccessRequest request, UserInfo wanted, AccessRequest[] identity, CancellationToken cancellation)
    {
        foreach (string mode in ModesFor(request.User, wanted))
        {
            IEnumerable<AccessRequest> questions = identity
                .Select(part => NodeOf(wanted.Name) is not { } node ? part
                    : part with { Resource = "nodes", Name = mode == AssociatedNode ? "*" : node })
                .Select(part => part with { Verb = $"impersonate:{mode}", Group = Impersonation.Group, Version = "v1" })
                .Prepend(request with { Verb = $"impersonate-on:{mode}:{request.Verb}" });
            if (await AllowsAllAsync(questions, cancellation))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Nodes and service accounts have fixed groups, and nobody gets system:masters this way.</summary>
    private static string[] ModesFor(UserInfo client, UserInfo wanted)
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

    private static bool IsValid(KeyValuePair<string, List<string>> extra) =>
        extra.Key.Split('/', 2) is [var domain, not ""] && Names.FaultsOfSubdomain(domain).Count == 0
        && extra.Value.Count > 0 && !extra.Value.Contains("");

    private async ValueTask<bool> AllowsAllAsync(IEnumerable<AccessRequest> questions, CancellationToken cancellation)
    {
        foreach (AccessRequest question in questions)
        {
            if (!(await authorizer.DecideAsync(question, cancellation)).IsAllowed)
            {
                return false;
            }
        }

        return true;
    }
}
