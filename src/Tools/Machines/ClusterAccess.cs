using System.Net;
using System.Security.Cryptography.X509Certificates;
using Keelson.Base.Codec;
using Keelson.Base.Net;
using Keelson.Client.Connections;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Machines.Installation;
using Keelson.Machines.Membership;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Machines;

/// <summary>Lets other machines and their users into a cluster, and tells a machine where its masters are.</summary>
internal static class ClusterAccess
{
    public static readonly TimeSpan NodeTtl = TimeSpan.FromHours(24);
    public static readonly TimeSpan MasterTtl = TimeSpan.FromHours(2);

    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(3);

    public static async Task PrintJoinAsync(LocalMaster master, SharedFlags shared, MachineRole role, TimeSpan ttl)
    {
        if (await master.FindJoinObstacleAsync() is { } obstacle)
        {
            // A kubelet has the CA in its bootstrap kubeconfig, and needs only the token.
            string line = role == MachineRole.Node
                ? await master.CreateJoinCommandAsync(shared, role, ttl)
                : throw new IOException($"no {role.Noun()} can join: {obstacle}");
            await Console.Out.WriteLineAsync($"--token {FlagSet.Parse(line.Split(' ')).Find("--token")}");
            await Console.Error.WriteLineAsync($"Only a kubelet can join with this token: {obstacle}.");
            return;
        }

        if (role == MachineRole.Arbiter)
        {
            await RequireAllMastersAsync(master);
        }

        await Console.Out.WriteLineAsync(await master.CreateJoinCommandAsync(shared, role, ttl));
        string server = master.Machine.Servers[0];
        if (IPText.TryParseEndPoint(server, out IPEndPoint? address) && IPAddress.IsLoopback(address.Address))
        {
            await Console.Error.WriteLineAsync(
                "No other machine reaches that address. Start `keelson up` with --bind-address 0.0.0.0, and without a "
                + "loopback address as --advertise-address.");
        }

        var simulated = new ListOptions { LabelSelector = SimulatedNode.Label, Limit = 1 };
        if ((await master.Admin.ListAsync<Node>("", simulated)).Items.Count > 0)
        {
            await Console.Error.WriteLineAsync(
                "This cluster has simulated nodes, whose pods run nothing; `keelson up --simulated-nodes 0` has none.");
        }
    }

    public static async Task PrintKubeconfigAsync(string directory, string? server)
    {
        MachineDirectory.RequireMaster(directory);
        Uri own = ConfigurationFiles.ReadKubeconfig(Path.Combine(directory, "admin.kubeconfig"), null).Server;
        string address = server is null
            ? MachineFile.Find(directory)?.PublicServer
                ?? MachineDirectory.ReadSettings(directory).ServerFor($"{own.Host}:{own.Port}")
            : ServerList.Parse(server) is [var only] ? only
            : throw new FormatException($"a kubeconfig has one server, and --server names several: {server}");
        string certificate = await File.ReadAllTextAsync(Path.Combine(directory, "pki", "admin.crt"));
        string key = await File.ReadAllTextAsync(Path.Combine(directory, "pki", "admin.key"));
        await Console.Out.WriteAsync(ClusterInfo.Read(directory).KubeconfigFor(address, certificate, key));
        using var parsed = X509Certificate2.CreateFromPem(certificate);
        await Console.Error.WriteLineAsync(
            $"Whoever has this controls the cluster until {parsed.NotAfter.ToUniversalTime():yyyy-MM-dd}.");
        if (server is null && own.IsLoopback)
        {
            await Console.Error.WriteLineAsync(
                $"No other machine reaches {address}. Start `keelson up` with --bind-address 0.0.0.0, or run "
                + $"`ssh -L {own.Port}:{address} {MachineSettings.HostName}` there.");
        }
    }

    public static async Task ReconnectAsync(string directory, string[] masters)
    {
        MachineFile machine = MachineDirectory.Read(directory)
            ?? throw new IOException($"{directory} has a cluster of one machine, which needs no other master");
        foreach (string host in masters.Select(static master => master[..master.LastIndexOf(':')]))
        {
            if (await HostAddresses.FindAsync(host, CancellationToken.None) is [])
            {
                throw new IOException($"expected an IP address or a name that this machine resolves, found \"{host}\"");
            }
        }

        if (machine.Role == MachineRole.Node)
        {
            await FollowAsync(directory, masters);
        }

        HintFile.Contacts.Write(directory, masters);
        await Console.Out.WriteLineAsync(
            $"{machine.Name} now also looks for its cluster at {string.Join(", ", masters)}; its pods keep running");
    }

    /// <summary>The node leaves masters from before these ones' restore, or is free to go back to these.</summary>
    private static async Task FollowAsync(string directory, string[] masters)
    {
        ProxyVariables.Adopt(directory);
        var survey = new ServerSurvey(directory, SurveyTimeout, TimeProvider.System);
        ServerFacts[] named = await Task.WhenAll(masters.Select(each => survey.QueryAsync(each, MachineRole.Node)));
        if (named.Min(static each => each.GenerationBegan) is { } began)
        {
            FollowedGeneration.Write(directory, began);
            return;
        }

        await Console.Error.WriteLineAsync(
            $"{named[0].Address} is not ready ({named[0].Error?.Text ?? "it says so"}). If a restore has left two "
            + "clusters, repeat this command once it is, so that this node stays with that master's.");
    }

    /// <summary>A further member raises the majority, which a master that is down may then be needed for.</summary>
    private static async Task RequireAllMastersAsync(LocalMaster master)
    {
        MachineFacts facts = await new MachineSurvey(master.Directory, SurveyTimeout, master.Time).RunAsync();
        if (facts.Servers.FirstOrDefault(static each => each is { IsOwn: false, Error: not null }) is { } silent)
        {
            throw new IOException(
                $"the master at {silent.Address} does not respond ({silent.Error}): start it, or let it leave, before "
                + "an arbiter joins");
        }
    }
}
