using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Membership;

/// <summary>What a master that has joined does with the flags of its cluster.</summary>
internal static class InheritedFlags
{
    public const string Without = "--without";

    /// <summary>
    /// Drops flags permanently. Flags that are already gone are ignored, so the same command line works for a restart.
    /// </summary>
    /// <param name="names">Without their dashes.</param>
    /// <exception cref="IOException">A flag may not be dropped by one master alone.</exception>
    public static MachineFile Drop(SharedFlags shared, MachineFile master, IReadOnlyList<string> names)
    {
        string[] flags = RequireOptional(shared, names);
        return master with
        {
            Flags = [.. master.Flags.Where(flag => !flags.Contains(GivenFlag.NameOf(flag)))],
            Digests = master.Digests?.Where(pair => !flags.Contains(pair.Key.TrimEnd(SharedFlags.NamedFilesMark)))
                .ToDictionary(),
        };
    }

    /// <returns>The names with their dashes.</returns>
    /// <inheritdoc cref="Drop" path="/param|/exception"/>
    public static string[] RequireOptional(SharedFlags shared, IReadOnlyList<string> names)
    {
        string[] flags = [.. names.Select(static name => $"--{name.TrimStart('-')}")];
        if (Array.Find(flags, flag => shared.Find(flag) is not { IsOptional: true }) is { } other)
        {
            throw new IOException(
                $"{Without} takes flags for identity, audit, admission, encryption and limits, such as "
                + $"oidc-issuer-url, and not {other}");
        }

        return flags;
    }

    /// <summary>
    /// Runs before the master's member is added to the store: if a second master exited after that, the store would
    /// lose its quorum.
    /// </summary>
    /// <param name="flags">All flags with which the master would run.</param>
    /// <exception cref="IOException">A file is missing, or at the first start has other contents.</exception>
    public static void RequireFiles(SharedFlags shared, string directory, MachineFile master, FlagSet flags)
    {
        const string IsOther = "is not what theirs was when the token was made";
        bool Differs(string flag, string name) => master.Digests?.GetValueOrDefault(name) is { } digest
            && digest != shared.Digest(directory, flags.Named(flag))[name];

        string[] errors =
        [
            .. from flag in shared.All.Where(static flag => flag.NeedsLocalFile).Select(static flag => flag.Name)
               let usual = master.Cluster.Flags.FindAll(flag)
               let own = flags.FindAll(flag)
               where usual.Length > 0
               let error = own.FirstOrDefault(static path => !File.Exists(path)) is { } missing
                   ? $"this user finds no file {missing}"
                   : Differs(flag, flag) ? $"{string.Join(", ", own)} here {IsOther}"
                   : Differs(flag, flag + SharedFlags.NamedFilesMark)
                       ? $"a file that {string.Join(", ", own)} names is missing here, or {IsOther}"
                   : null
               where error is not null
               select $"the masters have {flag}={string.Join(", ", usual)}, and {error}",
        ];
        if (errors.Length > 0)
        {
            throw new IOException(
                $"{string.Join('\n', errors)}\nCopy each from a master, and run this command again. The flag names "
                + $"another path; `{Without} NAME` drops the cluster's flag");
        }
    }
}
