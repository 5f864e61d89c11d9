using Keelson.StoreServer.Options;

namespace Keelson.EtcdServer.Flags;

/// <summary>How the members of a new cluster find each other when --initial-cluster does not name them.</summary>
internal static class DiscoveryFlags
{
    public static readonly Flag[] All =
    [
        Flag.Served("discovery-srv", FlagKind.Text, "",
            "DNS domain whose SRV records _etcd-server._tcp and _etcd-server-ssl._tcp name the members.",
            static (options, value) => options with { DiscoverySrv = value.Text }),
        Flag.Served("discovery-srv-name", FlagKind.Text, "",
            "Suffix of the SRV service name: _etcd-server-SUFFIX.",
            static (options, value) => options with { DiscoverySrvName = value.Text }),
        Service("discovery-endpoints", FlagKind.List, "",
            "Endpoints of the discovery service: a running etcd or Keelson store.",
            static (service, value) => service with { Endpoints = value.Words }),
        Service("discovery-token", FlagKind.Text, "",
            "Discovery token. The cluster size is read from /_etcd/registry/TOKEN/_config/size.",
            static (service, value) => service with { Token = value.Text }),
        Service("discovery-dial-timeout", FlagKind.Duration, "2s", "Connection timeout for discovery.",
            static (service, value) => service with { DialTimeout = value.Duration }),
        Service("discovery-request-timeout", FlagKind.Duration, "5s", "Request timeout for discovery.",
            static (service, value) => service with { RequestTimeout = value.Duration }),
        Service("discovery-keepalive-time", FlagKind.Duration, "2s", "Ping interval for discovery.",
            static (service, value) => service with { KeepAliveTime = value.Duration }),
        Service("discovery-keepalive-timeout", FlagKind.Duration, "6s", "Ping timeout for discovery.",
            static (service, value) => service with { KeepAliveTimeout = value.Duration }),
        Flag.WithoutEffect("discovery-insecure-transport", FlagKind.Boolean, "true",
            "Connect without TLS.", "the endpoints' https:// or http:// says it"),
        Service("discovery-insecure-skip-tls-verify", FlagKind.Boolean, "false",
            "Do not verify the discovery service's certificate.",
            static (service, value) => service with { TrustsAll = value.Boolean }),
        Service("discovery-cert", FlagKind.Path, "", "Client certificate for discovery.",
            static (service, value) => service with { CertificateFile = value.Text }),
        Service("discovery-key", FlagKind.Path, "", "Private key for --discovery-cert.",
            static (service, value) => service with { KeyFile = value.Text }),
        Service("discovery-cacert", FlagKind.Path, "", "CA bundle for discovery.",
            static (service, value) => service with { AuthorityFile = value.Text }),
        Service("discovery-user", FlagKind.Text, "", "User for discovery: name:password.",
            static (service, value) => service with { User = value.Text }),
        Service("discovery-password", FlagKind.Text, "", "Password, if not in --discovery-user.",
            static (service, value) => service with { Password = value.Text }),
    ];

    /// <summary>Whether its value is not to be shown.</summary>
    public static bool IsSecret(Flag flag) => flag.Name is "discovery-user" or "discovery-password";

    /// <summary>etcd 3.6, embed/config.go: Validate.</summary>
    public static IEnumerable<string> Check(StoreServerOptions options)
    {
        DiscoveryOptions service = options.Discovery;
        bool[] ways = [options.InitialCluster.Length > 0, options.DiscoverySrv.Length > 0, service.Endpoints.Count > 0];
        if (ways.Count(static isUsed => isUsed) > 1)
        {
            yield return "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", "
                + "\"discovery-endpoints\" or \"discovery-srv\"";
        }

        if (service.Token.Length > 0 != service.Endpoints.Count > 0)
        {
            yield return "both --discovery-token and --discovery-endpoints must be set";
        }

        if (service.Endpoints.Any(string.IsNullOrWhiteSpace))
        {
            yield return "--discovery-endpoints must not contain empty endpoints";
        }
    }

    private static Flag Service(
        string name,
        FlagKind kind,
        string initial,
        string help,
        Func<DiscoveryOptions, FlagValue, DiscoveryOptions> apply) =>
        Flag.Served(name, kind, initial, help, (options, value) =>
            options with { Discovery = apply(options.Discovery, value) });
}
