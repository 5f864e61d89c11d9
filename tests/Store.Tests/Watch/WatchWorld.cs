using System.Text;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.History;
using Keelson.Store.Tests.History;
using Keelson.Store.Watch;

namespace Keelson.Store.Tests.Watch;

/// <summary>
/// A hub over a real history on a simulated disk, with a list of all changes and a client for each stream.
/// </summary>
internal sealed class WatchWorld : IPreviousValues, IDisposable
{
    public static readonly WatchOptions Tiny = new()
    {
        StreamBytesMax = 1500,
        TurnBytesMax = 900,
        ItemBytesMax = 300,
        FragmentBytesMax = 400,
    };

    private readonly Dictionary<string, List<(ChangeRevision Revision, byte[] KeyValue)>> _versions = [];
    private readonly HistoryHost _host;
    private long _index;

    public WatchWorld(ulong seed, WatchOptions? options = null)
    {
        Random = new SeededRandom(seed);
        var disk = new SimulatedDisk(new SeededRandom(seed));
        _host = new HistoryHost(disk);
        History = new HistoryStore(HistoryModel.Tiny, Epochs, disk, HistoryState.Empty);
        Hub = new WatchHub(History, this, options ?? Tiny, Revision.First, new Revision(-1));
    }

    public SeededRandom Random { get; }

    public EpochGate Epochs { get; } = new();

    public HistoryStore History { get; }

    public WatchHub Hub { get; }

    public List<WatchChange> Changes { get; } = [];

    public Dictionary<long, WatchClient> Clients { get; } = [];

    public long Current { get; private set; } = 1;

    public long Compact { get; private set; } = -1;

    public WatchClient Open(long stream)
    {
        var client = new WatchClient(this, new WatchStreamId(stream));
        Clients.Add(stream, client);
        Hub.Open(client.Id);
        return client;
    }

    /// <summary>Writes one batch. Each list of changes is a revision, and a null value deletes the key.</summary>
    public void Write(params (string Key, string? Value)[][] revisions)
    {
        Append(revisions);
        Publish();
    }

    public void Write(string key, string? value) => Write([[(key, value)]]);

    public void Append(params (string Key, string? Value)[][] revisions)
    {
        foreach ((string Key, string? Value)[] changes in revisions)
        {
            Current++;
            for (int sub = 0; sub < changes.Length; sub++)
            {
                Append(new ChangeRevision(Current, sub), changes[sub].Key, changes[sub].Value);
            }
        }

        History.EndBatch(new LogIndex(++_index), new Term(1), 0);
    }

    public void Publish() => Hub.Publish(new Revision(Current), new Revision(Compact));

    public void CompactAt(long revision)
    {
        foreach (WatchChange change in Changes.Where(each => each.Revision >= Compact && each.Revision < revision))
        {
            History.MarkDead(new ChangeRevision(change.Revision, 0), change.KeyValue.Length / 2);
        }

        Compact = Math.Max(Compact, revision);
        Publish();
    }

    /// <summary>Writes a random batch over a few keys, with deletions, transactions and large values.</summary>
    public void WriteRandom()
    {
        var revisions = new List<(string, string?)[]>();
        for (int count = Random.Below(5); count >= 0; count--)
        {
            int size = Random.Below(3) == 0 ? 1 + Random.Below(6) : 1;
            IEnumerable<int> keys = Enumerable.Range(Random.Below(12), size);
            revisions.Add([.. keys.Select(key => ($"/{(char)('a' + (key % 3))}/{key % 12}", RandomValue()))]);
        }

        Write([.. revisions]);
    }

    public void Checkpoint()
    {
        _host.Checkpoint(History, History.Position);
        History.Trim();
    }

    /// <summary>Reclaims everything that watches may no longer request.</summary>
    public void Reclaim()
    {
        while (HistoryReclaim.TryBegin(History, Hub.CompactRevision, _ => false) is { } reclaim)
        {
            while (reclaim.TryTake(out HistoryWrite write))
            {
                _host.Write(write);
            }

            _host.Sync(reclaim.Files);
            reclaim.Complete();
        }
    }

    /// <summary>Lets every stream read until there is nothing left to do.</summary>
    public void Drain()
    {
        bool more = true;
        while (more)
        {
            more = Hub.Advance();
            foreach (WatchClient client in Clients.Values)
            {
                more |= client.Take(int.MaxValue) > 0;
            }
        }
    }

    /// <summary>Does what a consumer does with a revision that is only named in its queue.</summary>
    public WatchItem.Events Read(WatchItem.LargeRevision item)
    {
        using EpochPin pin = Epochs.Enter();
        var events = new RevisionEvents(History, this, item);
        List<byte> all = [];
        for (var part = new ProtoBuffer(); events.Read(part); part.Clear())
        {
            all.AddRange(part.Written);
        }

        return new(item.WatchId, item.HeaderRevision, item.Revision) { Encoded = all.ToArray(), Count = events.Count };
    }

    /// <summary>Whether previous values cannot be read.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>How many previous values the hub has read.</summary>
    public int PreviousReads { get; private set; }

    public ReadOnlySpan<byte> Find(ReadOnlySpan<byte> key, ChangeRevision change)
    {
        PreviousReads++;
        return IsDamaged
            ? throw new StoreDamageException("history", 0, "a checksum", "another")
            : Previous(Encoding.ASCII.GetString(key), change.Main).KeyValue;
    }

    public int Locate(ReadOnlySpan<byte> key, ChangeRevision change, out ChangeRevision previous)
    {
        (previous, byte[] keyValue) = Previous(Encoding.ASCII.GetString(key), change.Main);
        return keyValue.Length;
    }

    public void Dispose()
    {
        History.Dispose();
        Epochs.Dispose();
    }

    private string? RandomValue() => Random.Below(4) switch
    {
        0 => null,
        1 when Random.Below(6) == 0 => new string('x', 700),
        _ => new string('v', Random.Below(40)),
    };

    private void Append(ChangeRevision revision, string key, string? value)
    {
        byte[] previous = Previous(key, revision.Main).KeyValue;
        List<(ChangeRevision, byte[])> versions = _versions.GetValueOrDefault(key) ?? [];
        _versions[key] = versions;
        var keyValue = new KeyValueView
        {
            Key = Encoding.ASCII.GetBytes(key),
            ModRevision = revision.Revision,
            CreateRevision = new Revision(value is null ? 0 : 1),
            Version = value is null ? 0 : versions.Count + 1,
            Value = Encoding.ASCII.GetBytes(value ?? ""),
        };
        byte[] encoded = new byte[KeyValueCodec.Size(keyValue)];
        KeyValueCodec.Write(keyValue, encoded);
        HistoryFlags flags = value is null ? HistoryFlags.Tombstone : HistoryFlags.None;
        encoded.CopyTo(History.Append(revision, flags, encoded.Length));
        versions.Add((revision, value is null ? [] : encoded));
        Changes.Add(new WatchChange(revision.Main, key, value is null, Convert.ToHexString(encoded))
        {
            Previous = Convert.ToHexString(previous),
        });
    }

    private (ChangeRevision Revision, byte[] KeyValue) Previous(string key, long before) =>
        (_versions.GetValueOrDefault(key) ?? []).LastOrDefault(each => each.Revision.Main < before, (default, []));
}
