using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Simulation.ControlPlane;

namespace Keelson.Simulation.Watches;

/// <summary>
/// Changes pods at random, and is the model of what watches must get. It writes to the store, because the API moves no
/// pod to another node.
/// </summary>
internal sealed class PodHistory(MemoryStore store, SeededRandom random)
{
    /// <summary>Enough for a backlog to have several pieces.</summary>
    private const int PaddingMax = 8000;

    private readonly Dictionary<string, Pod> _current = [];
    private readonly List<(long Revision, string Key, Pod? Before, Pod? After)> _changes = [];

    public int Count => _changes.Count;

    public long Revision => _changes[^1].Revision;

    /// <summary>Some of these begin with others.</summary>
    public static string Draw(SeededRandom random, string prefix) => prefix + (random.Below(3) switch
    {
        0 => "1",
        1 => "10",
        _ => "2",
    });

    public long DrawRevision() => _changes[random.Below(_changes.Count)].Revision;

    public async Task ChangeAsync()
    {
        Pod pod = DrawPod();
        string key = $"/registry/pods/{pod.Metadata.Namespace}/{pod.Metadata.Name}";
        byte[] bytes = Encoding.UTF8.GetBytes(key);
        Pod? after = _current.Remove(key, out Pod? before) && random.Below(4) == 0 ? null : _current[key] = pod;
        TxnOperation write = after is null
            ? new TxnOperation.DeleteRange(new(KeyBounds.Single(bytes)))
            : new TxnOperation.Put(new(bytes, StorageCodec.Encode(pod)));
        TxnReply reply = (await store.TxnAsync(new TxnCommand { Success = [write] }, default)).Value!;
        _changes.Add((reply.Header.Revision.Value, key, before, after));
    }

    /// <summary>The first event in (after, through]; null if there is none.</summary>
    public string? FindEvent(PodQuery query, long after, long through = long.MaxValue) => (
        from change in _changes
        where change.Revision > after && change.Revision <= through
        let matched = query.Matches(change.Before)
        let matches = query.Matches(change.After)
        where (matched || matches) && query.StateOf(change.Before) != query.StateOf(change.After)
        select matches
            ? query.Describe(matched ? "MODIFIED" : "ADDED", change.After!, change.Revision)
            : query.Describe("DELETED", change.Before!, change.Revision)).FirstOrDefault();

    public IEnumerable<string> InitialEventsOf(PodQuery query, long revision) => _changes
        .Where(change => change.Revision <= revision).Reverse().DistinctBy(static change => change.Key)
        .Where(change => query.Matches(change.After))
        .Select(change => query.Describe("ADDED", change.After!, change.Revision));

    private Pod DrawPod()
    {
        string node = random.Below(4) == 0 ? "" : Draw(random, "n");
        var pod = new Pod { Metadata = ClusterUser.Meta(Draw(random, "s"), Draw(random, "p")) };
        pod.Metadata.Generation = _changes.Count + 1;
        pod.Metadata.Labels = new() { ["app"] = Draw(random, "a"), ["name"] = pod.Metadata.Name, ["node"] = node };
        pod.Metadata.Annotations = new() { ["padding"] = new string('x', random.Below(PaddingMax)) };
        pod.Spec.NodeName = node;
        return pod;
    }
}
