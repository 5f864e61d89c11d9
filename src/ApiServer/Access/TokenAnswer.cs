using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Access;

/// <summary>What an authenticator says of a token.</summary>
/// <param name="User">Null if the token is not valid for the audiences.</param>
internal sealed record TokenAnswer(UserInfo? User)
{
    /// <summary>Which of the audiences the token is for; empty if the token names no audience.</summary>
    public IReadOnlyList<string> Audiences { get; init; } = [];

    /// <summary>Why the token is not valid, if there is more to say.</summary>
    public string Fault { get; init; } = "";
}
