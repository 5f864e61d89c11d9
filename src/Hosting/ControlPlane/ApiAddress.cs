using System.Net;
using Keelson.Base;
using Keelson.Client;
using Keelson.NodeAgent.Network.Balancers;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.ControlPlane;

/// <summary>Lets this master hold the cluster's virtual IP while its API server can read the store.</summary>
internal sealed class ApiAddress(IPAddress address, ApiClient client, HostContext context)
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Longer than an election, during which no other master could answer either.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(5);

    private long _answered;

    public Task HoldAsync(CancellationToken stop) =>
        new VirtualAddress(address, context.Time, context.LoggerOf("Master")).RunAsync(
            () => Volatile.Read(ref _answered) is > 0 and var last && context.Time.GetElapsedTime(last) < SilenceMax,
            stop);

    public async Task CheckAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await client.FindAsync<Namespace>("", "default", stop);
                Volatile.Write(ref _answered, context.Time.GetTimestamp());
                await Task.Delay(CheckPeriod, context.Time, stop);
            }
            catch (Exception exception) when (ApiException.IsFailedRequest(exception))
            {
                await Task.Delay(RetryDelays.AfterFailure, context.Time, stop);
            }
        }
    }
}
