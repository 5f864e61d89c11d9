using System.CommandLine.Parsing;
using System.Diagnostics;
using Keelson.Processes;

namespace Keelson.Bench.Load.Servers;

/// <summary>The template of the command that starts a server.</summary>
/// <param name="Name">As in reports.</param>
/// <param name="Arguments">They may have placeholders: see <see cref="ArgumentsFor"/>.</param>
internal sealed record ServerKind(string Name, string Program, IReadOnlyList<string> Arguments)
{
    /// <summary>The memory of each member, its page cache included; null for no limit.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>Whether it stands for the control of a case: see <see cref="ClusterProcess.EndLoading"/>.</summary>
    public bool IsControl { get; init; }

    /// <summary>The scheme of peer URLs: https if the flags name peer certificates.</summary>
    public string PeerScheme =>
        Arguments.Any(flag => flag.Split('=')[0] is "--peer-auto-tls" or "--peer-cert-file") ? "https" : "http";

    /// <summary>An etcd with kubeadm's number of entries between snapshots, which it keeps in memory.</summary>
    public static ServerKind Etcd(string program) => new("etcd", program, ["--snapshot-count=10000"]);

    /// <summary>Reads NAME=COMMAND. No shell is involved, but double quotes keep a word together.</summary>
    public static ServerKind Parse(string text)
    {
        if (text.Split('=', 2) is not [{ Length: > 0 } name, var command]
            || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_')
            || CommandLineParser.SplitCommandLine(command).Select(Anchor).ToArray() is not [var program, .. var rest])
        {
            throw new ArgumentException("expected a server as NAME=COMMAND, such as \"new=keelson store\", "
                + "with only letters, digits, dots, hyphens and underscores in the name");
        }

        return new ServerKind(name, program, rest);
    }

    /// <summary>Fills in a member's placeholders. A template without {client} also gets etcd's flags.</summary>
    public IEnumerable<string> ArgumentsFor(IServerPlan plan, string folder)
    {
        (string Name, string Value)[] values = plan is not MemberPlan member ? [] :
        [
            ("{name}", member.Name), ("{client}", $"{member.Client}"), ("{peer}", $"{member.Peer}"),
            ("{cluster}", member.InitialCluster), ("{state}", member.State), ("{folder}", folder),
            ("{data}", Path.Combine(folder, "data")),
        ];
        bool isWhole = Arguments.Any(static word => word.Contains("{client}", StringComparison.Ordinal));
        return Arguments.Select(word => values.Aggregate(
                word, static (text, each) => text.Replace(each.Name, each.Value, StringComparison.Ordinal)))
            .Concat(isWhole ? [] : plan.Arguments(folder));
    }

    /// <summary>What the program prints for a flag such as --help; empty if it refuses the flag.</summary>
    public string Ask(string flag)
    {
        IEnumerable<string> command = Arguments.TakeWhile(static word => word is not ['-' or '{', ..]);
        ProcessResult answer =
            Subprocess.Run(new ProcessStartInfo("timeout", ["-s", "KILL", "20", Program, .. command, flag]));
        return answer.Succeeded ? answer.Text : "";
    }

    /// <summary>Servers run in folders of their own, where a relative path would lead nowhere.</summary>
    private static string Anchor(string word) =>
        word.Contains('/', StringComparison.Ordinal) && File.Exists(word) ? Path.GetFullPath(word) : word;
}
