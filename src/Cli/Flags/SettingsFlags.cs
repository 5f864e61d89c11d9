using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Installation;
using Keelson.Machines.Status;

namespace Keelson.Cli.Flags;

/// <summary>Puts the settings that are stored in the cluster in the place of a machine's own flags.</summary>
/// <param name="own">The typed flags, the file's, and those that the machine inherits or remembers.</param>
internal sealed class SettingsFlags(ParseResult own, string directory, MachineRole role)
{
    private readonly MachineRecord _record = MachineLife.In(directory).Read();
    private readonly FlagSet _own = own.ReadGiven();

    public static Option<string[]> OwnNames { get; } = Define.Flag<string[]>(
        FlagNames.OwnSettings, "Settings for which this machine does not take the value of `keelson config set`.")
        .Checking(static name => name.StartsWith('-') ? "write the name without its dashes" : null);

    /// <summary>The flags with which the machine runs.</summary>
    public ParseResult Effective => field ??= Stored is [] ? own : Apply(Stored);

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

    private string[] Select(IEnumerable<string> settings) =>
    [
        .. from word in StoredSettings.WithoutOwn(_own, settings)
           let name = GivenFlag.NameOf(word)
           where Command.Options.FindNamed(name) is not null
           where role != MachineRole.Arbiter || ArbiterFlags.Names.Contains(name)
           select word,
    ];

    private ParseResult Apply(IEnumerable<string> settings) =>
        own.RootCommandResult.Command.Parse([Command.Name, .. StoredSettings.Apply(_own, settings).ToWords()]);

    private string? FindError(ParseResult flags, Func<ParseResult, string?>? findConflict)
    {
        try
        {
            bool needsWireGuard = flags.ReadGiven().Find(FlagNames.PodNetwork) == "wireguard"
                && (role == MachineRole.Node || _own.Find(FlagNames.Runtime) is [_, ..]);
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
        FlagSet typed = FlagSet.Parse(Environment.GetCommandLineArgs().Skip(2));
        ConfigSetting[] file = ConfigFile.Read(typed);
        (FlagSet stored, FlagSet conflicts) = (FlagSet.Parse(Stored), StoredSettings.FindConflicts(_own, Stored));
        foreach (Option option in Command.Options.Where(each => _own.Has(each.Name) || stored.Has(each.Name)))
        {
            string name = option.Name;
            string? source = typed.Any(flag => option.IsNamed(flag.Name))
                ? "the command line"
                : Array.Find(file, entry => option.IsNamed(entry.Flag)) is { } entry
                    ? $"{entry.File}:{entry.Line}"
                    : null;
            string TextOf(FlagSet flags) => option.IsSecret() ? "(hidden)" : StoredSettings.TextOf(flags, name);
            string? replaced = source is not null && conflicts.Has(name) ? $"{TextOf(_own)} from {source}" : null;
            if (FlagSet.Parse(_record.SettingsInForce) is var all && all.Has(name) && !stored.Has(name))
            {
                source = $"{source ?? "this machine"}, although the cluster has {TextOf(all)}";
            }

            bool isInherited = _record.Membership is { HasJoined: true } joined && joined.Cluster.Flags.Has(name);
            yield return stored.Has(name)
                ? new SettingValue(name[2..], TextOf(stored), "the cluster", replaced)
                : new SettingValue(name[2..], TextOf(_own), source ?? (isInherited ? "inherited" : "automatic"));
        }
    }
}
