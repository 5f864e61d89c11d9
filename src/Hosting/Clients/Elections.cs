using Keelson.Client;
using Keelson.Client.Elections;

namespace Keelson.Hosting.Clients;

/// <summary>
/// Leader election for the controllers and for the scheduler. The leases are upstream's, so that Kubernetes' component
/// and ours are never active together.
/// </summary>
internal static class Elections
{
    public const string ControllersLease = "kube-controller-manager";
    public const string SchedulerLease = "kube-scheduler";

    /// <summary>An election with upstream's times: another candidate takes over after 15 seconds.</summary>
    public static LeaderElectionOptions For(string lease) => new()
    {
        Namespace = "kube-system",
        Name = lease,
        Identity = $"{Environment.MachineName}_{Guid.NewGuid()}",
    };

    /// <summary>
    /// Masters take over after three seconds. That is safe because the API server refuses the writes of an ended term,
    /// and cheap because a leader that loses its lease goes on running.
    /// </summary>
    public static LeaderElectionOptions AmongMasters(string lease, string master) => For(lease) with
    {
        Identity = $"{master}_{Guid.NewGuid()}",
        LeaseDuration = TimeSpan.FromSeconds(3),
        RenewDeadline = TimeSpan.FromSeconds(2.4),
        RetryPeriod = TimeSpan.FromSeconds(0.5),
    };

    /// <summary>The machine of a candidate. Its name may have underscores too.</summary>
    public static string MachineOf(string identity) =>
        identity.LastIndexOf('_') is >= 0 and var end ? identity[..end] : identity;

    /// <summary>A client whose writes are accepted only while the elector is the leader.</summary>
    public static ApiClient Of(this ApiClient client, LeaderElector elector) =>
        new(new LeaderConnection(client.Connection, elector));

    /// <summary>Runs the work in every term that it wins, until cancelled.</summary>
    public static async Task LeadAsync(
        this LeaderElector elector, Func<CancellationToken, Task> work, CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested)
        {
            await elector.RunAsync(work, cancellation);
        }
    }
}
