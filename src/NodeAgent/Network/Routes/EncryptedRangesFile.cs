using System.Net;
using Keelson.Network;
using Keelson.Rpc.Certificates;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>
/// The ranges to which a node sends nothing in the clear (docs/formats/wireguard.md). A reboot takes their routes away,
/// and pods start again before a master answers: without the file their packets would follow the default route.
/// </summary>
/// <param name="directory">The node's.</param>
internal sealed class EncryptedRangesFile(string directory)
{
    private readonly string _path = Path.Combine(directory, "wireguard-ranges");

    public IPNetwork[] Read() => File.Exists(_path) ? [.. Addresses.ParseNetworks(File.ReadAllLines(_path))] : [];

    /// <summary>Without ranges there is no file.</summary>
    public void Write(IEnumerable<IPNetwork> ranges)
    {
        string text = string.Concat(ranges.Select(static range => $"{range}\n"));
        if (text.Length > 0)
        {
            Directory.CreateDirectory(directory);
            PrivateFiles.Write(_path, text);
        }
        else if (File.Exists(_path))
        {
            File.Delete(_path);
        }
    }
}
