using Keelson.Hosting.Flags;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Text;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Units;

/// <summary>The text of a unit (systemd.unit(5), systemd.service(5), systemd.exec(5)).</summary>
internal static class UnitFile
{
    /// <summary>The first line. Files without it are somebody else's.</summary>
    public const string Mark =
        "# Written by `keelson install`, which replaces it. `systemctl edit` keeps your changes.";

    /// <summary>In the order of <see cref="ContainerRuntimes.DefaultSockets"/>.</summary>
    private static readonly string[] Runtimes = ["containerd.service", "crio.service", "cri-docker.service"];

    private static readonly string[] KeepsWireGuard = ["# wireguard-go outlives it, as routes do.", "KillMode=process"];

    /// <exception cref="FormatException">A word cannot be written into a unit.</exception>
    public static string Of(UnitPlan plan)
    {
        RequireRunnable(plan);
        IEnumerable<UnitValue> words = plan.Program.Append(plan.Role).Concat(plan.Flags.ToWords()).Select(ArgumentOf);
        string?[] lines =
        [
            Mark,
            "[Unit]",
            $"Description=Keelson ({plan.Role})",
            .. Order(plan),
            plan.Directory is null ? null : $"RequiresMountsFor={UnitValue.Word(plan.Directory)}",
            plan.Condition is null ? null : "# A machine that has left its cluster stays down.",
            plan.Condition is null ? null : $"ConditionPathExists={UnitValue.Path(plan.Condition)}",
            "StartLimitIntervalSec=0",
            "",
            "[Service]",
            "Type=notify",
            $"ExecStart={string.Join(' ', words)}",
            .. plan.Variables.Select(static variable => $"Environment={UnitValue.Word(variable)}"),
            plan.WorkingDirectory is null ? null : $"WorkingDirectory={UnitValue.Path(plan.WorkingDirectory)}",
            $"SyslogIdentifier={UnitPlan.NameOf(plan.Role)}",
            "# It may have to wait for other machines.",
            "TimeoutStartSec=infinity",
            // Ordinary pods, critical pods and drivers each get up to five minutes to end.
            EndsPods(plan) ? "TimeoutStopSec=960" : "TimeoutStopSec=60",
            plan.CanLeave ? "Restart=on-failure" : "Restart=always",
            "RestartSec=2",
            "# A wrong command line does not get better.",
            $"RestartPreventExitStatus={ExitCode.Usage}",
            "LimitNOFILE=1048576",
            "TasksMax=infinity",
            .. Isolation(plan),
            "",
            "[Install]",
            "WantedBy=multi-user.target",
        ];
        return string.Concat(lines.OfType<string>().Select(static line => $"{line}\n"));
    }

    /// <summary>A word of a command line, in which systemd would expand variables.</summary>
    public static UnitValue ArgumentOf(string word) =>
        UnitValue.Word(word.Replace("$", "$$", StringComparison.Ordinal));

    /// <summary>What the unit does, for people.</summary>
    public static IEnumerable<string> Explain(UnitPlan plan) =>
        ((string?[])
        [
            $"runs {ShellLine.Of([.. plan.Program, plan.Role, .. plan.Flags.ToWords()])}",
            $"starts at boot, after the network{(plan.Runtime is null ? "" : " and the container runtime")}, and waits "
                + "for other machines as long as it takes",
            plan.CanLeave
                ? "starts again two seconds after a failure, but stays down once it has left its cluster"
                : "starts again two seconds after it exits",
            plan.Runtime is null || EndsPods(plan) ? null : "leaves the pods running when it stops or restarts",
            $"logs to the journal: journalctl -u {UnitPlan.NameOf(plan.Role)}",
        ]).OfType<string>();

    private static bool EndsPods(UnitPlan plan) =>
        "false".Equals(plan.Flags.Find(FlagNames.KeepPods), StringComparison.OrdinalIgnoreCase);

    /// <summary>Wants, not Requires: a restart of the runtime must not stop a master.</summary>
    private static string[] Order(UnitPlan plan)
    {
        // /var/run leads to /run.
        string? known = plan.Runtime == OwnContainerd.Socket ? OwnContainerd.Unit
            : ContainerRuntimes.DefaultSockets.Zip(Runtimes)
                .FirstOrDefault(entry => plan.Runtime == entry.First || plan.Runtime == $"/var{entry.First}").Second;
        string[] wanted = known is null ? ["network-online.target"] : ["network-online.target", known];
        // After= alone has no effect for units that are not installed.
        string[] before = plan.Role switch
        {
            "apiserver" => ["keelson-store.service"],
            "controllers" or "scheduler" or "proxy" => ["keelson-apiserver.service"],
            // At a shutdown, pods end before their network volumes are unmounted.
            _ => plan.Runtime is null ? [] : [.. known is null ? Runtimes : [], "remote-fs.target"],
        };
        return [$"Wants={string.Join(' ', wanted)}", $"After={string.Join(' ', wanted.Concat(before))}"];
    }

    /// <summary>No setting may give a node its own mount namespace: the runtime has to see the volumes.</summary>
    private static string[] Isolation(UnitPlan plan) => plan.Role is "up" or "join" or "node"
        ?
        [
            "# Pods and the helpers of their volumes outlive it, and their control groups keep all controllers.",
            "KillMode=process",
            "Delegate=yes",
            "# When memory runs out, pods are killed first.",
            "OOMScoreAdjust=-999",
        ]
        : ["NoNewPrivileges=yes", .. plan.Role == "proxy" ? KeepsWireGuard : []];

    private static void RequireRunnable(UnitPlan plan)
    {
        if (plan.Program[0].AsSpan().ContainsAny("\"'\\$"))
        {
            throw new FormatException(
                $"systemd runs no program with a quote, \\ or $ in its path, as {plan.Program[0]}: copy it to "
                + "/usr/local/bin, and install it from there");
        }
    }
}
