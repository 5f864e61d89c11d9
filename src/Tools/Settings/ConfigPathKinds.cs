using Keelson.Hosting.Scheduling;
using Keelson.Machines.Cloud;

namespace Keelson.Tools.Settings;

/// <summary>
/// Files whose content is checked. As members of <see cref="PathKind"/>, they would bring their parsers, and so the
/// kinds of Kubernetes, into <c>keelson-store</c>.
/// </summary>
internal static class ConfigPathKinds
{
    public static PathKind Scheduler { get; } = new(ValidateScheduler);

    public static PathKind Cloud { get; } = new(ValidateCloud);

    private static string? ValidateScheduler(string path)
    {
        try
        {
            _ = SchedulerSetup.Read(path);
            return null;
        }
        catch (FormatException exception)
        {
            return PathKind.ValidateFile(path) ?? $"a valid KubeSchedulerConfiguration: {exception.Message}";
        }
    }

    private static string? ValidateCloud(string path)
    {
        try
        {
            _ = CloudFile.Read(path);
            return null;
        }
        catch (IOException exception)
        {
            return PathKind.ValidateFile(path) ?? $"a list of machines in JSON: {exception.GetBaseException().Message}";
        }
    }
}
