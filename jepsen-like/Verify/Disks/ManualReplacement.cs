using Google.Protobuf;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;
using Keelson.Etcd;
using Keelson.Rpc;
using Member = Keelson.Chaos.Servers.Member;

namespace Keelson.Chaos.Disks;

/// <summary>Replaces a member as an operator does: remove, stop, empty, add, start.</summary>
internal static class ManualReplacement
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>A cluster refuses changes until its members have been connected for some seconds.</summary>
    public static async Task RunAsync(Cluster cluster, Member member, CancellationToken stopping)
    {
        MemberCalls other = cluster.Members.First(each => each != member).Calls;
        string url = $"{member.Plan.PeerScheme}://{member.Plan.Peer}";
        await Polling.UntilAsync(
            $"{member.Plan.Name} is removed",
            async _ => await FindAsync() is not { } id
                || await CallAsync<MemberRemoveResponse>(new MemberRemoveRequest { ID = id }) is not null,
            stopping: stopping);

        // A removed member may have exited already.
        member.Process.Dispose();
        Directory.Delete(member.DataFolder, recursive: true);
        await Polling.UntilAsync(
            $"{member.Plan.Name} is added",
            async _ => await FindAsync() is not null
                || await CallAsync<MemberAddResponse>(new MemberAddRequest { PeerURLs = { url } }) is not null,
            stopping: stopping);

        // The new member asks any of the others for the list, so all must have applied the change.
        await cluster.WaitUntilReadyAsync(except: member, stopping);
        MemberPlan plan = member.Plan;
        member.Plan = plan with { State = "existing" };
        member.Process.Start();
        member.Plan = plan;
        await cluster.WaitUntilReadyAsync(except: null, stopping);

        async Task<ulong?> FindAsync() => !await other.ServesAsync()
            ? throw new IOException($"{other.Name} does not serve")
            : (await CallAsync<MemberListResponse>(new MemberListRequest())).Members
                .FirstOrDefault(each => each.PeerURLs.Contains(url))?.ID;

        async Task<T> CallAsync<T>(IMessage request)
            where T : class, IMessage, new()
        {
            RpcResult<T> reply = await other.CallAsync<T>("etcdserverpb.Cluster", request, Timeout);
            return MemberCalls.IsRefusal(reply.Status)
                ? throw new InvalidOperationException("the server changes no members: leave Replace out of --fault")
                : reply.Value ?? throw new IOException(reply.Status.Message);
        }
    }
}
