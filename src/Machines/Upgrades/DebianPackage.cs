using Keelson.Base.Tasks;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Upgrades;

/// <summary>The installed package, which dpkg has to know the version of. The source is dpkg-query(1).</summary>
internal sealed class DebianPackage(TimeProvider time)
{
    private const string Name = "keelson";

    private static readonly string[] Scripts = ["preinst", "postinst", "prerm", "postrm"];

    /// <summary>The fields of a package's status that its file does not have.</summary>
    private static readonly string[] StatusFields = ["Status:", "Config-Version:"];

    public async Task<bool> HasAsync(string program)
    {
        try
        {
            return (await ListFilesAsync()).Contains(program);
        }
        catch (IOException)
        {
            // The machine has no dpkg, or not this package.
            return false;
        }
    }

    /// <summary>dpkg also finishes an installation that a power cut has interrupted.</summary>
    /// <exception cref="IOException">The package is refused, or another installation is running.</exception>
    public Task InstallAsync(string file) => RunAsync("dpkg", "--install", file);

    /// <summary>Makes a package of what is installed, as apt keeps no file to go back to.</summary>
    public async Task SaveAsync(string target)
    {
        string root = $"{target}.root";
        MountPoints.RemoveTree(root);
        string control = Directory.CreateDirectory(Path.Combine(root, "DEBIAN")).FullName;
        File.SetUnixFileMode(control, FileModes.ReadableFolder);
        string[] fields = (await RunAsync("dpkg-query", "--status", Name)).Split('\n');
        await File.WriteAllLinesAsync(
            Path.Combine(control, "control"),
            fields.Where(static line => line.Length > 0 && !StatusFields.Contains(line.Split(' ')[0])));
        foreach (string script in Scripts.Intersect((await RunAsync("dpkg-query", "--control-list", Name)).Split('\n')))
        {
            string path = (await RunAsync("dpkg-query", "--control-path", Name, script)).Trim();
            File.Copy(path, Path.Combine(control, script));
        }

        foreach (string path in (await ListFilesAsync()).Where(File.Exists))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(root + path)!);
            File.Copy(path, root + path);
        }

        string unfinished = target + PrivateFiles.UnfinishedSuffix;
        await RunAsync("dpkg-deb", "--root-owner-group", "-Znone", "--build", root, unfinished);
        DurableFiles.Publish(unfinished, target);
        MountPoints.RemoveTree(root);
    }

    private async Task<string[]> ListFilesAsync() => (await RunAsync("dpkg-query", "--listfiles", Name)).Split('\n');

    private Task<string> RunAsync(string program, params string[] arguments) =>
        new Tool(program, time) { Input = "" }.RunAsync(arguments, CancellationToken.None);
}
