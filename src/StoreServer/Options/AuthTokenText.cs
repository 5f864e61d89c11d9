using Keelson.Base.Codec;

namespace Keelson.StoreServer.Options;

/// <summary>
/// The text of --auth-token: a kind and its settings, such as <c>jwt,sign-method=RS256,priv-key=a.pem</c> (etcd 3.5,
/// auth/store.go: decomposeOpts; auth/options.go).
/// </summary>
internal sealed record AuthTokenText
{
    public const string Simple = "simple";
    public const string Jwt = "jwt";

    /// <summary>The one method without a hash in its name.</summary>
    public const string EdDsa = "EdDSA";

    private static readonly TimeSpan JwtTtl = TimeSpan.FromMinutes(5);

    /// <summary>simple, jwt, or empty for no tokens at all.</summary>
    public required string Kind { get; init; }

    /// <summary>For jwt: RS256, for example.</summary>
    public string SignMethod { get; init; } = "";

    /// <summary>The file with the key that signs, or with the secret of an HS method.</summary>
    public string PrivateKey { get; init; } = "";

    /// <summary>The file with the key that verifies; enough for a member that makes no tokens.</summary>
    public string PublicKey { get; init; } = "";

    public TimeSpan Ttl { get; init; } = JwtTtl;

    /// <summary>Null if the text is invalid; the error then begins with etcd's message.</summary>
    public static AuthTokenText? Parse(string text, out string error)
    {
        string[] parts = text.Split(',');
        error = "auth: invalid auth options";
        var settings = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string part in parts[1..])
        {
            if (part.Split('=') is not [var name, var value] || !settings.TryAdd(name, value))
            {
                error += $": \"{part}\" is not name=value, or is there twice";
                return null;
            }
        }

        switch (parts[0])
        {
            case "" or Simple:
                return new AuthTokenText { Kind = parts[0] };
            case Jwt:
                return ParseJwt(settings, ref error);
            default:
                error += $": unknown kind \"{parts[0]}\"";
                return null;
        }
    }

    private static AuthTokenText? ParseJwt(Dictionary<string, string> settings, ref string error)
    {
        string method = settings.GetValueOrDefault("sign-method", "");
        bool hasHash = method.Length == 5 && method[..2] is "RS" or "PS" or "ES" or "HS"
            && method[2..] is "256" or "384" or "512";
        if (!hasHash && method != EdDsa)
        {
            error = $"auth: invalid auth signature method: \"{method}\"; one of RS256, PS256, ES256, HS256, each also "
                + "with 384 and 512, or EdDSA";
            return null;
        }

        string ttl = settings.GetValueOrDefault("ttl", "");
        TimeSpan duration = JwtTtl;
        if (ttl.Length > 0 && !GoDuration.TryParse(ttl, out duration))
        {
            error += $": ttl \"{ttl}\" is not a duration";
            return null;
        }

        return new AuthTokenText
        {
            Kind = Jwt,
            SignMethod = method,
            PrivateKey = settings.GetValueOrDefault("priv-key", ""),
            PublicKey = settings.GetValueOrDefault("pub-key", ""),
            Ttl = duration,
        };
    }
}
