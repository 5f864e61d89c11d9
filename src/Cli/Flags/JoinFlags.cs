using Keelson.Hosting.Local;
using Keelson.Machines.Membership;

namespace Keelson.Cli.Flags;

/// <summary>The flags that <c>keelson join</c> has beside those of a master or node.</summary>
internal static class JoinFlags
{
    private static readonly Argument<string[]> Args = new("server-and-flags")
    {
        Description = "Comma-separated masters (HOST:PORT), followed by any flags of `keelson node` or, for a "
            + "master, of `keelson up`.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string> Token = Define.Flag<string>(
        "--token", "Bootstrap token that authenticates this machine.")
        .Accepting(JoinTokens.IsToken, "a token such as abcdef.0123456789abcdef")
        .Secret().FirstStartOnly();

    private static readonly Option<string> Hash = new Option<string>("--ca-hash", "--discovery-token-ca-cert-hash")
    {
        Description = "Hash of the CA's public key (sha256:HEX), used to verify the cluster.",
    }.Accepting(static text => text.Split(':') is ["sha256", var hex] && IsKey(hex), "sha256: and 64 hex digits")
        .FirstStartOnly();

    private static readonly Option<bool> AsMaster = Define.Switch(
        "--master", "Join as a master. It is also a node if the machine has a container runtime.", "--control-plane")
        .FirstStartOnly();

    private static readonly Option<bool> AsArbiter = Define.Switch(
        FlagNames.Arbiter, "Join as an arbiter: a third vote for two masters, with no API server and no pods.")
        .FirstStartOnly();

    private static readonly Option<string> Key = new Option<string>("--key", "--certificate-key")
    {
        Description = "Key that decrypts the credentials of a master or arbiter.",
    }.Accepting(IsKey, "64 hex digits").Secret().FirstStartOnly();

    private static readonly Option<string> DataDirectory = Define.DataDirectory();

    private static readonly Option<bool> OnlyPrepares = Define.Switch(
        "--prepare-only", "Fetch credentials and exit. Start the machine later with `keelson join --data-dir`.")
        .FirstStartOnly();

    private static readonly Option<string[]> Without = Define.Flag<string[]>(
        InheritedFlags.Without,
        "Cluster flags that this master does not inherit, such as oidc-issuer-url,oidc-client-id.");

    public static void AddTo(Command command)
    {
        command.Add(Args);
        command.AddFlags(
            HelpGroup.Common, Token, Hash, AsMaster, AsArbiter, Key, DataDirectory, Define.Config(), OnlyPrepares,
            Without);
        command.AddCheck(static flags => flags.FindGiven(AsMaster) is not null && flags.FindGiven(AsArbiter) is not null
            ? "a machine joins with --master or with --arbiter, not with both"
            : null);
    }

    /// <exception cref="IOException">The machine's file is damaged.</exception>
    public static MachineSettings Read(ParseResult flags)
    {
        string directory = Path.GetFullPath(flags.GetRequiredValue(DataDirectory));
        MachineRole role = ChooseRole(flags.GetValue(AsMaster), flags.GetValue(AsArbiter), directory);
        return new(directory, role, ReadRunning(flags))
        {
            Join = new(FindMasters(flags), flags.GetValue(Token), flags.GetValue(Hash), flags.GetValue(Key))
            {
                Dropped = flags.ReadList(Without),
            },
        };
    }

    /// <summary>The flags that are for the master or node.</summary>
    public static FlagSet ReadRunning(ParseResult flags) =>
        FlagSet.Parse((flags.GetValue(Args) ?? []).Skip(FindMasters(flags) is null ? 0 : 1));

    public static bool ReadOnlyPrepares(ParseResult flags) => flags.GetValue(OnlyPrepares);

    /// <summary>The role decides which keys the file may have, so it is needed before anything is parsed.</summary>
    public static MachineRole FindRole(FlagSet typed) => ChooseRole(
        typed.Any(static flag => AsMaster.IsNamed(flag.Name)),
        typed.Has(AsArbiter.Name),
        MachineFlags.FindDirectory(typed));

    private static MachineRole ChooseRole(bool asMaster, bool asArbiter, string directory)
    {
        if (asMaster || asArbiter)
        {
            return asMaster ? MachineRole.Master : MachineRole.Arbiter;
        }

        return directory.Length > 0 && MachineFile.Find(directory) is { } machine ? machine.Role : MachineRole.Node;
    }

    private static string? FindMasters(ParseResult flags) =>
        flags.GetValue(Args) is [var first, ..] && !first.StartsWith('-') ? first : null;

    private static bool IsKey(string text) =>
        text.Length == 2 * MasterSecrets.KeyBytes && text.All(char.IsAsciiHexDigit);
}
