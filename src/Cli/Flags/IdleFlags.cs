using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;

namespace Keelson.Cli.Flags;

/// <summary>
/// Finds the flags of a master that have no effect because of another. They are not refused, since released command
/// lines keep working. Flags that only tune something which is plainly off are left alone: nobody has to act on them.
/// </summary>
internal static class IdleFlags
{
    private const string Store = FlagNames.StoreUrls;

    /// <summary>A flag, and the flags that mean nothing without it.</summary>
    private static readonly (string Topic, string Needed, string[] Flags)[] Needs =
    [
        ("audit", "--audit-policy-file", [
            "--audit-log-maxsize", "--audit-log-maxage", "--audit-log-maxbackup", "--audit-log-compress",
            "--audit-webhook-batch-max-wait",
        ]),
        ("access", "--oidc-groups-claim", ["--oidc-groups-prefix"]),
        ("access", "--authentication-token-webhook-config-file", [
            "--authentication-token-webhook-version", "--authentication-token-webhook-cache-ttl",
        ]),
        ("access", "--authorization-webhook-config-file", [
            "--authorization-webhook-version", "--authorization-webhook-cache-authorized-ttl",
            "--authorization-webhook-cache-unauthorized-ttl",
        ]),
    ];

    private static readonly string[] OfNode =
    [
        "--pod-manifest-path", "--images-dir", "--node-labels", "--register-with-taints", "--registry-mirror",
        "--registry-ca", "--image-credential-provider-config",
    ];

    public static IEnumerable<Trouble> Find(ParseResult flags, ControlPlaneOptions options)
    {
        // A master that joined has inherited these flags from the first master, which is where they are corrected.
        foreach ((string topic, string needed, string[] dependent) in options.HasJoined ? [] : Needs)
        {
            if (FindGiven(flags, needed) is null && FindGiven(flags, dependent) is { } name)
            {
                yield return new Trouble(topic, $"{name} has no effect without {needed}", "add that, or remove this");
            }
        }

        (bool IsIdle, string Topic, string Cause, string[] Flags)[] parts =
        [
            (options.Node is null, "node", $"without {FlagNames.Runtime}", OfNode),
            (options.SimulatedNodes == 0, "node", "without simulated nodes", ["--simulated-devices"]),
            (!options.HasScheduler, "scheduler", "with --disable-scheduler", ["--scheduler-config"]),
            (!options.HasControllers, "cloud", "with --disable-controllers", ["--cloud-config"]),
            (options.ExternalStore is not null, "store", $"with {Store}", ["--store-port", "--force-new-cluster"]),
        ];
        foreach ((bool isIdle, string topic, string cause, string[] dependent) in parts)
        {
            if (isIdle && FindGiven(flags, dependent) is { } name)
            {
                yield return new Trouble(topic, $"{name} has no effect {cause}", $"change that, or remove {name}");
            }
        }
    }

    /// <summary>A flag that is given as empty, false or 0 asks for nothing.</summary>
    private static string? FindGiven(ParseResult flags, params string[] names) => flags.CommandResult.Command.Options
        .FirstOrDefault(option => names.Contains(option.Name)
            && flags.GetResult(option) is { Implicit: false, Tokens: not [{ Value: "" or "false" or "0" }] })?.Name;
}
