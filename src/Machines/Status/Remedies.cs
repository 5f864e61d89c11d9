using Keelson.Client;
using Keelson.Hosting.Text;
using Keelson.Objects;

namespace Keelson.Machines.Status;

/// <summary>The commands in advice. Each works as it is printed.</summary>
internal static class Remedies
{
    public const string FreeInodes = "delete files on it, whatever their size: `du --inodes` finds folders with many";

    public static string Command(this MachineFacts facts, params string[] words) =>
        Quote(["keelson", .. words, "--data-dir", facts.Directory]);

    /// <summary>A command that works only on a master.</summary>
    public static string OnMaster(this MachineFacts facts, params string[] words) =>
        facts.IsArbiter ? $"{Quote(["keelson", .. words])} on a master" : facts.Command(words);

    public static string Kubectl(this MachineFacts facts, params string[] words) => Quote(
    [
        "kubectl", "--kubeconfig", Path.Combine(facts.Directory, facts.IsNode ? "node.kubeconfig" : "admin.kubeconfig"),
        .. words,
    ]);

    public static string MarkIntended(this MachineFacts facts, string kind, ObjectKey key) =>
        "If this is intended, run "
        + facts.Kubectl("annotate", "--overwrite", kind, "-n", key.Namespace, key.Name, $"{Intention.Annotation}=true");

    public static string Start(this MachineFacts facts) =>
        facts.IsInstalled ? "`systemctl start keelson`"
        : facts.StartArguments.Count > 0 ? Quote(["keelson", .. facts.StartArguments])
        : $"{facts.Command(facts.Machine?.HasJoined == true ? "join" : "up")} with its usual flags";

    public static string ReadLog(this MachineFacts facts) =>
        facts.IsInstalled ? "read its log: `journalctl -u keelson`" : "read its log";

    /// <summary>Advice for other machines on finding this master; empty if they cannot reach it.</summary>
    public static string Reconnect(this MachineFacts facts) =>
        facts is { Machine: { IsMaster: true } machine }
        && facts.Servers.FirstOrDefault(server => server.IsOwn) is { } own
        && (machine.PublicAddress ?? facts.NewAddress ?? machine.Address) is var host
            ? "; if all masters have new addresses, run "
                + $"{Quote(["keelson", "reconnect", WithHost(own.Address, host)])} there"
            : "";

    public static string Quote(params string[] words) => $"`{ShellLine.Of(words)}`";

    private static string WithHost(string server, string host) =>
        (host.Contains(':') ? $"[{host}]" : host) + server[server.LastIndexOf(':')..];
}
