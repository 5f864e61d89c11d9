using System.Net;
using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.NodeAgent;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Membership;

/// <summary>
/// Prepares a data directory for a machine that joins a cluster. It changes nothing in the cluster: the node and the
/// member come when the machine runs.
/// </summary>
/// <param name="Servers">Masters as HOST:PORT.</param>
/// <param name="Token">Authenticates this machine.</param>
/// <param name="Hash">Authenticates the master.</param>
/// <param name="Key">Decrypts the <see cref="MasterSecrets"/>; null for a node.</param>
internal sealed record ClusterJoin(IReadOnlyList<string> Servers, string Token, string Hash, byte[]? Key)
{
    /// <summary>Roles that were made a moment ago may not have reached every API server.</summary>
    private static readonly TimeSpan RbacTimeout = TimeSpan.FromSeconds(3);

    /// <summary>A lost node counts as ready for 50 s, and the controller looks every 5 s.</summary>
    private static readonly TimeSpan ReadyAfterLossMax = TimeSpan.FromSeconds(60);

    /// <summary>Tells the user what takes long.</summary>
    public Action<string> Report { get; init; } = static _ => { };

    /// <summary>The key is for an arbiter's files instead of a master's.</summary>
    public bool IsArbiter { get; init; }

    /// <param name="directory">Has not joined yet.</param>
    /// <param name="address">The machine's; null for the one from which it reaches the master.</param>
    /// <exception cref="IOException">The cluster does not respond, or refuses.</exception>
    public async Task<MachineFile> RunAsync(
        string directory, string name, string? address, SharedFlags shared, TimeProvider time)
    {
        JoinConnection master = await JoinConnection.OpenAsync(Servers, Hash, Token, time);
        var machine = new MachineFile
        {
            IsMaster = Key is not null && !IsArbiter,
            IsArbiter = IsArbiter,
            HasJoined = true,
            Name = name,
            Address = address ?? $"{master.Own}",
            Servers = Servers,
            Introducers = [],
            Flags = shared.ForNodes(master.Info.NodeFlags),
        };
        await RequireFreeNameAsync(master, machine, time);
        await master.RequireReleaseAsync();
        MasterSecrets? secrets = Key is null ? null : MasterSecrets.Decrypt(await ReadSecretsAsync(master, time), Key);
        return MachineLife.In(directory).Join(() =>
        {
            PrivateFiles.CreateDirectory(Path.Combine(directory, "pki"));
            if (secrets is null)
            {
                WriteNodeFiles(directory, master);
                return machine;
            }

            if (IsArbiter)
            {
                ArbiterFiles.Install(directory, secrets.Files);
                return machine with { Flags = secrets.Flags, Introducers = secrets.Members };
            }

            MachineLife.In(directory).Change(record => record with { IsDrill = secrets.IsDrill });
            return machine with
            {
                Flags = secrets.Install(shared, directory),
                Introducers = secrets.Members,
                Digests = secrets.Digests,
            };
        });
    }

    /// <exception cref="IOException">The cluster does not respond, or the token or the key is wrong.</exception>
    public async Task<MasterSecrets> OpenSecretsAsync(TimeProvider time)
    {
        JoinConnection master = await JoinConnection.OpenAsync(Servers, Hash, Token, time);
        try
        {
            return MasterSecrets.Decrypt(await ReadSecretsAsync(master, time), Key!);
        }
        catch (Exception exception) when (exception is ApiException or HttpRequestException)
        {
            throw new IOException($"{master.Server}: {exception.Explain()}", exception);
        }
    }

    /// <summary>
    /// Lets a node ask for a new certificate, and gives it the new CAs if it has missed a rotation.
    /// </summary>
    /// <param name="hasSameCAs">That proves the cluster, also if a restore has taken the machine's Node away.</param>
    /// <returns>False if the cluster does not know this machine as that node. Nothing is changed then.</returns>
    /// <exception cref="IOException">The cluster does not respond, or refuses.</exception>
    public async Task<bool> TryReturnAsync(string directory, MachineFile node, bool hasSameCAs, TimeProvider time)
    {
        JoinConnection master = await JoinConnection.OpenAsync(Servers, Hash, Token, time);
        Node? known = await RetryAsync(time, () => master.Client.FindAsync<Node>("", node.Name));
        if (known is null ? !hasSameCAs : !IsThisMachine(known, node))
        {
            return false;
        }

        OwnFiles.Delete(directory, ["node.kubeconfig", "node.kubeconfig.pem"]);
        OwnFiles.Delete(directory, [HintFile.Masters.Name, HintFile.Detour.Name, HintFile.Generation.Name]);
        WriteNodeFiles(directory, master);
        return true;
    }

    /// <summary>
    /// Gives a joined node other masters or a new token, which it needs only if its certificate has expired. No master
    /// is contacted, so that its original join command can start it at any time.
    /// </summary>
    public static MachineFile Renew(string directory, MachineFile node, IReadOnlyList<string> servers, string? token)
    {
        if (token is not null)
        {
            PrivateFiles.Write(
                Path.Combine(directory, OwnFiles.BootstrapKubeconfig),
                ClusterInfo.Read(directory).KubeconfigFor(servers[0], token));
        }

        node = node with { Servers = servers };
        node.Write(directory);
        return node;
    }

    private static bool IsThisMachine(Node known, MachineFile node)
    {
        string id = MachineDescription.Read([]).System.MachineID;
        return id.Length > 0
            ? id == known.Status.NodeInfo.MachineID
            : known.Status.Addresses?.Exists(address => address.Address == node.Address) == true;
    }

    /// <summary>A node that is down may come back, so its name is free only for itself and its successor.</summary>
    private async Task RequireFreeNameAsync(JoinConnection master, MachineFile machine, TimeProvider time)
    {
        if (await RetryAsync(time, () => master.Client.FindAsync<Node>("", machine.Name)) is not { } node)
        {
            byte[]? holder = await master.AskAsync(MachineNames.PathOf(machine.Name));
            MachineNames.RequireFree(machine.Name, machine.Address, holder);
            return;
        }

        // Copies of a disk image may share a machine ID, so that proves nothing against a node that runs.
        string[] addresses = MachineNames.AddressesOf(node);
        bool hasMoved = !NodeStates.IsReady(node) && IsThisMachine(node, machine);
        if (addresses.Length > 0 && !addresses.Contains(machine.Address) && !hasMoved)
        {
            throw MachineNames.RefuseTaken(machine.Name, addresses);
        }

        await RequireSilenceAsync(master, node, time);
    }

    /// <summary>
    /// Behind two NATs, two machines can have both name and address in common. A node that goes on reporting from
    /// another boot is not this machine's predecessor.
    /// </summary>
    private async Task RequireSilenceAsync(JoinConnection master, Node node, TimeProvider time)
    {
        string boot = MachineDescription.Read([]).System.BootID;
        string name = node.Metadata.Name;
        bool RunsElsewhere(Node? known) => known?.Status.NodeInfo.BootID is { Length: > 0 } other
            && boot.Length > 0 && other != boot && NodeStates.IsReady(known);

        long started = time.GetTimestamp();
        for (Node? known = node; RunsElsewhere(known); known = await master.Client.FindAsync<Node>("", name))
        {
            if (time.GetElapsedTime(started) > ReadyAfterLossMax)
            {
                throw MachineNames.RefuseTaken(name, MachineNames.AddressesOf(known));
            }

            if (known == node)
            {
                Report($"waiting for up to a minute, to see whether the cluster's node {name} is still running");
            }

            await Task.Delay(RetryDelays.AfterFailure, time);
        }
    }

    /// <summary>The CA of the servers comes last: its hash says that the node has the other files.</summary>
    private void WriteNodeFiles(string directory, JoinConnection master)
    {
        PrivateFiles.Write(
            Path.Combine(directory, OwnFiles.BootstrapKubeconfig), master.Info.KubeconfigFor(master.Server, Token));
        PrivateFiles.Write(Path.Combine(directory, ClusterInfo.NodeClientCAFile), master.Info.NodeClientCA);
        PrivateFiles.Write(Path.Combine(directory, ClusterInfo.ServingCAFile), master.Info.ServingCA);
    }

    private async Task<byte[]> ReadSecretsAsync(JoinConnection master, TimeProvider time)
    {
        MachineRole role = IsArbiter ? MachineRole.Arbiter : MachineRole.Master;
        string name = JoinTokens.SecretsNameOf(Token, role);
        try
        {
            Secret secret =
                await RetryAsync(time, () => master.Client.GetAsync<Secret>(JoinTokens.SystemNamespace, name));
            return secret.Data?.GetValueOrDefault(JoinTokens.SecretsKey) ?? [];
        }
        catch (ApiException exception) when (exception.IsNotFound || exception.Code == (int)HttpStatusCode.Forbidden)
        {
            throw new IOException(
                $"this token is for nodes or {(IsArbiter ? "masters" : "arbiters")}: "
                + $"`keelson token create --{role.Noun()}` prints the command for {role.WithArticle()}",
                exception);
        }
    }

    private static async Task<T> RetryAsync<T>(TimeProvider time, Func<Task<T>> call)
    {
        long started = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await call();
            }
            catch (ApiException exception) when (exception.Code == (int)HttpStatusCode.Unauthorized)
            {
                throw new IOException(
                    "the cluster does not know this token, or it has expired: `keelson token create` on a master "
                    + "prints a new join command",
                    exception);
            }
            catch (ApiException exception) when (exception.Code == (int)HttpStatusCode.Forbidden
                && time.GetElapsedTime(started) < RbacTimeout)
            {
                await Task.Delay(RetryDelays.UntilReady, time);
            }
        }
    }
}
