using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>The kinds that a token can be bound to; deleting the object invalidates the token.</summary>
internal static class BoundKinds
{
    private static readonly KindDescription[] All = [Pod.Definition, Secret.Definition, Node.Definition];

    /// <summary>Null if tokens cannot be bound to such objects. Their group counts, but not their version.</summary>
    public static KindDescription? Find(BoundObjectReference reference) =>
        GroupVersion.Parse(reference.ApiVersion).Group.Length == 0
            ? Array.Find(All, kind => kind.Name == reference.Kind)
            : null;
}
