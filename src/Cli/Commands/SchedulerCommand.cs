using Keelson.Client;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Scheduling;
using Keelson.Scheduler.Configuration;
using Keelson.Tools.Serving;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson scheduler</c>: the scheduler alone, at any API server.</summary>
internal static class SchedulerCommand
{
    public static Command Create()
    {
        var options = new KubeconfigFlags(ComponentClients.Scheduler);
        Option<string> name =
            Define.Text(
                "--scheduler-name", SchedulerProfile.DefaultName, "Schedule pods with this spec.schedulerName.");
        Option<string?> file = Define.Flag<string?>(
            "--config", "Path to a KubeSchedulerConfiguration. Its profiles replace --scheduler-name.")
            .AsPath(PathKind.Unchecked);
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
                VersionGuard.RunAsync(session, end => SchedulerRunner.RunAsync(session, setup, end), stop);
            return stop => ClusterSession.RunAsync(client, access, context.Output, GuardAsync, stop);
        }));
        return command;
    }
}
