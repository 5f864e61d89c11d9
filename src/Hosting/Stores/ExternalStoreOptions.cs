using System.Net.Security;
using Keelson.Hosting.Flags;

namespace Keelson.Hosting.Stores;

/// <summary>An etcd or a Keelson store that runs elsewhere.</summary>
/// <param name="Servers">Comma-separated URLs.</param>
/// <param name="FlagName">The setting that named them, for messages.</param>
internal sealed record ExternalStoreOptions(string Servers, string FlagName = FlagNames.StoreUrls)
{
    public Func<SslClientAuthenticationOptions>? TlsPerConnection { get; init; }
}
