using Keelson.Architecture;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>A reader's terminal: bash in an empty directory, with keelson, kubectl and etcdctl in its path.</summary>
internal sealed class PageShell : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-page-").FullName;

    /// <summary>What the pages say, and what stands for it here: addresses and directories.</summary>
    public Dictionary<string, string> Replacements { get; } = new() { ["/var/lib/"] = "", ["/etc/keelson/"] = "" };

    public string PathOf(string name) => Path.Combine(_directory, name);

    /// <summary>Starts a command that keeps running.</summary>
    public RunningCommand Start(string command) => RunningCommand.Start("bash", Arguments([$"exec {command}"]));

    /// <summary>Runs commands in one shell, requires that all succeed, and returns their output.</summary>
    public string Run(params IEnumerable<string> commands) =>
        RunningCommand.Run("bash", Arguments(commands)).RequireSuccess();

    /// <summary>Runs a section's commands, or these instead, and requires the output that the section shows.</summary>
    public void Follow(ManualPage section, IEnumerable<string>? commands = null)
    {
        Assert.That(section.Commands, Is.Not.Empty);
        Assert.That(Run(commands ?? section.Commands).Split('\n'), Is.SupersetOf(section.Output));
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private string[] Arguments(IEnumerable<string> commands)
    {
        // A function would not do for `exec`.
        string launcher = PathOf("bin/keelson");
        if (!File.Exists(launcher))
        {
            Directory.CreateDirectory(PathOf("bin"));
            File.WriteAllText(launcher, $"#!/bin/sh\nexec '{string.Join("' '", PeerPrograms.Keelson())}' \"$@\"\n");
            RunningCommand.Run("chmod", ["+x", launcher]).RequireSuccess();
        }

        string peers = Path.GetDirectoryName(PeerPrograms.Kubectl("kubectl"))!;
        string script = Replacements.Aggregate(
            string.Join('\n', commands),
            static (text, pair) => text.Replace(pair.Key, pair.Value, StringComparison.Ordinal));
        return
        [
            "-eo", "pipefail", "-c",
            $"cd '{_directory}'; export HOME=$PWD PATH=$PWD/bin:'{peers}':$PATH KUBECONFIG=data/admin.kubeconfig\n"
                + script,
        ];
    }
}
