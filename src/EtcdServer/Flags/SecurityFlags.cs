namespace Keelson.EtcdServer.Flags;

/// <summary>TLS, authentication and what browsers may do.</summary>
internal static class SecurityFlags
{
    public const string Title = "Security";

    public static readonly Flag[] All =
    [
        .. TlsFlags.All,
        Flag.Served("cors", FlagKind.List, "",
            "Origins of web pages that may call the store (empty: none; *: all).",
            static (options, value) => options with { Cors = value.Words }),
        Flag.Served("host-whitelist", FlagKind.List, "",
            "Allowed HTTP Host headers (*: all; empty: all that cannot come from a web page).",
            static (options, value) => options with { HostWhitelist = value.Words }),
        Flag.Served("auth-token", FlagKind.Text, "simple",
            "Token type: simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m.",
            static (options, value) => options with { AuthToken = value.Text }),
        Flag.Served("bcrypt-cost", FlagKind.Unsigned, "10",
            "Cost of hashing a password, from 4 to 31; each step doubles the time.",
            static (options, value) => options with { BcryptCost = value.Number }),
        Flag.Served("auth-token-ttl", FlagKind.Unsigned, "300",
            "Idle lifetime of simple tokens, in seconds.",
            static (options, value) => options with { AuthTokenSeconds = value.Number }),
    ];
}
