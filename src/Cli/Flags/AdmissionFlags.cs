using Keelson.ApiServer;
using Keelson.ApiServer.Pipeline.Stages;

namespace Keelson.Cli.Flags;

/// <summary>Admission plugins and their settings, under kube-apiserver's names.</summary>
internal static class AdmissionFlags
{
    private static readonly Option<string[]> Enabled = Plugins(
        "--enable-admission-plugins",
        $"Admission plugins to add: {string.Join(", ", AdmissionOptions.OptionalPlugins)}.");

    private static readonly Option<string[]> Disabled = Plugins(
        "--disable-admission-plugins",
        $"Admission plugins to turn off: {string.Join(", ", AdmissionOptions.DefaultPlugins)}.");

    private static readonly Option<string?> File = Define.File(
        "--admission-control-config-file", "AdmissionConfiguration file with the settings of plugins.")
        .Shared(FlagSharing.ComparedFile)
        .NamingFiles(AdmissionFile.ListPluginFiles);

    private static readonly Option<bool> Privileged = Define.Flag<bool>(
        "--allow-privileged", "Allow privileged containers.")
        .WithDefault(true)
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<long> NotReady = Toleration("--default-not-ready-toleration-seconds", "not ready");

    private static readonly Option<long> Unreachable =
        Toleration("--default-unreachable-toleration-seconds", "unreachable");

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Admission, Enabled, Disabled, File, Privileged, NotReady, Unreachable);
        command.AddCheck(static flags =>
            flags.GetResult(Enabled).ReadList().Intersect(flags.GetResult(Disabled).ReadList())
                .Select(static both => $"{both} is in both {Enabled.Name} and {Disabled.Name}: remove it from one")
                .FirstOrDefault());
    }

    public static AdmissionOptions Read(ParseResult flags) => new()
    {
        Enabled = flags.ReadList(Enabled),
        Disabled = flags.ReadList(Disabled),
        ConfigurationFile = flags.GetValue(File),
        AllowsPrivileged = flags.GetValue(Privileged),
        NotReadySeconds = flags.GetValue(NotReady),
        UnreachableSeconds = flags.GetValue(Unreachable),
        ReadUsers = WebhookKubeconfig.ReadUsers,
    };

    private static Option<string[]> Plugins(string name, string description) => Define.Flag<string[]>(name, description)
        .Checking(static plugin => AdmissionOptions.IsPlugin(plugin) ? null : "no such plugin; --help lists them")
        .Shared(FlagSharing.ComparedValue);

    private static Option<long> Toleration(string name, string state) => Define.Flag<long>(
        name, $"How long pods stay on a node that is {state}, unless they say otherwise.")
        .WithDefault(AdmissionOptions.DefaultTolerationSeconds)
        .Between(0, int.MaxValue, "a number of seconds")
        .Shared(FlagSharing.ComparedValue);
}
