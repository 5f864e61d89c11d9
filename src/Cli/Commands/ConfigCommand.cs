using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Text;
using Keelson.Machines.Plans;
using Keelson.Tools.Rollouts;
using Keelson.Tools.Setup;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson config</c>: shows a machine's settings, and changes the cluster's on all machines.</summary>
internal static class ConfigCommand
{
    /// <summary>
    /// A rollout judges what a setting does to the cluster's functions. These cannot change in turns, or do harm that
    /// going back would not undo, or that shows only in pods and machines that the checks do not stand for.
    /// </summary>
    private static readonly (string Reason, string[] Names)[] Fixed =
    [
        ("pods and Services keep their addresses", [FlagNames.PodRanges, FlagNames.ServiceRanges]),
        ("running pods keep the former value", [FlagNames.ClusterDns, "--cluster-domain"]),
        ("the pods' tokens would be refused", ["--service-account-issuer", "--api-audiences"]),
        ("the machines find each other by it", [FlagNames.ApiPort, FlagNames.PeerPort, FlagNames.VirtualIP]),
        ("a full store could not record a higher one", ["--quota-backend-bytes"]),
        ("no machine could join without it", ["--anonymous-auth"]),
        ("Secrets could become unreadable", [FlagNames.EncryptionFile, FlagNames.SecretsEncryption]),
        (
            "it says where the cluster's objects are",
            [FlagNames.StoreUrls, FlagNames.StoreCAFile, FlagNames.StoreCertificateFile, FlagNames.StoreKeyFile]),
    ];

    public static Command Create()
    {
        Option<string> directory = Define.DataDirectory();
        Option<bool> all = Define.Switch("--all", "Also show the settings that have their default.");
        var command = new Command("config", "Show this machine's settings, or change the cluster's on all machines")
        {
            directory,
            all,
            CreateChange("set", "Change cluster-wide settings, one machine at a time (run on a master)", sets: true),
            CreateChange("unset", "Give cluster-wide settings their default again (run on a master)", sets: false),
        };
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(() => Console.Out.WriteLineAsync(Describe(
            new MachineFlags(flags.RootCommandResult.Command),
            flags.FindDataDirectory(directory),
            flags.GetValue(all)))));
        return command.WithExamples("""
            # Show each setting with its source
            keelson config
            # Change over to WireGuard
            keelson config set pod-network=wireguard
            """);
    }

    /// <param name="words">NAME=VALUE, or names for the default.</param>
    /// <exception cref="FormatException">A word is no cluster-wide setting that may change.</exception>
    internal static FlagSet ReadChanges(MachineFlags machine, string[] words, bool sets)
    {
        if (sets && words is [var only, var text] && !only.Contains('=', StringComparison.Ordinal))
        {
            words = [$"{only}={text}"];
        }

        FlagSet changes =
        [
            .. from word in words
               let parts = word.TrimStart('-').Split('=', 2)
               let name = RequireChangeable(machine, parts[0])
               select (sets, parts) switch
               {
                   (true, [_, [_, ..] value]) => new GivenFlag(name, value),
                   (false, [_]) => new GivenFlag(Words: [name]),
                   _ => throw new FormatException($"expected {(sets ? "NAME=VALUE" : "a name")}, found \"{word}\""),
               },
        ];
        return changes.WithAbsolutePaths(machine.All);
    }

    private static Command CreateChange(string name, string description, bool sets)
    {
        var words = new Argument<string[]>(sets ? "settings" : "names")
        {
            Description = sets ? "NAME=VALUE for each. Without any, show the latest change." : "The settings' names.",
            Arity = sets ? ArgumentArity.ZeroOrMore : ArgumentArity.OneOrMore,
        };
        (Option<string> directory, PaceFlags pace) = (Define.DataDirectory(), new PaceFlags());
        Option<bool> agrees = Define.Switch(Confirmation.Flag, "Agree to the plan without being asked.");
        var command = new Command(name, description) { words, directory, agrees };
        pace.AddTo(command);
        Option<bool> cancels = Define.Switch("--cancel", "Stop the change, and roll back the changed machines.");
        if (sets)
        {
            command.Add(cancels);
            command.AddCheck(flags => flags.GetValue(cancels) && flags.GetValue(words) is [_, ..]
                ? "give either settings or --cancel"
                : null);
        }

        command.SetAction((flags, _) => ToolRunner.RunWithUsageAsync(() =>
        {
            var machine = new MachineFlags(flags.RootCommandResult.Command);
            FlagSet changes = ReadChanges(machine, flags.GetValue(words) ?? [], sets);
            string data = flags.FindDataDirectory(directory);
            IGivenRelease? given = changes.Count == 0 ? null : new GivenSettings(changes, data);
            var rollout =
                new ClusterRollout(PlanKind.Settings, data, pace.Read(flags), new Confirmation(flags.GetValue(agrees)));
            return ToolRunner.OnClusterAsync(() => sets && flags.GetValue(cancels)
                ? rollout.CancelAsync()
                : rollout.RunAsync(() => Task.FromResult(given)));
        }));
        return command;
    }

    private static string RequireChangeable(MachineFlags machine, string key)
    {
        string? name = machine.All.FindNamed($"--{key}")?.Name;
        if (name is null)
        {
            string? hint = KeyHints.Find(key, [.. UpFlags.Shared.All.Select(static flag => flag.Name[2..])]);
            string advice = hint is null ? "`keelson config --all` lists them" : $"the nearest is {hint}";
            throw new FormatException($"unknown setting {key}; {advice}");
        }

        if (UpFlags.Shared.Find(name) is null)
        {
            throw new FormatException(
                $"{key} is a setting of one machine: put it into {ConfigFile.DefaultPath} there, and restart it");
        }

        return Array.Find(Fixed, each => each.Names.Contains(name)).Reason is { } reason
            ? throw new FormatException(
                $"{key} cannot be stored in the cluster, because {reason}. It remains a flag of each machine")
            : name;
    }

    private static string Describe(MachineFlags machine, string directory, bool showsDefaults)
    {
        MachineRole role = MachineDirectory.Read(directory)?.Role ?? MachineRole.Master;
        IReadOnlyList<SettingValue> given = MachineLife.In(directory).Read().LastValues
            ?? throw new IOException($"{directory} has no settings yet: start the machine first");
        IEnumerable<SettingValue> defaults =
            from option in machine.OptionsOf(MachineFlags.CommandOf(role))
            where showsDefaults && !option.Hidden && given.All(value => value.Name != option.Name[2..])
            where role != MachineRole.Arbiter || ArbiterFlags.Names.Contains(option.Name)
            select new SettingValue(option.Name[2..], HelpPage.DefaultOf(option) ?? "", "default");
        IEnumerable<string[]> rows =
            from row in given.Concat(defaults).OrderBy(static row => row.Name, StringComparer.Ordinal)
            let source = row.Replaces is null ? row.Source : $"{row.Source}, in place of {row.Replaces}"
            select new[] { row.Name, row.Value, source };
        return string.Join('\n', TextColumns.Align([["NAME", "VALUE", "SOURCE"], .. rows]));
    }
}
