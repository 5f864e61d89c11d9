namespace Keelson.StoreServer.Access;

/// <summary>The identity of a caller.</summary>
/// <param name="User">The name; empty for an anonymous caller, and for a certificate without a name.</param>
/// <param name="Revision">The auth revision as of which the user is known; 0 for an anonymous caller.</param>
internal readonly record struct Caller(string User, long Revision)
{
    public static Caller Anonymous { get; } = new("", 0);
}
