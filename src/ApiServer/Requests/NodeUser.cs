namespace Keelson.ApiServer.Requests;

/// <summary>Which node a user is (kubernetes, pkg/auth/nodeidentifier/default.go).</summary>
internal static class NodeUser
{
    public const string Group = "system:nodes";

    /// <summary>The simulated nodes inside a master. No signer gives a node's certificate a second group.</summary>
    public const string SimulatedGroup = "keelson:simulated-nodes";

    private const string Prefix = "system:node:";

    /// <summary>
    /// False for users that are not nodes. The name is empty if the user name does not identify a node.
    /// </summary>
    public static bool TryRead(UserInfo user, out string node)
    {
        bool isNode = user.Name.StartsWith(Prefix, StringComparison.Ordinal) && user.IsMember(Group);
        node = isNode ? user.Name[Prefix.Length..] : "";
        return isNode;
    }
}
