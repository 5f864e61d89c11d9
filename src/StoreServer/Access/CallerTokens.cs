using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Access;

/// <summary>Makes the tokens that --auth-token asks for.</summary>
internal static class CallerTokens
{
    /// <summary>etcd's default, used for 0 (etcd 3.5, auth/simple_token.go).</summary>
    private const long SecondsDefault = 300;

    /// <exception cref="IOException">A key file is missing or has no such key.</exception>
    public static ICallerTokens Create(StoreServerOptions options, TimeProvider time)
    {
        AuthTokenText? text = AuthTokenText.Parse(options.AuthToken, out _);
        Invariant.Require(text is not null);
        long seconds = options.AuthTokenSeconds > 0 ? options.AuthTokenSeconds : SecondsDefault;
        return text.Kind switch
        {
            AuthTokenText.Simple => new SimpleTokens(TimeSpan.FromSeconds(seconds), time),
            AuthTokenText.Jwt => new JwtTokens(text, time),
            _ => new NoTokens(),
        };
    }
}
