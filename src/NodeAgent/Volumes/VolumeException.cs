namespace Keelson.NodeAgent.Volumes;

/// <summary>A volume has failed at another step than being set up for its pod.</summary>
/// <param name="step">As events name it: "MountDevice".</param>
internal sealed class VolumeException(string step, string message) : IOException(message)
{
    public string Step => step;

    /// <summary>For an event about any failure of a volume.</summary>
    public static string TextOf(PodVolume volume, Exception exception) =>
        $"{(volume.IsBlock ? "MapVolume" : "MountVolume")}.{(exception as VolumeException)?.Step ?? "SetUp"} "
        + $"failed for volume \"{volume.Name}\" : {exception.Message}";
}
