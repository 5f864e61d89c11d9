using System.Diagnostics;
using System.Net;
using Keelson.Bench.Load.Servers;
using Keelson.Processes;

namespace Keelson.Bench.Scale.Servers;

/// <summary>Keelson's control plane: <c>keelson up</c>, and the masters that join it.</summary>
/// <param name="program">The executable, or keelson.dll.</param>
/// <param name="root">Where data directories are made.</param>
internal sealed class KeelsonMasters(string program, string root)
{
    private const int ApiPort = 26443;
    private const string DataFlag = "--data-dir=data";

    private readonly ServerKind _kind = program.EndsWith(".dll", StringComparison.Ordinal)
        ? new("keelson", "dotnet", [program])
        : new("keelson", program, []);

    /// <summary>Masters use the same ports, so each has a loopback address. Played nodes have lower ones.</summary>
    private readonly string _network = $"127.{Random.Shared.Next(32, 255)}.{Random.Shared.Next(255)}";

    public ControlPlane Create(int count)
    {
        string[] joinable = [$"--bind-address={AddressOf(0).Address}", "--peer-port=22380", "--hostname-override=m0"];
        ServerProcess first = ServerProcess.StartFresh(
            () => count == 1 ? PlanFirst(MemberPlan.FreePorts(1)[0]) : PlanFirst(AddressOf(0), joinable));
        ServerProcess[] all = [first, .. Enumerable.Range(1, count - 1).Select(number => Join(first, number))];
        return new ControlPlane(null, all, [], new ClusterPki($"{first.Folder}/data/pki"))
        {
            FindLeader = count == 1 ? null : () => FindLeader(all),
        };
    }

    private IPEndPoint AddressOf(int number) => new(IPAddress.Parse($"{_network}.{number + 1}"), ApiPort);

    private ServerProcess PlanFirst(IPEndPoint address, params string[] flags) => Plan(
        address,
        [
            "up", $"--api-port={address.Port}", "--simulated-nodes=0", $"--cluster-cidr={ControlPlane.PodRange}",
            $"--quota-backend-bytes={8L << 30}", .. flags,
        ]);

    private ServerProcess Plan(IPEndPoint address, string[] words) =>
        new(_kind, root, new FlagPlan(address, [.. words, DataFlag]) { ReadyLine = "ready" });

    private ServerProcess Join(ServerProcess first, int number)
    {
        string[] line = ReadLine(first, "keelson join ", "token", "create", "--master").Split(' ')[1..];
        string[] own = [$"--hostname-override=m{number}", $"--advertise-address={AddressOf(number).Address}"];
        return ServerProcess.StartFresh(
            () => Plan(AddressOf(number), [.. line, .. own, "--container-runtime-endpoint", ""]));
    }

    /// <summary>Waits for the end of an election, which a busy machine can cause.</summary>
    private ServerProcess FindLeader(ServerProcess[] all)
    {
        ServerProcess? leader = null;
        all[0].WaitUntil(() =>
        {
            string line = ReadLine(all[0], " store ", "status");
            leader = all.Where((_, number) => line.Contains($"m{number} leads", StringComparison.Ordinal))
                .FirstOrDefault();
            return leader is not null;
        });
        return leader!;
    }

    /// <summary>Runs a command on a master, and returns the first line of its output that has a text.</summary>
    private string ReadLine(ServerProcess master, string text, params string[] words)
    {
        ProcessStartInfo start = new(_kind.Program, [.. _kind.Arguments, .. words, DataFlag])
        {
            WorkingDirectory = master.Folder,
        };
        string output = Subprocess.Run(start).Output;
        return Array.Find(output.Split('\n'), line => line.Contains(text, StringComparison.Ordinal))
            ?? throw new IOException($"expected \"{text}\" from keelson {words[0]}, found: {output}");
    }
}
