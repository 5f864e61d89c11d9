using Keelson.Simulation.OneNode;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;

namespace Keelson.Simulation.Histories;

/// <summary>
/// Writes new keys through every machine that serves, however stale it is, and knows which of them the cluster owes.
/// </summary>
internal sealed class HistoryWrites
{
    private const int TimeoutMilliseconds = 3000;

    private readonly HistoryStage _stage;
    private readonly SeededRandom _random;
    private readonly Dictionary<ulong, SortedList<long, string>> _keysByRevision = [];
    private readonly Dictionary<HistoryMachine, (RunningMember Member, long Began)> _latest = [];
    private readonly Dictionary<ulong, HashSet<string>> _inherited = [];

    public HistoryWrites(HistoryStage stage)
    {
        _stage = stage;
        _random = stage.World.RandomOf("writes");
        PlanNext();
    }

    /// <summary>
    /// A machine whose disk was just set back. If it was the only voter then, it takes writes without asking anybody,
    /// and need only name their loss.
    /// </summary>
    public HistoryMachine? SetBackMachine { get; set; }

    public int Sent { get; private set; }

    public int Acknowledged { get; private set; }

    public static HashSet<string> ReadKeys(RunningMember member) =>
    [
        .. EngineCalls.Read(member.Engine.Engine, new Model.Operation.Range("\0", "\0")).KeyValues
            .Select(static pair => pair.Key),
    ];

    /// <summary>Whether the machine serves, and has acknowledged a write that began after a time.</summary>
    public bool HasWorkedSince(HistoryMachine machine, long time) =>
        _latest.TryGetValue(machine, out var latest) && latest.Member == machine.Serving && latest.Began >= time;

    /// <summary>
    /// Called when a founding, a restore or a forced start has made a cluster that must have these keys.
    /// </summary>
    public void Begin(ulong generation, HashSet<string> keys) =>
        _stage.Require(_inherited.TryAdd(generation, keys), $"a second cluster has the generation {generation:x}");

    /// <summary>Called when a majority's disks were set back to a time at which the cluster had these keys.</summary>
    public void SetBack(ulong generation, HashSet<string> keys)
    {
        _inherited[generation] = keys;
        KeysOf(generation).Clear();
    }

    /// <summary>Returns a check that a member has all that was acknowledged by now, or has named its loss.</summary>
    public Action<HistoryMachine> PrepareCheck(ulong generation)
    {
        string[] owed = [.. _inherited[generation], .. KeysOf(generation).Values];
        return machine =>
        {
            HashSet<string> keys = ReadKeys(machine.Serving!);
            string? lost = owed.FirstOrDefault(key => !keys.Contains(key));
            _stage.Require(lost is null, $"{machine} has lost the acknowledged write {lost}");
            string? dropped = machine.Volume.Acknowledged.Find(key => !keys.Contains(key));
            _stage.Require(dropped is null, $"{machine} has dropped its write {dropped} without naming the loss");
        };
    }

    private SortedList<long, string> KeysOf(ulong generation)
    {
        _keysByRevision.TryAdd(generation, []);
        return _keysByRevision[generation];
    }

    private void PlanNext() => _stage.World.After(_random.Below(HistoryStage.Second / 2), "writes", () =>
    {
        foreach (HistoryMachine machine in _stage.Machines.Where(_ => _random.Below(2) == 0))
        {
            machine.Serving?.Process.Post(() => _stage.Watch(machine, WriteAsync(machine)));
        }

        PlanNext();
    });

    private async Task WriteAsync(HistoryMachine machine)
    {
        if (machine.Serving is not { } member)
        {
            return;
        }

        long began = _stage.World.Now;
        string key = $"{++Sent}-{machine}-at-{began / 1000}";
        SortedList<long, string> keys = KeysOf(member.Generation);
        long floor = keys.Count == 0 ? 0 : keys.Keys[^1];
        if (await TryPutAsync(member, key) is not { } revision || member.Process.IsKilled)
        {
            return;
        }

        bool isExcused = machine == SetBackMachine && member.Engine.Replica.Status.Configuration.Voters.Count == 1
            && member.Engine.Replica.Status.Leader == member.Cluster.Identity.Member;
        _stage.Require(
            isExcused || (revision > floor && keys.TryAdd(revision, key)),
            $"two groups take writes in {member.Generation:x}: {key} has revision {revision} after {floor}");
        Acknowledged++;
        machine.Volume.Acknowledged.Add(key);
        _latest[machine] = (member, began);
    }

    private static async Task<long?> TryPutAsync(RunningMember member, string key)
    {
        byte[] request = Model.RequestEncoder.Encode(new Model.Operation.Put(key, "value"));
        try
        {
            RequestOutcome outcome = await member.Engine.Engine.ProposeAsync(
                RequestKind.Put, request, null, timeout: new ProposalTimeout(TimeoutMilliseconds, default));
            return outcome.Error == StoreError.None ? outcome.Revision.Value : null;
        }
        catch (Exception exception) when (exception is StoreException || member.End is not null)
        {
            return null;
        }
    }
}
