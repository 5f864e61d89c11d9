namespace Keelson.StoreServer.Access;

/// <summary>For an empty --auth-token: users are identified only by their certificates.</summary>
internal sealed class NoTokens : ICallerTokens
{
    public string? Issue(AccessState state, string user) => null;

    public ValueTask<Caller?> ReadAsync(AccessState state, string token) => default;
}
