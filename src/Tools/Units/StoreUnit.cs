using Keelson.EtcdServer.Flags;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Text;
using Keelson.StoreServer.Options;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Units;

/// <summary>Plans the unit of a store, whose flags are etcd's and have their own parser.</summary>
internal static class StoreUnit
{
    /// <exception cref="FormatException">The line is invalid.</exception>
    public static UnitPlan Plan(IEnumerable<string> typed)
    {
        FlagSet flags = [.. FlagSet.Parse(typed, prefix: "-").Select(MakeAbsolute)];
        bool Has(string name) => flags.Any(flag => flag.Name.TrimStart('-') == name);

        // A service does not have this shell's variables.
        OptionsReading reading = OptionsReader.Read(flags.ToWords(), new Dictionary<string, string>(), TextFile.Read);
        StoreServerOptions options = reading switch
        {
            OptionsReading.Serve { Options.ForceNewCluster: true } =>
                throw UnitPlan.RefuseOneTime("--force-new-cluster"),
            OptionsReading.Serve serve => serve.Options,
            OptionsReading.Refuse refuse => throw new FormatException(string.Join('\n', refuse.Faults)),
            _ => throw new FormatException("this line starts no server: leave out --help and --version"),
        };
        string directory = Path.GetFullPath(options.EffectiveDataDirectory);
        return new UnitPlan(
            "store", Has("data-dir") || Has("config-file") ? flags : [.. flags, new("--data-dir", directory)])
        {
            Directory = directory,
            WorkingDirectory = Has("config-file") || Has("auth-token") ? Environment.CurrentDirectory : null,
        };
    }

    private static GivenFlag MakeAbsolute(GivenFlag flag) => flag.Name.TrimStart('-') switch
    {
        "log-outputs" => PathKind.LogOutputs.MakeAbsolute(flag, Environment.CurrentDirectory),
        var name when IsPath(name) => PathKind.Unchecked.MakeAbsolute(flag, Environment.CurrentDirectory),
        _ => flag,
    };

    private static bool IsPath(string name) =>
        name == CommandLineFlags.ConfigFile || FlagTable.Find(name) is { Kind: FlagKind.Path };
}
