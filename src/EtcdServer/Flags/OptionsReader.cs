using Keelson.Base.Input;
using Keelson.Base.Tasks;
using Keelson.StoreServer.Options;

namespace Keelson.EtcdServer.Flags;

/// <summary>
/// Reads options from etcd's command line, environment and configuration file. A flag overrides the environment; with a
/// configuration file both are ignored (etcd 3.5, etcdmain/config.go).
/// </summary>
public static class OptionsReader
{
    private const string Prefix = "ETCD_";

    /// <param name="arguments">The arguments after the command's name.</param>
    /// <param name="environment">The whole environment; only ETCD_… is looked at.</param>
    /// <param name="readFile">Returns the text of the configuration file, or throws <see cref="IOException"/>.</param>
    public static OptionsReading Read(
        IReadOnlyList<string> arguments,
        IReadOnlyDictionary<string, string> environment,
        Func<string, string> readFile)
    {
        CommandLineFlags line = CommandLineFlags.Parse(arguments);
        if (line.IsHelp)
        {
            return new OptionsReading.ShowHelp();
        }

        if (line.Error is { } error)
        {
            return new OptionsReading.Refuse([error], line.IsSyntaxError);
        }

        if (line.IsVersion)
        {
            return new OptionsReading.ShowVersion();
        }

        string? path = line.ConfigFilePath ?? environment.GetValueOrDefault(Prefix + "CONFIG_FILE");
        return path is { Length: > 0 }
            ? FromFile(path, readFile, Ignored(line, environment))
            : FromFlags(line, environment);
    }

    /// <summary>What a configuration file makes etcd ignore (etcd 3.5, etcdmain/config.go), or null.</summary>
    private static string? Ignored(CommandLineFlags line, IReadOnlyDictionary<string, string> environment)
    {
        string[] names =
        [
            .. line.Values.Keys.Select(flag => $"--{flag.Name}").Order(StringComparer.Ordinal),
            .. environment.Keys
                .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal) && name != Prefix + "CONFIG_FILE")
                .Order(StringComparer.Ordinal),
        ];
        return names.Length == 0
            ? null
            : $"ignored beside a configuration file: {string.Join(", ", names)}; set them in the file";
    }

    private static OptionsReading FromFile(string path, Func<string, string> readFile, string? ignored)
    {
        ConfigurationFile file;
        try
        {
            file = ConfigurationFile.Parse(readFile(path));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new OptionsReading.Refuse(
                [$"cannot read the configuration file: {DeniedAccess.Describe(exception)}"], false);
        }

        string?[] warnings = [ignored, .. file.Warnings, MissingModeWarning(file.Values)];
        // The mode has another default in a file than on the command line (etcd 3.5, embed/config.go: NewConfig).
        var defaults = new StoreServerOptions { AutoCompactionMode = "" };
        return Finish(defaults, file.Values, [.. file.Errors], [.. warnings.OfType<string>()]);
    }

    private static string? MissingModeWarning(Dictionary<Flag, FlagValue> values) =>
        values.ContainsKey(FlagTable.Find("auto-compaction-retention")!)
        && !values.ContainsKey(FlagTable.Find("auto-compaction-mode")!)
            ? "auto-compaction-retention has no effect in a configuration file without auto-compaction-mode"
            : null;

    private static OptionsReading FromFlags(CommandLineFlags line, IReadOnlyDictionary<string, string> environment)
    {
        var errors = new List<string>();
        var warnings = new List<string>();
        var used = new HashSet<string>(StringComparer.Ordinal) { Prefix + "CONFIG_FILE" };
        foreach (Flag flag in FlagTable.All)
        {
            if (FlagTable.EnvironmentNames(flag).All(name => environment.GetValueOrDefault(name) is { Length: > 0 }))
            {
                errors.Add(FlagTable.BothNames(flag));
            }

            foreach (string name in FlagTable.EnvironmentNames(flag))
            {
                used.Add(name);
                if (!environment.TryGetValue(name, out string? text) || text.Length == 0)
                {
                    continue;
                }

                if (line.Values.ContainsKey(flag))
                {
                    warnings.Add($"environment variable {name} is ignored: flag --{flag.Name} comes first");
                }
                else if (FlagValue.Parse(flag.Kind, text, out string error) is { } value)
                {
                    line.Values[flag] = value;
                }
                else
                {
                    errors.Add($"invalid value \"{text}\" for {name}: {error}");
                }
            }
        }

        warnings.AddRange(environment.Keys
            .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal) && !used.Contains(name))
            .Order(StringComparer.Ordinal)
            .Select(name => $"unrecognized environment variable {name}"));
        return Finish(new StoreServerOptions(), line.Values, errors, warnings);
    }

    private static OptionsReading Finish(
        StoreServerOptions defaults, Dictionary<Flag, FlagValue> values, List<string> errors, List<string> warnings)
    {
        StoreServerOptions options = defaults;
        foreach ((Flag flag, FlagValue value) in values)
        {
            if (flag.Kind == FlagKind.Path && PathText.FindUnexpanded($"--{flag.Name}", value.Text) is { } literal)
            {
                // etcd takes such a path as it is written.
                (BackupFlags.All.Contains(flag) ? errors : warnings).Add(literal);
            }

            if (flag.Apply is not null)
            {
                options = flag.Apply(options, value);
            }
            else if (!IsDefault(flag, value))
            {
                (flag.Support == FlagSupport.Refused ? errors : warnings).Add(
                    flag.Support == FlagSupport.Refused
                        ? $"--{flag.Name} cannot be set: {flag.Reason}"
                        : $"--{flag.Name} has no effect: {flag.Reason}");
            }
        }

        options = FillIn(options, values, errors) with
        {
            CommandLine =
            [
                .. values.Where(static pair => !DiscoveryFlags.IsSecret(pair.Key))
                    .Select(static pair => $"--{pair.Key.Name}={pair.Value.Text}"),
            ],
        };
        errors.AddRange([.. options.Validate(), .. FlagRules.Check(options)]);
        return errors.Count > 0
            ? new OptionsReading.Refuse(errors, false)
            : new OptionsReading.Serve(options, [.. warnings, .. TlsRules.Warn(options), .. WarnOfQuota(options)]);
    }

    /// <summary>etcd warns above 8 GiB, too (3.5, server/etcdserver/quota.go).</summary>
    private static string[] WarnOfQuota(StoreServerOptions options)
    {
        const long recommendedBytesMax = 8L << 30;
        return options.EffectiveQuotaBytes <= recommendedBytesMax
            ? []
            : ["--quota-backend-bytes is above 8 GiB: backups, and members that begin without data, take long then"];
    }

    /// <summary>An explicit default changes nothing and is not worth reporting.</summary>
    private static bool IsDefault(Flag flag, FlagValue value) =>
        value.Text == flag.Default
        || (FlagValue.Parse(flag.Kind, flag.Default, out _) is { } defaultValue
            && flag.Kind is FlagKind.Boolean or FlagKind.Signed or FlagKind.Unsigned or FlagKind.Duration
            && (value.Boolean, value.Number, value.Duration)
                == (defaultValue.Boolean, defaultValue.Number, defaultValue.Duration));

    private static StoreServerOptions FillIn(
        StoreServerOptions options, Dictionary<Flag, FlagValue> values, List<string> errors)
    {
        bool Has(string name) => values.ContainsKey(FlagTable.Find(name)!);

        // etcd: clients could not find a server that advertises a default it does not listen on.
        if (Has("listen-client-urls") && !Has("advertise-client-urls"))
        {
            errors.Add("--advertise-client-urls is required when --listen-client-urls is set explicitly");
        }

        if (values.GetValueOrDefault(FlagTable.Find("discovery-fallback")!) is { Text: not ("proxy" or "exit") } word)
        {
            errors.Add($"invalid value \"{word.Text}\" for flag -discovery-fallback: expected exit or proxy");
        }

        return options;
    }
}
