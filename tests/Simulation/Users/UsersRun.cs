using Keelson.Simulation.Cluster;
using Keelson.Simulation.Network;
using Keelson.Store.Mvcc;

namespace Keelson.Simulation.Users;

/// <summary>
/// Simulates a cluster whose users and roles change, under faults of machines and network, for one seed. No write may
/// be acknowledged whose permission was revoked before it was sent, and none refused that was permitted. In the end all
/// members have the same users, also after a power failure of all.
/// </summary>
internal sealed class UsersRun
{
    private const long Second = 1_000_000;
    private const long LivenessMicroseconds = 120 * Second;
    private const int ClientsCount = 6;

    private readonly ulong _seed;
    private readonly ClusterStage _stage;
    private readonly UsersStage _users;
    private readonly Administrator _administrator;
    private readonly UserClient[] _clients;

    public UsersRun(ulong seed, UsersFault fault = UsersFault.None)
    {
        _seed = seed;
        _stage = new ClusterStage(seed, ClusterCanary.None, hasLoad: false);
        _users = new UsersStage(_stage.World, _stage.Nodes, fault);
        _administrator = new Administrator(_stage.World, _users);
        _clients =
            [.. Enumerable.Range(0, ClientsCount).Select(number => new UserClient(_stage.World, _users, number))];
    }

    public SeedReport Run()
    {
        string? error;
        try
        {
            Task living = Begin(LiveAsync);
            _stage.RunUntil(_stage.Load.SafetyMicroseconds, () => _users.Violation is not null || living.IsFaulted);
            EndFaults();
            error = Finish(living, "what was under way does not end")
                ?? Finish(Begin(SettleAsync), "nobody answers")
                ?? CheckMembers("")
                ?? CheckRestart();
        }
        catch (Exception exception)
        {
            error = $"{exception}";
        }

        _stage.Nodes.ForEach(node => node.Crash(losesPower: false));
        return Report(_users.Violation ?? error);
    }

    private async Task LiveAsync()
    {
        await _administrator.PrepareAsync();
        await Task.WhenAll([_administrator.RunAsync(), .. _clients.Select(static client => client.RunAsync())]);
    }

    /// <summary>Without faults, everybody gets a response, and the right one.</summary>
    private async Task SettleAsync()
    {
        PermissionModel.Facts now = _users.Rights.Now;
        foreach (PermissionModel.Facts next in (PermissionModel.Facts[])[
            now with { IsEnabled = true },
            now with { IsEnabled = true, RoleMayWrite = true },
            (now with { IsEnabled = true, RoleMayWrite = true }).With(0, hasRole: true),
            (now with { IsEnabled = true, RoleMayWrite = true }).With(0, hasRole: true).With(1, hasRole: false)])
        {
            if (!AreSame(next, _users.Rights.Now))
            {
                await _administrator.ChangeAsync(next);
            }
        }

        foreach (UserClient client in _clients)
        {
            while (await client.WriteAsync() is null)
            {
                await _users.Context.PauseAsync(Second / 10);
            }
        }
    }

    private static bool AreSame(PermissionModel.Facts left, PermissionModel.Facts right) =>
        (left.IsEnabled, left.RoleMayWrite) == (right.IsEnabled, right.RoleMayWrite)
        && left.HasRole.SequenceEqual(right.HasRole);

    private Task Begin(Func<Task> work)
    {
        Task begun = Task.CompletedTask;
        _users.Context.Run(() => begun = work());
        return begun;
    }

    private void EndFaults()
    {
        _users.IsOver = true;
        _stage.Faults.ForEach(static plan => plan.End());
        _stage.NetworkFaults.Stop();
        _stage.Network.Settings = NetworkSettings.Good;
        _stage.ClientLoad.IsOver = true;
    }

    private string? Finish(Task work, string otherwise)
    {
        bool isDone = _stage.RunUntil(_stage.World.Now + LivenessMicroseconds, () => work.IsCompleted);
        return work.Exception is { } exception ? $"{exception}" : isDone ? null : otherwise;
    }

    private List<ClusterNode> IntactNodes =>
    [
        .. _stage.Nodes.Zip(_stage.Faults).Where(static each => !each.Second.IsDestroyed)
            .Select(static each => each.First),
    ];

    /// <summary>
    /// All have applied the same log, up to at least this index: a restarted member applies its log again.
    /// </summary>
    private bool HaveConverged(long least) => IntactNodes.TrueForAll(static node => node.IsServing)
        && IntactNodes.Select(static node => (node.Engine!.State.AppliedIndex, node.Engine.State.ChainHash)).Distinct()
            .ToList() is [{ AppliedIndex: var applied }] && applied.Value >= least;

    private string? CheckMembers(string when, long least = 0)
    {
        if (!_stage.RunUntil(_stage.World.Now + LivenessMicroseconds, () => HaveConverged(least)))
        {
            return $"the members do not come to the same state{when}";
        }

        return IntactNodes.Select(UsersOf).Distinct().Count() == 1 ? null : $"the members have different users{when}";
    }

    private string? CheckRestart()
    {
        string before = UsersOf(IntactNodes[0]);
        long applied = IntactNodes[0].Engine!.State.AppliedIndex.Value;
        IntactNodes.ForEach(static node => node.Crash(losesPower: true));
        return CheckMembers(" after a restart", applied)
            ?? (UsersOf(IntactNodes[0]) == before ? null : "after a restart there are other users");
    }

    /// <summary>Everything that a member's store has about users.</summary>
    private static string UsersOf(ClusterNode node) => string.Join('\n', node.Engine!.Readers
        .Settings(AuthSettings.Prefix)
        .Select(static setting => $"{Convert.ToHexString(setting.Name)} {Convert.ToHexString(setting.Value)}"));

    private SeedReport Report(string? error) => new(_seed, $"{_stage.Settings}\n{_stage.Load}")
    {
        Violation = error,
        Journal = _stage.World.Journal,
        TraceHash = _stage.World.Trace.Value,
        Events = _stage.World.Count,
        Calls = (_clients.Sum(static client => client.Permitted + client.Refused),
            _clients.Sum(static client => client.Permitted)),
        VirtualMicroseconds = _stage.World.Now,
        Boots = _stage.Nodes.Sum(static node => node.Boots),
        Terms = _stage.Terms,
        States = _stage.Nodes.Sum(static node => node.InstalledStates),
    };
}
