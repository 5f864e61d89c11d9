using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authentication;

/// <summary>What an authenticator says of a token.</summary>
/// <param name="User">Null if the token is not valid for the audiences.</param>
internal sealed record TokenResult(UserInfo? User)
{
    /// <summary>Which of the audiences the token is for; empty if the token names no audience.</summary>
    public IReadOnlyList<string> Audiences { get; init; } = [];

    /// <summary>Null for most tokens.</summary>
    public CredentialNotes? Notes { get; init; }

    /// <summary>Why the token is not valid, if there is more to say.</summary>
    public string Error { get; private init; } = "";

    /// <summary>The store could not be read, so the token may be valid.</summary>
    public bool IsUndecided { get; private init; }

    public static TokenResult Refuse(string error) => new(User: null) { Error = error };

    /// <summary>For a token whose object could not be read: only "not found" proves the token invalid.</summary>
    public static TokenResult OfReadError(StatusError error, string failure) =>
        error.Code == 404 ? Refuse(failure) : new(User: null) { IsUndecided = true };
}
