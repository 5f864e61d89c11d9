using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;

namespace Keelson.Simulation.Lives;

/// <summary>
/// An operator's commands in one process. They call the shipped record, rules, exchange and holds in the order in
/// which the real commands do. Units, backups and the network are modelled.
/// </summary>
internal sealed class LifeCommands(LifeRun run, LifeProcess process) : IMachineService
{
    private LifeMachine Machine => process.Machine;

    private MachineLife Life => process.Life;

    public Task<bool> IsRunningAsync()
    {
        process.Call();
        return Task.FromResult(Machine.State != ServiceState.Stopped);
    }

    public Task StopAsync()
    {
        process.Call();
        Machine.Stop();
        return Task.CompletedTask;
    }

    public Task StartAsync()
    {
        process.Call();
        Machine.Restart();
        return Task.CompletedTask;
    }

    /// <summary><c>keelson status</c>.</summary>
    public void Inspect() => Life.Settle(new MachineCommand.Inspect());

    /// <summary><c>keelson setup</c>.</summary>
    public void SetUp()
    {
        Life.Settle(new MachineCommand.Prepare());
        Life.Settle(new MachineCommand.Up(HasOwnStore: true));
        Machine.MayFound |= Machine.Stores.Count == 0 || (Machine.StoreCluster, Machine.KeysCluster) is (null, null);
        process.Call();
        Machine.Entries.TryAdd("pki", null);
        Install("up");
        if (Life.Read().Stage == MachineStage.Restored && Machine.State == ServiceState.Serving)
        {
            string token = run.NameToken();
            Life.Change(record => record.WithToken(token));
            foreach (LifeMachine held in run.Machines.Where(static other => other.State == ServiceState.Held))
            {
                process.Call();
                run.Execute(held, $"rejoin {Machine.Name}", commands => commands.Join(Machine, token, rejoins: true));
            }

            Life.Change(static record => record with { Stage = MachineStage.Settled });
        }
    }

    /// <summary><c>keelson setup join</c>.</summary>
    /// <param name="master">Null for a command without a line.</param>
    public void Join(LifeMachine? master, string token, bool rejoins)
    {
        Life.Settle(new MachineCommand.Prepare());
        if (rejoins && Life.Settle(new MachineCommand.Rejoin(token)) == MachineAction.SetAside)
        {
            LifeRun.Require(run.Rejoined.Add((Machine.Name, token)), $"{Machine.Name} was set aside twice for a line");
            try
            {
                Exchange(stage: static () => { }, record => record.Rejoining(token));
            }
            finally
            {
                run.Rejoined.RemoveWhere(each => each == (Machine.Name, token) && !HasUsed(token));
            }
        }

        Life.Settle(new MachineCommand.Join(MachineRole.Master, NamesMaster: master is not null));
        if (Life.Read().Membership is null)
        {
            string keys =
                master is { State: ServiceState.Serving } ? master.KeysCluster! : throw new IOException("no line");
            using IDisposable held = Life.Hold();
            Life.Join(() =>
            {
                process.Write(ClusterInfo.ServingCAFile, keys);
                process.Write("pki/service-accounts.key", keys);
                return Machine.Membership(hasJoined: true);
            });
            master.Entries[OwnFiles.StorePeers] = Machine.Name;
        }

        Install("join");
    }

    /// <summary><c>keelson setup --restore BACKUP --yes</c>.</summary>
    /// <param name="backup">The cluster that it is of.</param>
    /// <param name="restored">The name of the cluster that it becomes.</param>
    public void Restore(string backup, string restored)
    {
        Life.Settle(new MachineCommand.Prepare());
        LifeMachine[] others =
        [
            .. run.Machines.Where(other => other != Machine && other.KeysCluster == backup
                && other.State is ServiceState.Serving or ServiceState.Held),
        ];
        using (IDisposable? restoring = process.TryHold(MachineDirectory.RestoreLockFile))
        {
            string[] urls = Array.ConvertAll(others, static other => other.Name);
            var stopped = new StoppedMasters(Life, (url, hold) => run.Release(process, url, hold));
            stopped.RunAsync(urls, $"{Machine.Name}#{restored}", hold =>
            {
                foreach (LifeMachine other in others)
                {
                    process.Call();
                    other.Obey(record => record.WithHold(hold));
                }

                run.Replaced[restored] = others;
                Exchange(Stage, static record => record with { Stage = MachineStage.Restored, HasHadStore = true });
                return Task.CompletedTask;
            }).GetAwaiter().GetResult();
        }

        SetUp();

        void Stage()
        {
            process.Write($"{StateExchange.Stage}/{ClusterInfo.ServingCAFile}", restored);
            process.Write($"{StateExchange.Stage}/{LifeMachine.Objects}", run.NameStore(restored));
        }
    }

    /// <summary><c>keelson leave --force</c>, after the service was stopped.</summary>
    public void Leave()
    {
        Machine.Stop();
        Life.Settle(new MachineCommand.Leave(Name: null));
        using IDisposable held = Life.Hold();

        // The command gives up the store that the directory has now, and no store that was set aside.
        Machine.Stores.Remove(Machine.Entries.GetValueOrDefault(LifeMachine.Objects) ?? "");
        Life.Clear();
        Machine.MayFound = false;
    }

    /// <summary><c>keelson setup --force-new-cluster</c>. The request ends with this process.</summary>
    public void Force()
    {
        Life.Settle(new MachineCommand.Prepare());
        Life.Settle(new MachineCommand.Force());
        Machine.IsForced = true;
        try
        {
            Install(Machine.Unit!);
        }
        finally
        {
            Machine.IsForced = false;
        }
    }

    /// <summary><c>keelson uninstall</c>.</summary>
    public void Uninstall(bool deletesData)
    {
        Life.Settle(new MachineCommand.Uninstall(deletesData));
        StopAsync().GetAwaiter().GetResult();
        if (deletesData)
        {
            using IDisposable held = Life.Hold();
            Machine.Stores.Clear();
            Life.Erase();
            Machine.MayFound = false;
        }

        process.Call();
        Machine.Unit = null;
    }

    /// <summary><c>keelson restore --abandon</c>.</summary>
    public void Abandon()
    {
        run.Abandoned.Add(Machine);
        Machine.Obey(static record => record.WithoutHold(null));
    }

    private bool HasUsed(string token) => Machine.Record.UsedTokens?.Contains(token) == true;

    private void Exchange(Action stage, Func<MachineRecord, MachineRecord> next) => this.PauseAsync(() =>
    {
        using IDisposable held = Life.Hold();
        process.DeleteTree(StateExchange.Work);
        stage();
        new StateExchange(Life).Run(next, run.NextMoment());
        return Task.CompletedTask;
    }).GetAwaiter().GetResult();

    /// <summary>Returns once the service is ready.</summary>
    private void Install(string unit)
    {
        process.Call();
        Machine.Unit = unit;
        Life.Change(static record => record with { IsSetUp = true });
        StartAsync().GetAwaiter().GetResult();
        if (Machine.State is ServiceState.Failed or ServiceState.Stopped)
        {
            throw new IOException(Machine.Error);
        }
    }
}
