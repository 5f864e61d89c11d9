namespace Keelson.StoreServer.Access;

/// <summary>Issues and verifies user tokens, which all members accept.</summary>
internal interface ICallerTokens
{
    /// <summary>A token for a user whose password was right; null if this member cannot make any.</summary>
    string? Issue(AccessState state, string user);

    /// <summary>The caller whom the token identifies; null if the token is not valid.</summary>
    ValueTask<Caller?> ReadAsync(AccessState state, string token);
}
