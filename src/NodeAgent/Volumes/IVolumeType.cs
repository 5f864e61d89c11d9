using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// One type of volume. Each pod has its own instance, whose calls never overlap; <see cref="VolumeTypes"/> lists them.
/// </summary>
internal interface IVolumeType
{
    bool Serves(PodVolume volume);

    /// <summary>
    /// Makes the volume ready for containers. Is called again after a failure, and after a restart of the agent or of
    /// the machine, so that it must go on from whatever it finds.
    /// </summary>
    /// <exception cref="ConfigException">Something is missing or wrong; the text is for an event.</exception>
    /// <exception cref="IOException">The machine refuses something; the text is for an event.</exception>
    Task PrepareAsync(PodVolume volume, CancellationToken cancellation);

    /// <summary>Where the prepared volume is.</summary>
    VolumeRoot RootOf(PodVolume volume);

    /// <summary>
    /// Releases all volumes of this type that a pod has, when its containers have ended. They are found in the pod's
    /// folder, because the API server may have forgotten the pod. Volumes that are just files in that folder may stay.
    /// </summary>
    /// <exception cref="IOException">One of the volumes is still there.</exception>
    Task RemoveAsync(PodFolder folder, CancellationToken cancellation);
}
