using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters;

/// <summary>Uses the cluster as clients do, and asks <c>keelson status</c> whenever that fails for long.</summary>
/// <param name="probes">Null if the run has no pods that serve.</param>
internal sealed class StatusAudit(Testbed testbed, RunClock clock, ProbePods? probes)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly StatusJudge _judge = new();

    /// <summary>Each time that the status passed although clients had failed for long.</summary>
    public IReadOnlyList<string> Lies => _judge.Lies;

    /// <summary>How often the status was asked during a long failure.</summary>
    public int Verdicts => _judge.Verdicts;

    public async Task RunAsync(CancellationToken stopping)
    {
        for (int turn = 0; await Polling.SleepAsync(Pause, stopping); turn++)
        {
            _judge.NoteClients(clock.Now, await FindProblemAsync());
            if (_judge.IsDue(clock.Now))
            {
                TestMachine master = testbed.Masters[turn % testbed.Masters.Count].Machine;
                _judge.NoteStatus(master.Name, passes: await RecoveryCheck.ReadStatusAsync(master) is null);
            }
        }
    }

    /// <summary>Null if some master takes a pod, and the probe pods reach each other and their Services.</summary>
    public async Task<string?> FindProblemAsync()
    {
        foreach (MasterMachine master in testbed.Masters)
        {
            if (await Polling.TryAsync(cancellation => AdmitsAsync(master, cancellation)))
            {
                return probes is null ? null : await probes.FindInTrafficAsync(master);
            }
        }

        return "no master admits a pod";
    }

    private static async Task<bool> AdmitsAsync(MasterMachine master, CancellationToken cancellation)
    {
        var pod = new Pod
        {
            Metadata = { Namespace = "default", Name = "never-stored" },
            Spec = { Containers = [new() { Name = "main", Image = NodeRuntime.Image }] },
        };
        await master.Api.Connection.SendAsync(
            new(Client.ApiVerb.Create, pod.Kind) { Namespace = "default", Body = pod, IsDryRun = true }, cancellation);
        return await master.ServesAsync(cancellation);
    }
}
