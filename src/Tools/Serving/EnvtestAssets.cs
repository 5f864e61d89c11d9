using System.Security.Cryptography;
using System.Text;
using Keelson.Base.Tasks;
using Keelson.Hosting.Text;

namespace Keelson.Tools.Serving;

/// <summary>The scripts and links by which test frameworks start this program as etcd and kube-apiserver.</summary>
internal static class EnvtestAssets
{
    private const int ScriptBytesMax = 1 << 20;
    private const string ScriptStart = "#!/bin/sh\n# Written by `keelson envtest`.\n";

    /// <summary>Run as <c>dotnet keelson.dll</c>, the process is the runtime's, which no link can stand for.</summary>
    public static string FindProgram()
    {
        string launcher = Path.Combine(AppContext.BaseDirectory, "keelson");
        return Environment.ProcessPath is { } path && Path.GetFileName(path) != "dotnet" ? path
            : File.Exists(launcher) ? launcher
            : throw new IOException("there is no executable to link to: install the tool with --global or --tool-path");
    }

    /// <summary>
    /// Each program and choice of flags gets its own folder, so that test runs do not disturb each other.
    /// </summary>
    public static string ChooseFolder(string identity)
    {
        string cache = Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is ['/', ..] given ? given
            : Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) is ['/', ..] home
                ? Path.Combine(home, ".cache")
            : throw new IOException("this user has no home directory: name a directory with --assets-dir");
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)), 0, 6);
        return Path.Combine(cache, "keelson", "envtest", hash);
    }

    /// <summary>
    /// envtest reads each server's help before it starts it. The script has that text, which saves a start of the
    /// program.
    /// </summary>
    public static void WriteScript(string assets, string name, string program, string help, string flags)
    {
        // The program knows its role by its name, which sh cannot choose.
        string named = Path.Combine(assets, "links", name);
        Link(named, program);
        Replace(Path.Combine(assets, name), path =>
        {
            File.WriteAllText(path, $"""
                {ScriptStart}[ "$*" = --help ] || exec {ShellLine.Of(named)} {flags} "$@"
                printf %s {ShellLine.Of(help)}

                """);
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) | UnixFileMode.UserExecute
                | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute);
        });
    }

    public static void LinkKubectl(string assets)
    {
        string kubectl = Path.Combine(assets, "kubectl");
        if (!LeadsToFile(kubectl) && FindOnPath("kubectl") is { } found)
        {
            Link(kubectl, found);
        }
    }

    private static string? FindOnPath(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Where(static folder => folder is ['/', ..]).Select(folder => Path.Combine(folder, name))
        .FirstOrDefault(LeadsToFile);

    private static bool LeadsToFile(string path) =>
        File.Exists(path) && File.ResolveLinkTarget(path, returnFinalTarget: true) is null or { Exists: true };

    private static void Link(string path, string target) =>
        Replace(path, temporary => File.CreateSymbolicLink(temporary, target), target);

    /// <summary>Whether a file is a script of this command, or a link to any release of this program.</summary>
    /// <param name="wanted">The target of the new link, which a concurrent run may have made already.</param>
    private static bool IsOwn(FileInfo file, string? wanted) => file.LinkTarget is { } target
        ? target == wanted || Path.GetFileName(target).StartsWith("keelson", StringComparison.Ordinal)
        : file.Length <= ScriptBytesMax
            && File.ReadAllText(file.FullName).StartsWith(ScriptStart, StringComparison.Ordinal);

    /// <summary>Replaces a file in one step, because tests that were started earlier may be using the file.</summary>
    private static void Replace(string path, Action<string> create, string? target = null)
    {
        if (LeadsToFile(path) && !IsOwn(new FileInfo(path), target))
        {
            throw new IOException($"{path} is another program: remove it, or name another directory with --assets-dir");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        string temporary = $"{path}.{Path.GetRandomFileName()}";
        create(temporary);
        DurableFiles.Publish(temporary, path);
    }
}
