namespace Keelson.StoreServer.Options;

/// <summary>
/// An etcd or store at which the members of a new cluster find each other (etcd 3.6: --discovery-…).
/// </summary>
public sealed record DiscoveryOptions
{
    /// <summary>The discovery service's endpoints; empty if no such service is used.</summary>
    public IReadOnlyList<string> Endpoints { get; init; } = [];

    /// <summary>What the new cluster is called there.</summary>
    public string Token { get; init; } = "";

    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan KeepAliveTime { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Whether any certificate of the service is accepted.</summary>
    public bool TrustsAll { get; init; }

    public string AuthorityFile { get; init; } = "";

    public string CertificateFile { get; init; } = "";

    public string KeyFile { get; init; } = "";

    /// <summary>The user at the service, as <c>name:password</c> or without the password.</summary>
    public string User { get; init; } = "";

    public string Password { get; init; } = "";
}
