using Keelson.Base.Codec;
using Keelson.Simulation.World;
using Keelson.Store;

namespace Keelson.Simulation.Cluster;

/// <summary>A place for backups that is slow, has outages, loses responses and stores wrong bytes.</summary>
internal sealed class FaultyBackupTarget(SimulatedWorld world) : IBackupTarget
{
    private readonly SeededRandom _random = world.RandomOf("backup target");
    private readonly SortedDictionary<string, SortedDictionary<string, byte[]>> _folders = new(StringComparer.Ordinal);
    private long _downUntil;

    public string Place => "target";

    public bool IsFaulty { get; set; } = true;

    /// <summary>The files that have wrong bytes now.</summary>
    public HashSet<string> Spoiled { get; } = [];

    public IReadOnlyList<string> ListFolders() => [.. _folders.Keys];

    public IReadOnlyList<(string Name, long Bytes)> List(string folder) =>
        [.. Reach(folder).Select(static file => (file.Key, (long)file.Value.Length))];

    public bool TryRead(string folder, string name, PooledBuffer content)
    {
        bool exists = Reach(folder).TryGetValue(name, out byte[]? bytes);
        System.Buffers.BuffersExtensions.Write(content, bytes);
        return exists;
    }

    public void Write(string folder, string name, ReadOnlyMemory<byte> content)
    {
        byte[] stored = Reach(folder)[name] = content.ToArray();
        Spoiled.Remove($"{folder}/{name}");
        if (IsFaulty && _random.Below(30) == 0)
        {
            stored[_random.Below(stored.Length)] ^= 1;
            Spoiled.Add($"{folder}/{name}");
        }

        // The response may be lost too.
        Reach(folder);
    }

    public void Delete(string folder, string name)
    {
        Reach(folder).Remove(name);
        Spoiled.Remove($"{folder}/{name}");
    }

    private SortedDictionary<string, byte[]> Reach(string folder)
    {
        if (IsFaulty)
        {
            world.Spend(_random.Below(10_000));
            if (_random.Below(1000) == 0)
            {
                _downUntil = world.Now + _random.Below(3_000_000);
            }

            if (world.Now < _downUntil || _random.Below(40) == 0)
            {
                throw new IOException("the target does not respond");
            }
        }

        _folders.TryAdd(folder, new(StringComparer.Ordinal));
        return _folders[folder];
    }
}
