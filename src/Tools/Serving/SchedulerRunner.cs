using Keelson.Client;
using Keelson.Client.Elections;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Scheduling;
using Keelson.Scheduler;
using Keelson.Scheduler.Configuration;
using Keelson.Store.Host;

namespace Keelson.Tools.Serving;

/// <summary>Runs a scheduler alone, as the leader unless its configuration turns elections off.</summary>
internal static class SchedulerRunner
{
    public static Task RunAsync(ClusterSession session, SchedulerSetup setup, CancellationToken stop)
    {
        PodScheduler Create(ApiClient client) => new(new SchedulerOptions
        {
            Client = client,
            Informers = session.Informers,
            Random = new SystemRandom(),
            Configuration = setup.Configuration,
            Logger = session.Logger,
        });

        // A second scheduler must not wait for the lease of the first.
        string[] names = [.. setup.Configuration.Profiles.Select(static profile => profile.Name)];
        LeaderElectionOptions? election = setup.Elect(
            Elections.For(names.Contains(SchedulerProfile.DefaultName) ? Elections.SchedulerLease : names[0]));
        return election is null
            ? Create(session.Client).RunAsync(stop)
            : session.LeadAsync(election, client => Create(client).RunAsync, stop);
    }
}
