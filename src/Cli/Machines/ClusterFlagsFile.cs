using Keelson.Rpc.Certificates;

namespace Keelson.Cli.Machines;

/// <summary>
/// The <see cref="SharedFlags"/> with which <c>keelson up</c> ran last, one per line. A single-machine cluster has no
/// <see cref="MachineFile"/>, and its backups need them too.
/// </summary>
internal static class ClusterFlagsFile
{
    public const string Name = "flags";

    public static IReadOnlyList<string> Read(string directory) => File.Exists(Path.Combine(directory, Name))
        ? File.ReadAllLines(Path.Combine(directory, Name))
        : MachineFile.Find(directory)?.Flags ?? [];

    public static void Write(string directory, IEnumerable<string> flags) =>
        PrivateFiles.Write(Path.Combine(directory, Name), string.Concat(flags.Select(static flag => $"{flag}\n")));
}
