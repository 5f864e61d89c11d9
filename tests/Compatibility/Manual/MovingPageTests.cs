using System.Text.Json;
using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the manual's commands lead from Debian's etcd service to the store, and back.</summary>
internal sealed partial class MovingPageTests : PageFixture
{
    private const string Moving = "docs/store/moving.md";
    private const string Old = "etcdctl --endpoints 10.0.0.1:2379";
    private const string New = "etcdctl --endpoints 10.0.0.2:2379";
    private const string Ready = "ready to serve client requests";

    /// <summary>"keelson/mirror" in base64.</summary>
    private const string MirrorsKey = "a2VlbHNvbi9taXJyb3";

    private static readonly ManualPage Page = ManualPage.Read(Moving);

    [Test]
    [Follows(Moving, "Replace etcd in place")]
    public void Etcd_IsReplaced_UnderItsOwnUnit()
    {
        PageMachine machine = BootWithEtcd();
        string[] expected = Content(machine, Old);
        machine.Follow(Page.Section("Replace etcd in place"));

        machine.Await("[ $(systemctl is-active etcd) != activating ]");
        machine.Run("etcdctl endpoint health --cluster");
        Assert.That(machine.Run("cat /var/log/services"), Does.Contain("took over etcd's data"));
        Assert.That(Content(machine, Old), Is.EqualTo(expected));
    }

    [Test]
    [Follows(Moving, "Migrate while etcd serves")]
    public void Data_IsMirrored_ThereAndBack()
    {
        BootWithEtcd();
        PageMachine machine = Boot();
        string[] commands = [.. Page.Section("Migrate while etcd serves").Commands];
        string imported = machine.Run(commands[0]);
        machine.Start(commands[1], Ready);
        string mirrored = Mirror(machine, commands[2], imported, (Old, New));
        Mirror(machine, commands[3], mirrored, (New, Old));
        machine.Run(commands[4]);
        Assert.That(machine.Run($"{New} get '' --prefix --keys-only"), Does.Not.Contain("keelson/"));
    }

    [Test]
    [Follows(Moving, "Import files")]
    public void Files_AreImported()
    {
        PageMachine machine = BootWithEtcd();
        string[] commands = [.. Page.Section("Import files").Commands];
        string[] expected = Content(machine, Old);
        machine.Run("etcdctl snapshot save backup.db", "systemctl stop etcd");
        foreach (string command in commands[..2])
        {
            machine.Run("rm -rf /var/lib/keelson", command);
            RunningCommand store = machine.Start("keelson store --data-dir /var/lib/keelson", Ready);
            Assert.That(Content(machine, "etcdctl"), Is.EqualTo(expected));
            machine.Interrupt(store);
        }

        Boot().Start(Page.Section("Migrate while etcd serves").Commands.ElementAt(1), Ready);
        machine.Run(commands[2]);
        Assert.That(machine.Run($"{New} get kept"), Is.EqualTo("kept\n1\n"));
    }

    /// <summary>Starts a mirror, writes to its source in every way, ends it and compares both sides.</summary>
    /// <param name="command">The page's, whose revision is an example.</param>
    /// <param name="before">The output of the command before, which names the real revision.</param>
    /// <param name="clients">etcdctl for the source and for the destination.</param>
    private static string Mirror(PageMachine machine, string command, string before, (string From, string To) clients)
    {
        (string from, string to) = clients;
        machine.Replacements[Revision().Match(command).Value] = Revision().Matches(before)[^1].Value;
        RunningCommand mirror = machine.Start(command, "following: ");
        string lease = machine.Run($"{from} lease grant 500").Split(' ')[1];
        machine.Run(
            $"{from} put kept {lease}",
            $"{from} put leased-{lease} 1 --lease {lease}",
            $"printf '\\nput x 1\\nput y 2\\n\\n\\n' | {from} txn",
            $"{from} del x z");
        string output = machine.Interrupt(mirror);
        Assert.That(Content(machine, to), Is.EqualTo(Content(machine, from)));
        Assert.That(machine.Run($"{to} lease timetolive {lease}"), Does.Contain("granted with TTL(500s)"));
        return output;
    }

    /// <summary>Every key with its value, lease, version and revisions.</summary>
    private static string[] Content(PageMachine machine, string client) =>
    [
        .. JsonElement.Parse(machine.Run($"{client} get '' --prefix -w json")).GetProperty("kvs").EnumerateArray()
            .Select(static pair => pair.GetRawText())
            .Where(static pair => !pair.Contains(MirrorsKey, StringComparison.Ordinal)),
    ];

    private PageMachine BootWithEtcd()
    {
        PageMachine machine = Boot();
        machine.Write("settings", """
            ETCD_DATA_DIR=/var/lib/etcd
            ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379
            ETCD_ADVERTISE_CLIENT_URLS=http://10.0.0.1:2379
            """);
        machine.Run(
            $"cp '{PeerPrograms.Etcd}' /usr/bin/etcd && cp '{PeerPrograms.EtcdUnit}' /etc/systemd/system",
            "mv settings /etc/default/etcd",
            "id etcd || useradd --system etcd",
            "install -d -m 700 -o etcd /var/lib/etcd",
            "systemctl daemon-reload && systemctl start etcd",
            "etcdctl put kept 1",
            "etcdctl put leased 1 --lease $(etcdctl lease grant 600 | cut -d ' ' -f 2)");
        return machine;
    }

    [GeneratedRegex(@"--rev \d+")]
    private static partial Regex Revision();
}
