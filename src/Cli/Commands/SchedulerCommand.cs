using System.CommandLine;
using Keelson.Cli.Flags;
using Keelson.Hosting.Clients;
using Keelson.Scheduler;
using Keelson.Store.Host;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson scheduler</c>: the scheduler alone, at any API server.</summary>
internal static class SchedulerCommand
{
    private const string DefaultName = "default-scheduler";

    public static Command Create()
    {
        var options = new KubeconfigFlags(Components.Scheduler);
        Option<string> name =
            Define.Text("--scheduler-name", DefaultName, "Schedule pods with this spec.schedulerName.");
        var command = new Command("scheduler", "Run the scheduler, with leader election") { name };
        options.AddTo(command);
        command.SetAction((flags, _) => ClusterRunner.RunAsync("Scheduler", options, flags, (session, stop) =>
        {
            string chosen = flags.GetRequiredValue(name);
            return session.LeadAsync(
                chosen == DefaultName ? Elections.SchedulerLease : chosen,
                client => new PodScheduler(new SchedulerOptions
                {
                    Client = client,
                    Informers = session.Informers,
                    Random = new SystemRandom(),
                    Name = chosen,
                    Logger = session.Logger,
                }).RunAsync,
                stop);
        }));
        return command;
    }
}
