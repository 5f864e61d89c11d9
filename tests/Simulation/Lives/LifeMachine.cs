using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;

namespace Keelson.Simulation.Lives;

internal enum ServiceState
{
    Stopped,

    /// <summary>Its start has ended with an error.</summary>
    Failed,

    Held,
    Serving,
}

/// <summary>
/// A master's disk and its service. A store and a CA are one file each, which names their cluster: what the store
/// does with its data has simulations of its own.
/// </summary>
internal sealed class LifeMachine(string name, LifeRun run)
{
    public const string Objects = "store/root-0";
    public const string Volume = "node/volumes/db";

    private LifeProcess? _service;

    public string Name => name;

    public LifeFault Fault => run.Fault;

    public SortedDictionary<string, string?> Entries { get; } = new(StringComparer.Ordinal)
    {
        ["node"] = null,
        ["node/volumes"] = null,
        [Volume] = "rows",
    };

    public List<HeldFile> Locks { get; } = [];

    /// <summary>"up" or "join"; null if none is installed.</summary>
    public string? Unit { get; set; }

    public ServiceState State { get; private set; }

    /// <summary>The last words of a start that has failed.</summary>
    public string Error { get; private set; } = "";

    /// <summary>Whether an operator has asked for a new cluster here, which has not served yet.</summary>
    public bool MayFound { get; set; }

    /// <summary>Whether a command is asking the service for a forced start.</summary>
    public bool IsForced { get; set; }

    /// <summary>Whether an upgrade from a release without a record is still under way.</summary>
    public bool IsUpgrading { get; set; }

    /// <summary>The stores that no command has given up, each by the text of its file.</summary>
    public HashSet<string> Stores { get; } = [];

    public string? StoreCluster => Entries.GetValueOrDefault(Objects)?.Split(' ')[0];

    public string? KeysCluster => Entries.GetValueOrDefault(ClusterInfo.ServingCAFile);

    public MachineRecord Record => new LifeProcess(this, Interruption.None, 0).Life.Read();

    public MachineFile Membership(bool hasJoined) => new()
    {
        IsMaster = true,
        HasJoined = hasJoined,
        Name = name,
        Address = "10.0.0.1",
        Servers = ["10.0.0.1:6443"],
        Introducers = [],
        Flags = [],
    };

    public void Stop()
    {
        _service?.End();
        (_service, State) = (null, ServiceState.Stopped);
    }

    /// <summary>As systemd does it: a unit whose condition fails is skipped, and one that dies starts again.</summary>
    public void Restart()
    {
        for (bool isDue = true; isDue;)
        {
            Stop();
            if (Unit is null || !Entries.ContainsKey(Unit == "up" ? "pki" : RecordFile.Name))
            {
                return;
            }

            LifeProcess service = _service = run.Spawn(this, isService: true);
            try
            {
                State = Start(service);
            }
            catch (Exception failure) when (failure is IOException or ProcessEndedException)
            {
                service.End();
                (State, Error) = (ServiceState.Failed, failure.Message);
            }

            isDue = service.WasInterrupted;
        }
    }

    /// <summary>A request of a restore. False if no process is there to take it.</summary>
    public bool Obey(Func<MachineRecord, MachineRecord> change)
    {
        if (State is not (ServiceState.Serving or ServiceState.Held))
        {
            return false;
        }

        bool isHeld = new LifeProcess(this, Interruption.None, 0).Life.Change(change).Holds is not null;
        if (isHeld != (State == ServiceState.Held))
        {
            Restart();
        }

        return true;
    }

    /// <summary>What the service repeats in the background.</summary>
    public void ReleaseAbandoned()
    {
        if (State is ServiceState.Serving or ServiceState.Held && Fault != LifeFault.MastersNotReleased)
        {
            var process = new LifeProcess(this, Interruption.None, 0);
            new StoppedMasters(process.Life, (url, hold) => run.Release(process, url, hold))
                .ReleaseAbandonedAsync().GetAwaiter().GetResult();
        }
    }

    private ServiceState Start(LifeProcess service)
    {
        MachineLife life = service.Life;
        MachineAction action = life.Settle(
            Unit == "up"
                ? new MachineCommand.Up(HasOwnStore: true)
                : new MachineCommand.Join(MachineRole.Master, false));
        if (Unit == "join" && life.Read().Membership is null)
        {
            throw new IOException("the address of a master is missing: `keelson token create` prints the join command");
        }

        life.Hold();
        if (action == MachineAction.WaitForRestore)
        {
            return ServiceState.Held;
        }

        if (StoreCluster is null)
        {
            CreateStore(service);
        }

        run.NoteServing(this);
        life.Change(record => record with
        {
            HasHadStore = true,
            LastName = name,
            LastFlags = [],
            Membership = Membership(hasJoined: Unit == "join"),
        });
        MayFound = false;
        if (!IsUpgrading)
        {
            life.Convert(static _ => { });
        }

        return ServiceState.Serving;
    }

    /// <summary>A member gets its store from its peers. Without any, it founds a cluster.</summary>
    private void CreateStore(LifeProcess service)
    {
        if (IsForced || (Unit == "up" && !Entries.ContainsKey(OwnFiles.StorePeers)))
        {
            LifeRun.Require(MayFound, $"{name} serves an empty cluster");
            service.Write(ClusterInfo.ServingCAFile, KeysCluster ?? run.NameCluster());
            service.Write("admin.kubeconfig", "");
        }

        LifeRun.Require(KeysCluster is not null, $"{name} serves a half-joined cluster");
        service.Write(Objects, run.NameStore(KeysCluster!));
        Stores.Add(Entries[Objects]!);
    }
}
