namespace Keelson.NodeAgent.Images;

/// <summary>A host that serves images, apart from the many ways to spell it.</summary>
/// <param name="Name">In lower case; all names of Docker Hub are <see cref="Hub"/>.</param>
/// <param name="Port">Null if none is given.</param>
internal readonly record struct RegistryAddress(string Name, int? Port)
{
    public const string Hub = "docker.io";
    public const int HttpsPort = 443;

    /// <summary>Where Docker Hub is served (containerd, core/remotes/docker/config/hosts.go).</summary>
    public const string HubServer = "registry-1.docker.io";

    /// <param name="host">HOST or HOST:PORT.</param>
    public static RegistryAddress Parse(string host)
    {
        int colon = host.LastIndexOf(':');
        if (colon < 0 || !int.TryParse(host.AsSpan(colon + 1), NumberStyles.None, null, out int port))
        {
            return new(NameOf(host), null);
        }

        return new(NameOf(host[..colon]), port);
    }

    /// <summary>The URL at which the runtime asks for the images whose names begin with this host.</summary>
    public static string ServerOf(string host) => $"https://{(host == Hub ? HubServer : host)}";

    /// <summary>Without a port, a setting holds for the default port of each scheme.</summary>
    public bool Covers(Uri server) =>
        Name == NameOf(server.Host) && (Port is null ? server.IsDefaultPort : Port == server.Port);

    private static string NameOf(string host) => host.ToLowerInvariant() switch
    {
        "index.docker.io" or HubServer => Hub,
        var name => name,
    };
}
