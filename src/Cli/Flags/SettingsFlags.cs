using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Backups;
using Keelson.Machines.Installation;
using Keelson.Machines.Status;

namespace Keelson.Cli.Flags;

/// <summary>
/// Puts the settings that are stored in the cluster in the place of a machine's own flags. A drill gets no flag that
/// would make it take an address of the real cluster, because its configuration file may be a copy too.
/// </summary>
/// <param name="own">The typed flags, the file's, and those that the machine inherits or remembers.</param>
internal sealed class SettingsFlags(ParseResult own, string directory, MachineRole role)
{
    private readonly MachineRecord _record = MachineLife.In(directory).Read();

    public static Option<string[]> OwnNames { get; } = Define.Flag<string[]>(
        FlagNames.OwnSettings, "Settings for which this machine does not take the value of `keelson config set`.")
        .Checking(static name => name.StartsWith('-') ? "write the name without its dashes" : null);

    /// <summary>The flags with which the machine runs.</summary>
    public ParseResult Effective => field ??= Stored is [] && !_record.IsDrill ? own : Apply(Stored);

    private FlagSet Own => field ??= own.ReadGiven().Where(MayUse);

    private string[] Stored => Select(_record.SettingsInForce);

    private Command Command => own.CommandResult.Command;

    /// <param name="findConflict">Says why flags that are each valid do not go together; null if they do.</param>
    public RunningSettings Describe(Func<ParseResult, string?>? findConflict = null)
    {
        HashSet<string> running = [.. Effective.ReadGiven().ToWords()];
        return new RunningSettings([.. ListValues()], settings =>
        {
            ParseResult next = Apply(Select(settings));
            return running.SetEquals(next.ReadGiven().ToWords())
                ? new SettingsEffect(NeedsRestart: false)
                : new SettingsEffect(NeedsRestart: true, FindError(next, findConflict));
        });
    }

    private bool MayUse(GivenFlag flag) => !(_record.IsDrill && RestorePlan.ClaimsAddress(flag));

    private string[] Select(IEnumerable<string> settings) => FlagSet.Parse(StoredSettings.WithoutOwn(Own, settings))
        .Where(flag => MayUse(flag) && Command.Options.FindNamed(flag.Name) is not null)
        .Where(flag => role != MachineRole.Arbiter || ArbiterFlags.Names.Contains(flag.Name))
        .ToWords();

    private ParseResult Apply(IEnumerable<string> settings) =>
        own.RootCommandResult.Command.Parse([Command.Name, .. StoredSettings.Apply(Own, settings).ToWords()]);

    private string? FindError(ParseResult flags, Func<ParseResult, string?>? findConflict)
    {
        try
        {
            bool needsWireGuard = flags.ReadGiven().Find(FlagNames.PodNetwork) == "wireguard"
                && (role == MachineRole.Node || Own.Find(FlagNames.Runtime) is [_, ..]);
            Finding? programs = needsWireGuard ? new Preflight(TimeProvider.System).CheckWireGuard() : null;
            return flags.Errors.Select(static error => error.Message).FirstOrDefault()
                ?? LineChecks.FindUnusablePath(flags)
                ?? findConflict?.Invoke(flags)
                ?? (programs is { Severity: FindingSeverity.Fault } ? $"{programs.Text}: {programs.Advice}" : null);
        }
        catch (Exception exception) when (exception is IOException or FormatException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    private IEnumerable<SettingValue> ListValues()
    {
        FlagSet typed = FlagSet.Parse(Environment.GetCommandLineArgs().Skip(2)), stored = FlagSet.Parse(Stored);
        ConfigSetting[] file = ConfigFile.Read(typed);
        return from option in Command.Options
               where Own.Has(option.Name) || stored.Has(option.Name)
               let entry = Array.Find(file, entry => option.IsNamed(entry.Flag))
               let place = typed.Any(flag => option.IsNamed(flag.Name)) ? "the command line" : entry?.Place
               select stored.Has(option.Name) ? DescribeStored(option, place) : DescribeOwn(option, place);
    }

    /// <param name="place">Where a person has given this machine a value; null if nobody has.</param>
    private SettingValue DescribeStored(Option option, string? place)
    {
        bool replaces = place is not null && StoredSettings.FindConflicts(Own, Stored).Has(option.Name);
        string value = TextOf(option, FlagSet.Parse(Stored));
        return new(option.Name[2..], value, "the cluster", replaces ? $"{TextOf(option, Own)} from {place}" : null);
    }

    /// <inheritdoc cref="DescribeStored"/>
    private SettingValue DescribeOwn(Option option, string? place)
    {
        FlagSet declined = FlagSet.Parse(_record.SettingsInForce);
        bool isInherited = _record.Membership is { HasJoined: true } joined && joined.Cluster.Flags.Has(option.Name);
        string source = declined.Has(option.Name)
            ? $"{place ?? "this machine"}, although the cluster has {TextOf(option, declined)}"
            : place ?? (isInherited ? "inherited" : "automatic");
        return new(option.Name[2..], TextOf(option, Own), source);
    }

    private static string TextOf(Option option, FlagSet flags) =>
        option.IsSecret() ? "(hidden)" : StoredSettings.TextOf(flags, option.Name);
}
