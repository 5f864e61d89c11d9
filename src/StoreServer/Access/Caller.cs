namespace Keelson.StoreServer.Access;

/// <summary>Who makes a call.</summary>
/// <param name="User">The name; empty for nobody, and for a certificate without a name.</param>
/// <param name="Revision">The auth revision as of which the user is known; 0 for nobody.</param>
internal readonly record struct Caller(string User, long Revision)
{
    public static Caller Anonymous { get; } = new("", 0);
}
