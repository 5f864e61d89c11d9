using System.Net;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>
/// Which pod has which addresses, locked for as long as this object lives. The file has a line for each pod, with its
/// link on the node and its addresses, and one with the addresses that were given last. A lease ends with its link at
/// the latest: so neither a crash nor a reboot loses addresses, and the file need not survive a power cut.
/// </summary>
internal sealed class AddressLeases : IDisposable
{
    private const string Last = "last";

    private readonly OpenFile _folder;
    private readonly string _path;
    private readonly Dictionary<string, IPAddress[]> _lines = [];

    /// <summary>Waits until no other call has locked the leases.</summary>
    public AddressLeases(string folder)
    {
        Directory.CreateDirectory(folder);
        _path = Path.Combine(folder, "addresses");
        _folder = new OpenFile(folder);
        try
        {
            _folder.Lock();
            foreach (string line in File.Exists(_path) ? File.ReadAllLines(_path) : [])
            {
                string[] words = line.Split(' ');
                _lines[words[0]] = [.. Addresses.ParseAll(words.Skip(1))];
            }
        }
        catch
        {
            _folder.Dispose();
            throw;
        }
    }

    public IReadOnlyList<string> Links => [.. _lines.Keys.Where(PodInterfaces.IsName)];

    public IReadOnlyList<IPAddress>? Find(string link) => _lines.GetValueOrDefault(link);

    /// <summary>The next free address of each range, so that a just released one is reused last.</summary>
    /// <exception cref="CniException">A range is full.</exception>
    public IPAddress[] Choose(IReadOnlyList<IPNetwork> ranges, KernelNetwork node)
    {
        HashSet<string> present = [.. node.Links.List().Select(static link => link.Name), Last];
        foreach (string link in _lines.Keys.Except(present).ToArray())
        {
            _lines.Remove(link);
        }

        // The routes know the pods too, if the file was deleted.
        HashSet<IPAddress> taken =
        [
            .. Links.SelectMany(link => _lines[link]),
            .. node.Routes.List().Select(static route => route.Destination)
                .Where(static network => network == PodRanges.Only(network.BaseAddress))
                .Select(static network => network.BaseAddress),
        ];
        return
        [
            .. ranges.Select(range => PodRanges.After(range, Find(Last)?.FirstOrDefault(range.Contains))
                .FirstOrDefault(address => !taken.Contains(address)) ?? throw Full(range)),
        ];
    }

    public void Add(string link, IPAddress[] addresses)
    {
        _lines[link] = _lines[Last] = addresses;
        Save();
    }

    public void Remove(string link)
    {
        if (_lines.Remove(link))
        {
            Save();
        }
    }

    public void Dispose() => _folder.Dispose();

    private static CniException Full(IPNetwork range) => new(CniErrorCode.RangeFull, string.Create(
        CultureInfo.InvariantCulture,
        $"all {PodRanges.CapacityOf(range)} addresses for pods in {range} are taken: run fewer pods on this node"));

    private void Save()
    {
        File.WriteAllLines(
            _path + ".new", _lines.Select(static line => $"{line.Key} {string.Join(' ', line.Value.AsEnumerable())}"));
        File.Move(_path + ".new", _path, overwrite: true);
    }
}
