using Keelson.Hosting.Text;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Status;

/// <summary>A directory volume that a pod needs and that has vanished from its node.</summary>
internal sealed record MissingVolume(string Machine, string Claim, string Path)
{
    /// <summary>A node may write anything into its annotation, so only well-formed lines are taken.</summary>
    public static MissingVolume[] ReportedBy(Node node) =>
    [
        .. from line in
               node.Metadata.Annotations?.GetValueOrDefault(NodeDirectories.MissingAnnotation)?.Split('\n') ?? []
           let words = line.Split(' ', 2)
           where words is [_, ['/', ..]] && !line.Any(char.IsControl)
           select new MissingVolume(node.Metadata.Name, words[0], words[1]),
    ];

    public Finding Diagnose() => Finding.Error(
        "volumes",
        $"the directory of claim {Claim} has vanished from {Machine}, so its containers cannot start",
        $"on {Machine}, put its data back at {Path}, or start empty with "
            + $"`{ShellLine.Of(["mkdir", "-p", "-m", "777", Path])}`").About(Machine);
}
