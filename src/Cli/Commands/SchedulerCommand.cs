using System.CommandLine;
using Keelson.Cli.Flags;
using Keelson.Client;
using Keelson.Client.Elections;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Scheduling;
using Keelson.Scheduler;
using Keelson.Scheduler.Configuration;
using Keelson.Store.Host;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson scheduler</c>: the scheduler alone, at any API server.</summary>
internal static class SchedulerCommand
{
    public static Command Create()
    {
        var options = new KubeconfigFlags(Components.Scheduler);
        Option<string> name =
            Define.Text(
                "--scheduler-name", SchedulerProfile.DefaultName, "Schedule pods with this spec.schedulerName.");
        Option<string?> file = Define.Flag<string?>(
            "--config", "Path to a KubeSchedulerConfiguration. Its profiles replace --scheduler-name.");
        var command = new Command("scheduler", "Run the scheduler, with leader election") { name, file };
        options.AddTo(command);
        command.SetAction((flags, _) => ClusterRunner.RunHostAsync("Scheduler", options, flags, (access, context) =>
        {
            SchedulerSetup setup = flags.GetValue(file) is { } path
                ? SchedulerSetup.Read(path)
                : new(SchedulerConfiguration.Named(flags.GetRequiredValue(name)));
            access = access with { Kubeconfig = access.Kubeconfig ?? setup.Kubeconfig };
            ApiClient client = options.Connect(access);
            Task GuardAsync(ClusterSession session, CancellationToken stop) =>
                VersionGuard.RunAsync(session, end => RunAsync(session, setup, end), stop);
            return stop => ClusterSession.RunAsync(client, access, context.Output, GuardAsync, stop);
        }));
        return command;
    }

    private static Task RunAsync(ClusterSession session, SchedulerSetup setup, CancellationToken stop)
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
