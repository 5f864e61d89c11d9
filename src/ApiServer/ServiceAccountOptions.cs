namespace Keelson.ApiServer.Tokens;

/// <summary>What the tokens of service accounts say, and how long they last.</summary>
public sealed record ServiceAccountOptions
{
    /// <summary>kubeadm uses the same.</summary>
    internal const string DefaultIssuer = "https://kubernetes.default.svc";

    /// <summary>New tokens name the first. Those that name another are still accepted.</summary>
    public IReadOnlyList<string> Issuers { get; init; } = [DefaultIssuer];

    /// <summary>A token for the API server has one of these. By default the issuers.</summary>
    public IReadOnlyList<string> Audiences
    {
        get => field is { Count: > 0 } ? field : Issuers;
        init;
    }

    /// <summary>Files with further keys whose tokens are accepted: a former key, or the next one.</summary>
    public IReadOnlyList<string> KeyFiles { get; init; } = [];

    /// <summary>The advertised URL of the public keys; null for this server.</summary>
    public Uri? KeysUrl { get; init; }

    /// <summary>Longer requested lifetimes are reduced to this. Zero for no limit.</summary>
    public TimeSpan LifetimeMax { get; init; }

    /// <summary>The tokens of pods last a year, for programs that never reload their token.</summary>
    public bool ExtendsLifetime { get; init; } = true;
}
