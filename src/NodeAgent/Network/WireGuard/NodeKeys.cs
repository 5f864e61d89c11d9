using Keelson.Network.WireGuard;
using Keelson.Rpc.Certificates;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>A node's private keys, which never leave it, and their file (docs/formats/wireguard.md).</summary>
/// <remarks>It is no record, which would print the keys.</remarks>
internal sealed class NodeKeys(string direct, string relayed, PublishedKeys published)
{
    private const string FileName = "wireguard-keys";

    public string Direct => direct;

    public string Relayed => relayed;

    public PublishedKeys Published => published;

    public static string PathIn(string directory) => Path.Combine(directory, FileName);

    /// <summary>Null if there is no file, if it is damaged, or if it came with a copy of another node's disk.</summary>
    public static async Task<NodeKeys?> FindAsync(
        WireGuardOptions node, WireGuardTools tools, CancellationToken cancellation)
    {
        string path = PathIn(node.DataDirectory);
        return File.Exists(path)
            && await File.ReadAllLinesAsync(path, cancellation) is [var name, var rotation, var one, var other, ..]
            && name == node.NodeName && PublishedKeys.IsKey(one) && PublishedKeys.IsKey(other)
            ? await CompleteAsync(one, other, rotation, tools, cancellation)
            : null;
    }

    /// <summary>The keys are on the disk before anybody learns of them.</summary>
    public static async Task<NodeKeys> CreateAsync(
        WireGuardOptions node, string rotation, WireGuardTools tools, CancellationToken cancellation)
    {
        string one = await tools.CreateKeyAsync(cancellation), other = await tools.CreateKeyAsync(cancellation);
        NodeKeys keys = await CompleteAsync(one, other, rotation, tools, cancellation);
        Directory.CreateDirectory(node.DataDirectory);
        PrivateFiles.Write(PathIn(node.DataDirectory), $"{node.NodeName}\n{rotation}\n{one}\n{other}\n");
        return keys;
    }

    private static async Task<NodeKeys> CompleteAsync(
        string direct, string relayed, string rotation, WireGuardTools tools, CancellationToken cancellation) => new(
        direct,
        relayed,
        new PublishedKeys(
            await tools.DerivePublicKeyAsync(direct, cancellation),
            await tools.DerivePublicKeyAsync(relayed, cancellation),
            rotation));
}
