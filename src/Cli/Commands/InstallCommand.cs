using Keelson.Tools.Units;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson install</c>: writes the unit by which systemd runs another command. Starting it is left to the user.
/// </summary>
internal static class InstallCommand
{
    private static readonly Argument<string> Role =
        new Argument<string>("command") { Description = "Command that the service runs." }
            .AcceptOnlyFromAmong([.. UnitPlanner.Roles]);

    private static readonly Argument<string[]> Args = new("flags")
    {
        Description = "Arguments and flags of that command.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<bool> OnlyPrints =
        Define.Switch("--print", "Print the unit instead of installing it.");

    private static readonly Option<bool> Removes = Define.Switch("--remove", "Remove the unit. Data is kept.");

    private static readonly Option<string> Folder =
        Define.Text("--unit-dir", UnitFolder.Default, "Directory for the unit file.").AsPath(PathKind.Unchecked);

    public static Command Create()
    {
        var command = new Command("install", "Install a command as a systemd service")
        {
            Role, Args, OnlyPrints, Removes, Folder,
        };
        command.SetAction((flags, _) =>
            ToolRunner.RunWithUsageAsync(() => flags.GetValue(Removes) ? RemoveAsync(flags) : InstallAsync(flags)));
        return command.WithExamples("""
            # Install a master as a service
            keelson install up --data-dir /var/lib/keelson --bind-address 0.0.0.0

            # Show the unit for a store
            keelson install --print store --data-dir /var/lib/keelson-store
            """);
    }

    private static UnitFolder FolderOf(ParseResult flags) => new(Path.GetFullPath(flags.GetRequiredValue(Folder)));

    private static async Task RemoveAsync(ParseResult flags)
    {
        if (flags.GetValue(OnlyPrints))
        {
            throw new FormatException("--print changes nothing, and --remove does: give one of them");
        }

        string role = flags.GetRequiredValue(Role);
        FolderOf(flags).Remove(role);
        await Console.Out.WriteLineAsync($"""
            removed {FolderOf(flags).PathOf(role)}; data and pods stay

            To stop it:
              systemctl stop {UnitPlan.NameOf(role)}; systemctl daemon-reload
            """);
    }

    private static async Task InstallAsync(ParseResult flags)
    {
        string role = flags.GetRequiredValue(Role);
        var typed = FlagSet.Parse(flags.GetValue(Args) ?? []);
        UnitPlan plan = new UnitPlanner(flags.RootCommandResult.Command).Read(role, typed);
        if (flags.GetValue(OnlyPrints))
        {
            await Console.Out.WriteAsync(UnitFile.Of(plan));
            await NoteAsync(plan, plan.FindUnusablePath());
            return;
        }

        UnitFolder folder = FolderOf(flags);
        bool wasThere = File.Exists(folder.PathOf(role));
        await new UnitInstaller(folder, UpFlags.Shared).InstallAsync(plan);
        string name = UnitPlan.NameOf(role);
        await Console.Out.WriteLineAsync($"""
            {(wasThere ? "replaced" : "wrote")} {folder.PathOf(role)}, which
            {string.Join('\n', UnitFile.Explain(plan).Select(static line => $"  - {line}"))}

            To start it, now and at every boot:
              systemctl daemon-reload && systemctl enable {name} && systemctl {(wasThere ? "restart" : "start")} {name}
            """);
        await NoteAsync(plan, unusable: null);
    }

    private static async Task NoteAsync(UnitPlan plan, string? unusable)
    {
        string?[] notes =
        [
            unusable is null ? null : $"On this machine it would not start: {unusable}",
            plan.Condition is null || Path.Exists(plan.Condition) ? null
                : $"The unit starts only once {plan.Condition} exists: "
                    + (plan.Role == "up" ? "create that directory" : "join with --prepare-only first"),
            plan.Role == "store" && Environment.GetEnvironmentVariables().Keys.Cast<string>().Any(
                static name => name.StartsWith("ETCD_", StringComparison.Ordinal))
                ? "The variables ETCD_* of this shell are not in the unit: give them as flags"
                : null,
        ];
        foreach (string note in notes.OfType<string>())
        {
            await Console.Error.WriteLineAsync(note);
        }
    }
}
