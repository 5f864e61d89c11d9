using System.Net.Http.Headers;

namespace Keelson.Client.Connections;

/// <summary>Credentials that stay the same; null for none.</summary>
internal sealed class FixedCredentials(AuthenticationHeaderValue? value) : IUserCredentials
{
    /// <exception cref="FormatException">No header can carry the token.</exception>
    public static AuthenticationHeaderValue Bearer(string token) => token.Trim() switch
    {
        "" => throw new FormatException("the token is empty"),
        var text when text.Any(char.IsControl) => throw new FormatException("the token has more than one line"),
        var text => new AuthenticationHeaderValue("Bearer", text),
    };

    public ValueTask<AuthenticationHeaderValue?> GetAsync(CancellationToken cancellation) => new(value);

    public void Invalidate(AuthenticationHeaderValue? credentials)
    {
    }
}
