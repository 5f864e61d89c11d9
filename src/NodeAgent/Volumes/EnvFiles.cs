using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Volumes;

/// <summary>Reads the files in a pod's volumes that the variables of a container come from.</summary>
internal static class EnvFiles
{
    /// <inheritdoc cref="PodInputs.EnvFiles"/>
    /// <exception cref="ConfigException">One of the files cannot be read.</exception>
    public static Dictionary<(string Volume, string Path), string?>? Of(PodSituation now, Container container) =>
        !now.KeepsFiles ? null : (container.Env ?? [])
            .Select(static variable => variable.ValueFrom?.FileKeyRef).OfType<FileKeySelector>()
            .Select(static key => (Volume: key.VolumeName, key.Path)).Distinct()
            .ToDictionary(static file => file, file => Read(now, file.Volume, file.Path));

    private static string? Read(PodSituation now, string volume, string path)
    {
        try
        {
            return now.State.Volumes?.Roots.GetValueOrDefault(volume) is { } root
                ? SubPaths.Read(root.Path, RelativePath.Of(path.TrimStart('/')), EnvFile.BytesMax)
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The reason could reveal files on the node to the pod's owner.
            throw new ConfigException(
                $"couldn't read {path} of volume {volume}: expected a regular file of at most 1 MiB within the volume");
        }
    }
}
