namespace Keelson.ApiServer.Requests;

/// <summary>Which node a user is (kubernetes, pkg/auth/nodeidentifier/default.go).</summary>
internal static class NodeUser
{
    private const string Group = "system:nodes";
    private const string Prefix = "system:node:";

    /// <summary>False for users that are no nodes. A node that does not say which one it is has no name.</summary>
    public static bool TryRead(UserInfo user, out string node)
    {
        bool isNode = user.Name.StartsWith(Prefix, StringComparison.Ordinal) && user.IsMember(Group);
        node = isNode ? user.Name[Prefix.Length..] : "";
        return isNode;
    }
}
