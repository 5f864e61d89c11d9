using Keelson.Base.Seams;
using Keelson.Rpc;
using Keelson.Simulation.Cluster;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.World;
using Keelson.Store;

namespace Keelson.Simulation.Users;

/// <summary>What the administrator and the users of a simulated cluster share.</summary>
internal sealed class UsersStage(SimulatedWorld world, IReadOnlyList<ClusterNode> nodes, UsersFault fault)
{
    private const long TimeoutMicroseconds = 2_000_000;

    public static IReadOnlyList<string> Names { get; } = ["ann", "bob"];

    public WorldContext Context { get; } = new(world);

    public IReadOnlyList<MemberAccess> Members { get; } = [.. nodes.Select(node => new MemberAccess(node, fault))];

    public PermissionModel Rights { get; } = new(Names.Count);

    /// <summary>No new calls or changes begin.</summary>
    public bool IsOver { get; set; }

    /// <summary>The first wrong answer.</summary>
    public string? Violation { get; set; }

    /// <summary>Calls a random member; null if there is no response, since the member may have died.</summary>
    public async Task<RpcStatus?> CallAsync(SeededRandom random, Func<MemberAccess, Task<RpcStatus>> call)
    {
        MemberAccess member = Members[random.Below(Members.Count)];
        if (!member.IsAvailable)
        {
            return null;
        }

        Task<RpcStatus?> asked = CallAsync(member, call);
        await Task.WhenAny(asked, Context.PauseAsync(TimeoutMicroseconds));
        return asked.IsCompleted ? await asked : null;
    }

    private static async Task<RpcStatus?> CallAsync(MemberAccess member, Func<MemberAccess, Task<RpcStatus>> call)
    {
        try
        {
            return await call(member);
        }
        catch (Exception exception) when (
            exception is StoreException or DiskException or StoreDamageException or ProcessKilledException)
        {
            return null;
        }
    }
}
