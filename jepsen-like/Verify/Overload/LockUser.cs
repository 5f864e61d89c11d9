using Google.Protobuf;
using Grpc.Core;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;

namespace Keelson.Chaos.Overload;

/// <summary>Keeps a lease alive, and with it takes a lock that others want too, again and again.</summary>
internal sealed class LockUser(EtcdChannel member, int number)
{
    private const int TtlSeconds = 10;

    private static readonly ByteString Name = ByteString.CopyFromUtf8("lock");
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(TtlSeconds / 3.0);
    private static readonly TimeSpan HoldingTime = TimeSpan.FromMilliseconds(50);

    private static readonly Method<LockRequest, LockResponse> Lock =
        MessageMethod.Create<LockRequest, LockResponse>(MethodType.Unary, "/v3lockpb.Lock/Lock", LockResponse.Parser);

    private static readonly Method<UnlockRequest, UnlockResponse> Unlock =
        MessageMethod.Create<UnlockRequest, UnlockResponse>(
            MethodType.Unary, "/v3lockpb.Lock/Unlock", UnlockResponse.Parser);

    private readonly EtcdClient _client = new(member);
    private readonly LeaseId _lease = new(1_000 + number);

    /// <summary>How often it acquired the lock.</summary>
    public int Acquisitions { get; private set; }

    /// <summary>What went wrong, such as a lease that ended although it was kept alive.</summary>
    public List<string> Faults { get; } = [];

    public async Task RunAsync(CancellationToken stopping)
    {
        Note(await _client.LeaseGrantAsync(_lease, TtlSeconds, CancellationToken.None));
        using var ended = new CancellationTokenSource();
        Task renewing = RenewAsync(ended.Token);
        await LockRepeatedlyAsync(stopping);
        await ended.CancelAsync();
        await renewing;
    }

    private async Task RenewAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            RpcResult<LeaseReply> renewed = await _client.LeaseKeepAliveAsync(_lease, CancellationToken.None);
            Note(renewed.Value is { TtlSeconds: <= 0 } ? EtcdErrors.LeaseNotFound : renewed);
            await Task.Delay(RenewalInterval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task LockRepeatedlyAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            RpcResult<LockResponse> taken = await member.CallAsync(
                Lock,
                new LockRequest { Name = Name, Lease = _lease.Value },
                EtcdCallOptions.None,
                CancellationToken.None);
            Note(taken);
            await Task.Delay(HoldingTime, CancellationToken.None);
            if (taken.Value is { } held)
            {
                Acquisitions++;
                Note(await member.CallAsync(
                    Unlock, new UnlockRequest { Key = held.Key }, EtcdCallOptions.None, CancellationToken.None));
            }
        }
    }

    private void Note<T>(RpcResult<T> result)
        where T : class
    {
        if (!result.IsOK)
        {
            Faults.Add($"a user of locks got {result.Status}");
        }
    }
}
