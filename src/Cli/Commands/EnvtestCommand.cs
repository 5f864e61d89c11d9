using Keelson.EtcdServer.Flags;
using Keelson.Hosting.Text;
using Keelson.Tools.Serving;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson envtest</c>: makes the directory in which test frameworks look for etcd, kube-apiserver and kubectl.
/// </summary>
internal static class EnvtestCommand
{
    public static Command Create()
    {
        var folder = Define.Folder("--assets-dir", "Directory to fill. Defaults to one in the user's cache.");
        Option<string> version = ApiFlags.DefineVersion("Defaults to the newest.");
        var command = new Command("envtest", "Print a directory in which Keelson is etcd and kube-apiserver, for tests")
        {
            folder, version,
        };
        ComponentFlags.AddTo(command, HelpGroup.Common);
        command.SetAction((flags, _) => ToolRunner.RunAsync(async () =>
        {
            string program = EnvtestAssets.FindProgram();
            string? versionFlag = flags.GetValue(version) is { } text ? ShellLine.Of($"{version.Name}={text}") : null;
            string serverFlags = $"{ComponentFlags.Format(flags)} {versionFlag}".Trim();
            string assets =
                Path.GetFullPath(flags.GetValue(folder) ?? EnvtestAssets.ChooseFolder($"{program} {serverFlags}"));
            Fill(assets, program, serverFlags);
            await Console.Out.WriteLineAsync(assets);
        }));
        return command.WithExamples("""
            # Run the tests of a Go operator
            KUBEBUILDER_ASSETS=$(keelson envtest) go test ./...

            # The same, with namespaces that get deleted
            KUBEBUILDER_ASSETS=$(keelson envtest --garbage-collection) go test ./...
            """);
    }

    private static void Fill(string assets, string program, string serverFlags)
    {
        EnvtestAssets.WriteScript(assets, "etcd", program, HelpPage.Fit(HelpText.Full()), flags: "");
        var root = new RootCommand { ApiServerCommand.Create() };
        EnvtestAssets.WriteScript(
            assets, KubeApiServerLine.ProgramName, program, HelpPage.Of(root.Subcommands[0]), serverFlags);
        EnvtestAssets.LinkKubectl(assets);
    }
}
