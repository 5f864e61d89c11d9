using System.Runtime.InteropServices;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer;

/// <summary>The version that this server and its program report.</summary>
public static class ServedVersion
{
    /// <inheritdoc cref="EtcdVersion"/>
    public const string Server = EtcdVersion.Server;

    /// <inheritdoc cref="EtcdVersion.Cluster"/>
    public const string Cluster = EtcdVersion.Cluster;

    /// <inheritdoc cref="EtcdVersion.Storage"/>
    public const string Storage = EtcdVersion.Storage;

    public static string Program { get; } =
        typeof(ServedVersion).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";

    /// <summary>
    /// What --version prints: etcd's format, which its test suites parse, and this program's real identity.
    /// </summary>
    public static string Text { get; } = string.Join(
        '\n',
        $"etcd Version: {Server}",
        $"Keelson Version: {Program}",
        $".NET Version: {Environment.Version}",
        $"OS/Arch: {RuntimeInformation.RuntimeIdentifier}");
}
